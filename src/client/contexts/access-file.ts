import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import { isUserName } from '../../shared/cluster/names.ts';
import { MokvError } from '../../shared/errors.ts';
import { isPlainObject } from '../../shared/formats/check-fields.ts';
import { tryParseJson } from '../../shared/formats/json.ts';
import { isHost, parseHostPort } from '../../shared/net/host-port.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { accessPrefix } from '../../shared/text/secret-text.ts';

/**
 * Everything a user needs to connect to a cluster, including either a token or a certificate and key. Access files are
 * untrusted input, so the format does not allow referencing local paths or disabling TLS.
 */
export interface Access {
  readonly user: string;
  readonly endpoints: readonly string[];
  readonly cluster?: string | undefined;
  readonly serverName?: string | undefined;
  readonly production?: boolean | undefined;
  /**
   * The CA certificate, as PEM text. May be omitted when using a token, if the server certificates are signed by a
   * public CA.
   */
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
}

/**
 * Encodes an access file as a single word, because CI systems only mask secrets without whitespace. The checksum
 * detects truncation and modification.
 */
export function formatAccess(access: Access): string {
  const body = Buffer.from(JSON.stringify(access)).toString('base64url');
  return `${accessPrefix}1.${body}.${checksumOf(body)}\n`;
}

/** Parses an access file, tolerating email line wrapping and quoting. Throws CONFIG without revealing the contents. */
export function parseAccess(text: string, name: string): Access {
  const configError = (what: string, hint: string) =>
    new MokvError('CONFIG', `${name} ${what}`, { hint });
  const [, first, second] = text.replace(/[\s>\u00AD\u200B]/g, '').split(accessPrefix);
  if (first === undefined) {
    throw configError(
      'is not an access file',
      `an access file starts with ${accessPrefix}; create one with 'mokv user add NAME --out FILE'`,
    );
  }
  if (second !== undefined)
    throw configError('contains multiple access files', 'provide one access file at a time');
  if (/^[2-9]\./.test(first))
    throw configError('was created by a newer version of mokv', 'upgrade mokv');
  const [, body = '', checksum] = /^1\.([\w-]+)\.([0-9a-f]{8})/.exec(first) ?? [];
  const json = Buffer.from(body, 'base64url').toString();
  // Suppress JSON syntax errors, which would quote the secret.
  const access = checksum === checksumOf(body) ? tryParseJson(json) : undefined;
  if (isAccess(access)) return access;
  throw configError(
    'is truncated or corrupt',
    'copy the entire access file again, or ask for a new one',
  );
}

function checksumOf(body: string): string {
  return sha256Of(body).slice(0, 8);
}

function isAccess(value: unknown): value is Access {
  if (!isPlainObject(value)) return false;
  const { user, endpoints, cluster, serverName, production = false, ca, cert, key, token } = value;
  const is = (field: unknown, test: (text: string) => unknown = Boolean): boolean =>
    typeof field === 'string' && Boolean(test(field));
  const hasCredential =
    token === undefined
      ? is(ca) && is(cert) && is(key)
      : is(token) && (ca === undefined || is(ca)) && cert === undefined && key === undefined;
  return (
    hasCredential &&
    is(user, isUserName) &&
    Array.isArray(endpoints) &&
    endpoints.length > 0 &&
    endpoints.every((one) => is(one, parseHostPort)) &&
    (cluster === undefined || is(cluster, isClusterId)) &&
    (serverName === undefined || is(serverName, isHost)) &&
    typeof production === 'boolean'
  );
}
