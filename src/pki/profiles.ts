import { join } from 'node:path';
import { anyServerName } from '../shared/cluster/names.ts';
import { MokvError, messageOf } from '../shared/errors.ts';
import { readTextFile } from '../shared/files/small-file.ts';
import { isPlainObject } from '../shared/formats/check-fields.ts';
import { parseJson } from '../shared/formats/json.ts';

const hourMs = 60 * 60 * 1000;

/** One attribute of a certificate's subject, using the RFC 4514 short names. */
export interface NamePart {
  readonly field: 'C' | 'ST' | 'L' | 'O' | 'OU' | 'CN';
  readonly value: string;
}

/** Defaults for one kind of certificate. Flags can override them. */
export interface CertificateProfile {
  readonly subject: readonly NamePart[];
  /** DNS names, IP addresses and URIs. */
  readonly hosts: readonly string[];
  readonly validityMs: number;
}

export type ProfileName = 'ca' | 'server' | 'peer' | 'client';

export type Profiles = Readonly<Record<ProfileName, CertificateProfile>>;

/** Inline copy of certs/*.json, so that mokv can run as a single bundled file. A test keeps the two in sync. */
export const builtInProfiles: Profiles = {
  ca: {
    subject: [{ field: 'CN', value: 'mokv CA' }],
    hosts: [],
    validityMs: 87_600 * hourMs,
  },
  server: {
    subject: [{ field: 'CN', value: 'mokv server' }],
    hosts: ['localhost', '127.0.0.1', '::1', anyServerName],
    validityMs: 8_760 * hourMs,
  },
  peer: {
    subject: [{ field: 'CN', value: 'node1' }],
    hosts: ['localhost', '127.0.0.1', '::1', 'mokv://peer/node1'],
    validityMs: 8_760 * hourMs,
  },
  client: {
    subject: [{ field: 'CN', value: 'client' }],
    hosts: [],
    validityMs: 8_760 * hourMs,
  },
};

/**
 * Reads certificate profiles in cfssl's format. `ca-config.json` sets the validity periods, and each `<kind>-csr.json`
 * sets the subject (`CN` and the first entry in `names`) and the `hosts`. The `key` and `usages` fields are ignored:
 * keys are always ECDSA P-256, and each kind has fixed key usages.
 */
export async function readProfiles(directory: string): Promise<Profiles> {
  const config = await readObject(join(directory, 'ca-config.json'));
  const read = async (name: ProfileName): Promise<CertificateProfile> => {
    const path = join(directory, `${name}-csr.json`);
    const request = await readObject(path);
    const expiry = name === 'ca' ? caExpiryOf(request) : expiryOf(config, name);
    return {
      subject: parseSubject(request, path),
      hosts: parseHosts(request, path),
      validityMs: durationMs(expiry, name === 'ca' ? path : join(directory, 'ca-config.json')),
    };
  };
  return {
    ca: await read('ca'),
    server: await read('server'),
    peer: await read('peer'),
    client: await read('client'),
  };
}

type JsonObject = Readonly<Record<string, unknown>>;

const profileBytesMax = 64 * 1024;
const caExpiryDefault = '87600h';
const durationPattern = /^(?:(\d{1,6})h)?(?:(\d{1,6})m)?(?:(\d{1,6})s)?$/;

/** Subject fields other than CN, in encoding order. */
const subjectFields = ['C', 'ST', 'L', 'O', 'OU'] as const;

async function readObject(path: string): Promise<JsonObject> {
  const text = await readTextFile(path, { bytesMax: profileBytesMax, isRegular: true });
  const value = parseProfileJson(text, path);
  if (isPlainObject(value)) return value;
  throw profileError(path, 'expected a JSON object');
}

function parseProfileJson(text: string, path: string): unknown {
  try {
    return parseJson(text);
  } catch (error) {
    throw profileError(path, `invalid JSON: ${messageOf(error)}`, error);
  }
}

function caExpiryOf({ ca }: JsonObject): unknown {
  return isPlainObject(ca) && ca.expiry !== undefined ? ca.expiry : caExpiryDefault;
}

/** Falls back to the `signing.default` expiry, as cfssl does. */
function expiryOf({ signing }: JsonObject, name: ProfileName): unknown {
  if (!isPlainObject(signing)) return undefined;
  const profile = isPlainObject(signing.profiles) ? signing.profiles[name] : undefined;
  if (isPlainObject(profile) && profile.expiry !== undefined) return profile.expiry;
  return isPlainObject(signing.default) ? signing.default.expiry : undefined;
}

/** A Go duration in hours, minutes and whole seconds, such as `8760h`. */
function durationMs(value: unknown, path: string): number {
  const [, hours = '0', minutes = '0', seconds = '0'] =
    (typeof value === 'string' ? durationPattern.exec(value) : null) ?? [];
  const ms = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  if (ms === 0) {
    throw profileError(
      path,
      `expiry: expected a duration such as "8760h", got ${JSON.stringify(value)}`,
    );
  }
  return ms;
}

function parseSubject(request: JsonObject, path: string): NamePart[] {
  const names: unknown = Array.isArray(request.names) ? request.names[0] : undefined;
  const parts = subjectFields.flatMap((field): NamePart[] => {
    const value = isPlainObject(names) ? names[field] : undefined;
    return typeof value === 'string' && value !== '' ? [{ field, value }] : [];
  });
  const country = parts.find(({ field }) => field === 'C');
  if (country !== undefined && !/^[A-Z]{2}$/.test(country.value)) {
    throw profileError(
      path,
      `C: expected two capital letters, got ${JSON.stringify(country.value)}`,
    );
  }
  const commonName = request.CN;
  if (typeof commonName !== 'string' || commonName === '' || commonName.length > 64) {
    throw profileError(path, `CN: expected 1 to 64 characters, got ${JSON.stringify(commonName)}`);
  }
  return [...parts, { field: 'CN', value: commonName }];
}

function parseHosts({ hosts = [] }: JsonObject, path: string): readonly string[] {
  if (!Array.isArray(hosts))
    throw profileError(path, 'hosts: expected a list of names and addresses');
  return hosts
    .filter((host: unknown) => host !== '')
    .map((host: unknown) => {
      if (typeof host === 'string') return host;
      throw profileError(path, `hosts: expected a name or an address, got ${JSON.stringify(host)}`);
    });
}

function profileError(path: string, what: string, cause?: unknown): MokvError {
  return new MokvError('CONFIG', `${path}: ${what}`, { cause });
}
