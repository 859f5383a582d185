import { MokvError, withoutStack } from '../errors.ts';
import { compilePattern, literalPrefix } from '../keys/key-pattern.ts';
import { advice, type Hint, sh } from '../text/hint.ts';
import { formatBytes } from '../text/quantity.ts';
import { quoted } from '../text/quoted.ts';

export const guardLimits = {
  /** The built-in guards don't count. */
  guardsMax: 1024,
  nameBytesMax: 1024,
  /** All names and schemas together. A restore replaces them with one command. */
  totalBytesMax: 1024 * 1024,
} as const;

/** A quota is reported as nearly full from this share. */
export const quotaWarningShare = 0.9;

export const schemaFormats = ['json', 'yaml'] as const;

export type SchemaFormat = (typeof schemaFormats)[number];

/** The rules for the keys that a name matches. See Guard in proto/mokv/v1/kv.proto. */
export interface Guard {
  /** A prefix that ends in a slash, or a pattern. */
  readonly name: string;
  /** 0 if there is no quota. */
  readonly quotaBytes: number;
  /** A JSON Schema as JSON text, or empty. */
  readonly schema: string;
  /** A `SchemaFormat`, or empty to read a value that is not JSON as a string. */
  readonly format: string;
  readonly secret: boolean;
}

export const noRules = { quotaBytes: 0, schema: '', format: '', secret: false } as const;

/** They are not stored, so every cluster has them. A stored guard with the same name replaces one. */
export const builtInGuards: readonly Guard[] = [
  '*[-_./]pass',
  '*api[-_.]key*',
  '*apikey*',
  '*credential*',
  '*key.pem',
  '*passphrase*',
  '*passwd*',
  '*password*',
  '*private[-_.]key*',
  '*privatekey*',
  '*secret*',
  '*tls.key',
  '*token*',
].map((name) => ({ ...noRules, name, secret: true }));

/** A built-in name matches in any letter case. */
export function isBuiltIn(name: string): boolean {
  return builtInGuards.some((guard) => guard.name === name);
}

export function hasRules({ quotaBytes, schema, secret }: Guard): boolean {
  return quotaBytes > 0 || schema !== '' || secret;
}

/** Returns the guards in effect, sorted by name, with the built-in ones last. */
export function withBuiltIn(stored: Iterable<Guard>): Guard[] {
  const byName = new Map([...builtInGuards, ...stored].map((guard) => [guard.name, guard]));
  const order = ({ name }: Guard): string => `${Number(isBuiltIn(name))}${name}`;
  return [...byName.values()].filter(hasRules).sort((a, b) => (order(a) < order(b) ? -1 : 1));
}

export function readGuard(message: { [Field in keyof Guard]?: Guard[Field] | null }): Guard {
  return {
    name: message.name ?? '',
    quotaBytes: message.quotaBytes ?? 0,
    schema: message.schema ?? '',
    format: message.format ?? '',
    secret: message.secret ?? false,
  };
}

export function isPrefixName(name: string): boolean {
  return name.endsWith('/');
}

/** The text that every key of the guard starts with. */
export function prefixOfGuard(name: string): string {
  return literalPrefix(name, { ignoreCase: isBuiltIn(name) });
}

/** @throws INVALID_ARGUMENT if the name is not a prefix or a pattern, or does not suit the rules */
export function checkGuardName({ name, quotaBytes }: Pick<Guard, 'name' | 'quotaBytes'>): void {
  const invalid = (message: string, hint: Hint): MokvError =>
    new MokvError('INVALID_ARGUMENT', message, { hint });
  const bytes = Buffer.byteLength(name);
  if (bytes === 0 || bytes > guardLimits.nameBytesMax) {
    const message = `the name of a guard must have 1 to ${guardLimits.nameBytesMax} bytes, not ${bytes}`;
    throw invalid(message, "use a prefix that ends in /, or a pattern; '*' matches every key");
  }
  if (quotaBytes > 0 && !(isPrefixName(name) && isLiteral(name))) {
    const message = `a quota needs a prefix that ends in / and has no wildcard, not ${quoted(name)}`;
    throw invalid(message, 'set one quota for each folder, such as pay/');
  }
  if (isPrefixName(name) && !isLiteral(name)) {
    const hint = advice`for the keys in those folders, use ${sh`${`${name}*`}`}; write a literal * ? or [ with a backslash`;
    throw invalid(`${quoted(name)} is both a prefix and a pattern`, hint);
  }
}

function isLiteral(name: string): boolean {
  return compilePattern(name)(literalPrefix(name));
}

/** `more` says what comes on top of the usage, if that is known. */
export function quotaError(
  { name, quotaBytes }: Pick<Guard, 'name' | 'quotaBytes'>,
  usedBytes: number,
  more?: string,
): MokvError {
  const message = `the write would exceed the quota of ${quoted(name)}: ${formatBytes(usedBytes)} used, ${more ? `${more}, ` : ''}quota is ${formatBytes(quotaBytes)}`;
  return withoutStack('RESOURCE_EXHAUSTED', message, {
    hint: advice`delete keys (${sh`mokv du ${prefixOfGuard(name)}`} shows the largest folders), or ask an administrator to raise the quota`,
    metadata: { reason: 'quota' },
  });
}
