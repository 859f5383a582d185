import { isIP, isIPv6 } from 'node:net';
import { getCiphers } from 'node:tls';
import * as z from 'zod';
import { isHostName } from '../../pki/certificate-names.ts';
import { isClusterId, unusedCluster } from '../../shared/cluster/cluster-identity.ts';
import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { isNodeName, nodeNameRule } from '../../shared/cluster/names.ts';
import {
  defaultGossipPort,
  type HostPort,
  isHost,
  isWildcardAddress,
  parseHostPort,
  parsePort,
  withDefaultPort,
} from '../../shared/net/host-port.ts';
import { durationToMs, sizeToBytes } from '../../shared/text/quantity.ts';

const limits = {
  /** Minimum for remove-dead-after: long enough for gossip to detect a failure and for a node to restart. */
  deadServerMsMin: 10_000,
  /**
   * Maximum for remove-dead-after. Gossip forgets failed members after a day (serf-wire §6), so a longer timeout would
   * never fire.
   */
  deadServerMsMax: 23 * 3_600_000,
  backupIntervalMsMin: 1000,
  /** Maximum backup interval: 24 days, because Node.js timers cannot exceed 24.8 days. */
  backupIntervalMsMax: 24 * 86_400_000,
} as const;

/** Validates and parses a setting. The same rule applies to flags, environment variables and the config file. */
export interface ValueRule<T> {
  /** Paths are expanded, and lists are split on commas. */
  readonly form?: 'path' | 'list';
  readonly schema: z.ZodType<T>;
  /** Completes "expected ..." in the validation error. */
  readonly expected: string;
  /** Suggests a correction for an invalid value, given as a list of its items. */
  readonly hintFor?: (items: readonly string[]) => string | undefined;
  /** Value placeholder in help. Undefined for boolean flags. */
  readonly placeholder: string | undefined;
  /** Special values, such as `stdout`, that are not expanded as paths. */
  readonly words?: readonly string[];
}

export const pathRule: ValueRule<string> = {
  form: 'path',
  schema: z.string().regex(/^\P{Cc}+$/u),
  expected: 'a path',
  placeholder: 'PATH',
};

/** A path, or an empty string for none. */
export const optionalPathRule: ValueRule<string> = {
  ...pathRule,
  schema: z.string().regex(/^\P{Cc}*$/u),
  words: [''],
};

/** Accepts a file path or stream name. An empty string selects the default file, and `-` means stdout. */
export const fileOrStreamRule: ValueRule<string> = {
  form: 'path',
  schema: optionalPathRule.schema.transform((text) => (text === '-' ? 'stdout' : text)),
  expected: 'a path, stdout or stderr',
  placeholder: 'PATH',
  words: ['', 'stdout', 'stderr'],
};

export const keyPrefixesRule: ValueRule<readonly string[]> = {
  form: 'list',
  schema: z.array(z.string().regex(/^\P{Cc}+$/u)),
  expected: 'a list of key prefixes, or * for all keys',
  placeholder: 'PREFIX,...',
};

export const nodeNameValueRule: ValueRule<string> = {
  schema: z.string().refine(isNodeName),
  expected: nodeNameRule,
  placeholder: 'NAME',
};

/** A name with node name syntax, or an empty string for none. */
export const optionalNameRule: ValueRule<string> = {
  ...nodeNameValueRule,
  schema: z.string().refine((text) => text === '' || isNodeName(text)),
};

export const nodeNamesRule: ValueRule<readonly string[]> = {
  form: 'list',
  schema: z
    .array(z.string().refine(isNodeName))
    .refine((names) => new Set(names).size === names.length),
  expected: `a list of unique node names (${nodeNameRule})`,
  placeholder: 'NAME,...',
};

/** A cluster ID, or an empty string for none. */
export const clusterIdRule: ValueRule<string> = {
  schema: z.string().refine((text) => text === '' || text === unusedCluster || isClusterId(text)),
  expected: 'a cluster or directory ID (16 hexadecimal digits)',
  placeholder: 'CLUSTER',
};

export const hostRule: ValueRule<string> = {
  schema: z.string().refine(isHost),
  expected: 'a host name or an address, without a port',
  placeholder: 'HOST',
};

/** Whether a certificate can contain the host. An IPv6 address must not have a zone. */
export function isCertificateHost(host: string): boolean {
  return isIP(host) === 0 ? isHostName(host) : !host.includes('%');
}

