import { bufferOf } from '../keys/byte-string.ts';
import { builtInGuards, type Guard } from './guard.ts';
import { GuardIndex } from './guard-index.ts';

export const mask = '••••';
const changedMask = `${mask} (changed)`;

const limits = {
  /** Each password that only one version has costs a search of the other. With more, both are masked whole. */
  searchedPasswordsMax: 100,
} as const;

// Values are searched as Latin-1, so that any bytes survive. That rules out \s, which matches a byte of "à".
const masks = {
  same: Buffer.from(mask).toString('latin1'),
  changed: Buffer.from(changedMask).toString('latin1'),
} as const;
const privateKey = /-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY/;
/** Consumes the rest of the URL even if it has no @, which keeps the time linear. JSON may escape the slashes. */
const urlUser = /(:\\?\/\\?\/[^\0- ":/?#[]*:)(.*?)(?=:\\?\/\\?\/|[\0- "]|$)/g;
const fieldName =
  '(?:passw(?:or)?d|(?<![a-z])pass|pwd|secret|token|(?:api|private|secret|access)[-_]?key)';
/** In a Kubernetes `env` list, the name is a field of its own, followed by `value`. */
const valueName = String.raw`${fieldName}(?:["']?[\0- ,]{1,99}"?value)?`;
/** The name and the value of a field. A value may lack its end, because it can be truncated. */
const fields = [
  // JSON, and any quoted value.
  String.raw`(${valueName}["']?[ \t]{0,9}[:=][ \t]{0,9}")((?:[^"\\]|\\.?)+)`,
  // YAML, where a block continues on the lines that are indented further, and INI files.
  String.raw`(${valueName}(?::| =)[ \t]{1,9})([|>](?<=^([ \t]*)[^\0- ].*).*(?:[ \t\r\n]*\n\3[ \t].*)*|[^\0- "].*)`,
  // URL parameters, connection strings, .env files and command lines.
  String.raw`(${fieldName}=|--${fieldName} (?!-))('[^']*|[^\0- "&]+)`,
].map((source) => new RegExp(source, 'gim'));

/** A value, or undefined where the key does not exist. */
export type Version = Uint8Array | undefined;

/** Decides what is displayed in place of a value. Masking is not a permission. */
export class Secrets {
  /** For a client that cannot fetch the cluster's guards. */
  static readonly builtIn = new Secrets(builtInGuards);
  /** Masks nothing. */
  static readonly revealed = new Secrets(undefined);
  readonly #hasKey: ((key: string) => boolean) | undefined;

  /** @param guards or a function that tells which keys are secrets */
  constructor(guards: readonly Guard[] | ((key: string) => boolean) | undefined) {
    if (typeof guards !== 'object') this.#hasKey = guards;
    else {
      // Built on first use, because every listing loads this module.
      let index: GuardIndex<Guard> | undefined;
      this.#hasKey = (key) => {
        index ??= new GuardIndex(guards.filter(({ secret }) => secret));
        return index.find(key).length > 0;
      };
    }
  }

  /** Whether a guard makes the key's whole value a secret. */
  hasKey(key: string): boolean {
    return this.#hasKey?.(key) ?? false;
  }

  /**
   * Returns the value to display, which is `value` itself if it holds no secret. Mask before truncating. If `value` is
   * already only the start, pass the whole size, so that a password is masked even if its end is missing.
   */
  mask(key: string, value: Uint8Array, sizeBytes: number = value.length): Uint8Array {
    if (this.#hasKey === undefined) return value;
    const text = this.hasKey(key) ? undefined : latin1Of(value);
    if (text === undefined || hasPrivateKey(text)) return maskWhole(value, masks.same);
    const masked = replacePasswords(text, () => masks.same, sizeBytes > value.length);
    return masked === text ? value : Buffer.from(masked, 'latin1');
  }

  /** Masks two versions for a diff. A secret that differs is marked as changed, and neither shows the other's secret. */
  maskChange(key: string, before: Version, after: Version): [before: Version, after: Version] {
    if (this.#hasKey === undefined) return [before, after];
    if (!before?.length || !after?.length || Buffer.compare(before, after) === 0)
      return [before && this.mask(key, before), after && this.mask(key, after)];
    const [old, next] = [latin1Of(before), latin1Of(after)];
    const isWhole = this.hasKey(key) || hasPrivateKey(old) || hasPrivateKey(next);
    const [a, b] = (isWhole ? undefined : maskUrls(old, next)) ?? [masks.same, masks.changed];
    return [
      a === old ? before : Buffer.from(a, 'latin1'),
      b === next ? after : Buffer.from(b, 'latin1'),
    ];
  }
}

/** Whether the text stands for a whole value. */
export function isMask(text: string): boolean {
  return text === mask || text === changedMask;
}

/** Also in UTF-16, where every other byte is 0. */
function hasPrivateKey(text: string): boolean {
  return privateKey.test(text.replaceAll('\0', ''));
}

function latin1Of(value: Uint8Array): string {
  return bufferOf(value).toString('latin1');
}

/** An empty value stays visible, because it is a common mistake and no secret. */
function maskWhole(value: Uint8Array, text: string): Uint8Array {
  return value.length === 0 ? value : Buffer.from(text, 'latin1');
}

/** Masks the passwords in two different texts. Returns undefined if that is not enough, as when an edit broke a URL. */
function maskUrls(old: string, next: string): [string, string] | undefined {
  const [a, b] = [findPasswords(old), findPasswords(next)];
  const unshared = [...a.passwords.symmetricDifference(b.passwords)];
  if (unshared.length > limits.searchedPasswordsMax) return undefined;
  if (unshared.some((one) => a.masked.includes(one) !== b.masked.includes(one))) return undefined;
  // Without a new password, equal texts mean that the passwords have only changed places.
  const isMoved = a.masked === b.masked && b.passwords.isSubsetOf(a.passwords);
  const isChanged = (one: string): boolean =>
    isMoved || (a.passwords.size > 0 && !a.passwords.has(one));
  return [a.masked, replacePasswords(next, (one) => (isChanged(one) ? masks.changed : masks.same))];
}

function findPasswords(text: string): { passwords: Set<string>; masked: string } {
  const passwords = new Set<string>();
  const masked = replacePasswords(text, (one) => {
    passwords.add(one);
    return masks.same;
  });
  return { passwords, masked };
}

function replacePasswords(
  text: string,
  replace: (password: string) => string,
  isCut = false,
): string {
  const withoutUrls = text.replace(urlUser, (all, start: string, rest: string, at: number) => {
    const length = passwordLength(rest, isCut && at + all.length === text.length);
    return length > 0 ? start + replace(rest.slice(0, length)) + rest.slice(length) : all;
  });
  const replaceValue = (_: string, name: string, value: string): string => name + replace(value);
  return fields.reduce((rest, field) => rest.replace(field, replaceValue), withoutUrls);
}

/** People leave @ and / unescaped, so a password extends to the last @ before the path. Digits before a / are a port. */
function passwordLength(rest: string, isCut: boolean): number {
  if (/^\d+\\?\//.test(rest)) return 0;
  const firstAt = rest.indexOf('@');
  const path = firstAt < 0 ? -1 : rest.indexOf('/', firstAt);
  if (path >= 0) return rest.lastIndexOf('@', path);
  return isCut ? rest.length : rest.lastIndexOf('@');
}