export const certificateHostsRule: ValueRule<readonly string[]> = {
  form: 'list',
  schema: z.array(z.string().refine(isCertificateHost)),
  expected: 'a list of host names or addresses, without ports',
  placeholder: 'HOST,...',
};

const hostPort = parsedBy<HostPort>(parseHostPort);

export const hostPortRule: ValueRule<HostPort> = {
  schema: hostPort,
  expected: 'host:port or [IPv6]:port with a port from 1 to 65535',
  hintFor: gossipAddressHint,
  placeholder: 'HOST:PORT',
};

export const hostPortsRule: ValueRule<readonly HostPort[]> = {
  form: 'list',
  schema: z.array(hostPort),
  expected: 'a list of host:port or [IPv6]:port, with ports from 1 to 65535',
  hintFor: gossipAddressHint,
  placeholder: 'HOST:PORT,...',
};

/** Explains the mistake in the first invalid gossip address, if it is a common one. */
function gossipAddressHint(items: readonly string[]): string | undefined {
  const text = items.find((item) => parseHostPort(item) === undefined) ?? '';
  if (/^:?\d+$/.test(text))
    return `add a host before the port; in bind-addr, 0.0.0.0:${defaultGossipPort} listens on all interfaces`;
  if (/\s/.test(text)) return 'separate addresses with commas';
  const bare = text.replace(/^\w+:\/\/([^/]*).*$/, '$1');
  const fixed = withDefaultPort(isIPv6(bare) ? `[${bare}]` : bare, defaultGossipPort);
  if (parseHostPort(fixed) === undefined) return undefined;
  return `${bare === text ? 'add the gossip port' : 'use an address, not a URL'}: ${fixed}`;
}

/** An advertised address. A missing port is derived from other settings. */
export interface AdvertisedAddress {
  readonly host: string;
  readonly port: number | undefined;
}

/** Parses an advertised address. An empty string means unset (undefined). */
export const advertisedAddressRule: ValueRule<AdvertisedAddress | undefined> = {
  schema: parsedBy(parseAdvertisedAddress).transform(({ place }) => place),
  expected: 'a reachable host, host:port or [IPv6]:port (not 0.0.0.0, :: or port 0)',
  placeholder: 'HOST[:PORT]',
};

export const portRule: ValueRule<number> = {
  schema: parsedBy(parsePort).pipe(z.int().min(1)),
  expected: 'a whole number from 1 to 65535',
  placeholder: 'PORT',
};

export const optionalPortRule: ValueRule<number> = {
  schema: parsedBy(parsePort),
  expected: 'a whole number from 0 to 65535',
  placeholder: 'PORT',
};

/** Parses to milliseconds, or to undefined for `never`. */
export const deadServerTimeoutRule: ValueRule<number | undefined> = {
  schema: z
    .literal('never')
    .or(durationBetween(limits.deadServerMsMin, limits.deadServerMsMax))
    .transform((text) => parseDurationOrZero(text) || undefined),
  expected: 'never, or a duration such as 10m, from 10s to 23h',
  placeholder: 'TIME',
};

/** The duration stays a string so that it is displayed as written. Convert it with `parseDurationOrZero`. */
export const backupIntervalRule: ValueRule<string> = {
  schema: durationBetween(limits.backupIntervalMsMin, limits.backupIntervalMsMax),
  expected: 'a duration such as 30m, 6h or 1d, from 1s to 24d',
  placeholder: 'TIME',
};

export const verifyIntervalRule: ValueRule<string> = {
  ...backupIntervalRule,
  schema: z.literal('never').or(backupIntervalRule.schema),
  expected: 'never, or a duration such as 10m, from 1s to 24d',
};

export const electionTimeoutRule: ValueRule<string> = {
  schema: durationBetween(electionTimeouts.defaultMs, electionTimeouts.msMax),
  expected: 'a duration such as 3s or 1500ms, from 1s to 10s',
  placeholder: 'TIME',
};

/** A shell command, possibly multiline, or an empty string for none. */
export const commandRule: ValueRule<string> = {
  schema: z
    .string()
    .trim()
    .refine((text) => !text.includes('\0')),
  expected: 'a shell command as a single string',
  placeholder: 'COMMAND',
};

export function countRule(min: number, max: number): ValueRule<number> {
  return {
    schema: parsedBy(parseCount).pipe(z.int().min(min).max(max)),
    expected: `a whole number from ${min} to ${max}`,
    placeholder: 'NUMBER',
  };
}

/** A number of bytes, with or without a unit. */
export function sizeRule(min: string, max: string): ValueRule<number> {
  return {
    schema: z
      .string()
      .transform(sizeToBytes)
      .pipe(z.int().min(sizeToBytes(min)).max(sizeToBytes(max))),
    expected: `a number of bytes, or a size such as 512MiB or 2GB, from ${min} to ${max}`,
    placeholder: 'SIZE',
  };
}

export const switchRule: ValueRule<boolean> = {
  schema: z.stringbool({ truthy: ['true'], falsy: ['false'] }),
  expected: 'true or false',
  placeholder: undefined,
};

export function choiceRule<const T extends string>(...choices: readonly [T, ...T[]]): ValueRule<T> {
  return {
    schema: z.enum(choices),
    expected: `one of ${choices.join(', ')}`,
    placeholder: choices.join('|'),
  };
}

const logLevels = choiceRule('debug', 'info', 'warn', 'error');

/** Case-insensitive, because Go mökv uses uppercase level names. */
export const logLevelRule: typeof logLevels = {
  ...logLevels,
  schema: z.preprocess(
    (text) => (typeof text === 'string' ? text.toLowerCase() : text),
    logLevels.schema,
  ),
};

/** Certificate auth cannot be disabled, because it is the only method that works without a quorum. */
export const clientAuthRule: ValueRule<readonly ('certificate' | 'token')[]> = {
  form: 'list',
  schema: z
    .array(z.enum(['certificate', 'token']))
    .refine((kinds) => kinds.includes('certificate')),
  expected: 'certificate, or certificate,token',
  placeholder: 'KIND,...',
};

/** A TLS version. Also accepts forms such as `TLSv1.2`. */
export const tlsVersionRule: ValueRule<'1.2' | '1.3'> = {
  schema: z
    .string()
    .transform((text) => text.replace(/^TLSv?/i, ''))
    .pipe(z.enum(['1.2', '1.3'])),
  expected: '1.2 or 1.3',
  placeholder: '1.2|1.3',
};

/** OpenSSL cipher names, separated by commas or colons. */
export const ciphersRule: ValueRule<readonly string[]> = {
  form: 'list',
  schema: z.array(z.string()).transform((items, context) => {
    const names = items.flatMap((item) => item.split(':')).map((name) => name.trim().toUpperCase());
    const usable = usableCiphers();
    const unknown = names.findIndex((name) => !usable.has(name));
    if (unknown !== -1) context.addIssue({ code: 'custom', path: [unknown] });
    return names;
  }),
  expected: 'OpenSSL cipher names such as ECDHE-ECDSA-AES256-GCM-SHA384',
  placeholder: 'NAME:...',
};

/** Returns the ciphers that use certificate authentication, excluding pre-shared key and password ciphers. */
function usableCiphers(): ReadonlySet<string> {
  const names = getCiphers().map((name) => name.toUpperCase());
  return new Set(names.filter((name) => !/PSK|SRP/.test(name)));
}

function parseCount(text: string): number | undefined {
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

function parsedBy<T>(parse: (text: string) => T | undefined): z.ZodType<T, string> {
  return z.string().transform((text, context): T => {
    const value = parse(text);
    if (value !== undefined) return value;
    context.addIssue({ code: 'custom' });
    return z.NEVER;
  });
}

function parseAdvertisedAddress(
  text: string,
): { readonly place: AdvertisedAddress | undefined } | undefined {
  if (text === '') return { place: undefined };
  const host = /^\[([^\]]*:[^\]]*)\]$/.exec(text)?.[1] ?? text;
  const place = isHost(host) ? { host, port: undefined } : parseHostPort(text);
  return place === undefined || isWildcardAddress(place.host) ? undefined : { place };
}

/** Parses a duration such as `10m` to milliseconds. Returns 0 if it is invalid. */
export function parseDurationOrZero(text: string): number {
  return Math.round(durationToMs(text)) || 0;
}

function durationBetween(msMin: number, msMax: number): z.ZodString {
  return z
    .string()
    .refine((text) => parseDurationOrZero(text) >= msMin && parseDurationOrZero(text) <= msMax);
}
