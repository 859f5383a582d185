import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import { isUserName } from '../../shared/cluster/names.ts';
import { MokvError } from '../../shared/errors.ts';
import { isPlainObject } from '../../shared/formats/check-fields.ts';
import { jsonOrNothing } from '../../shared/formats/json.ts';
import { isHost, parseHostPort } from '../../shared/net/host-port.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { accessPrefix } from '../../shared/text/secret-text.ts';

/**
 * All that one user needs to reach one cluster: a token, or a certificate with its key. It comes from somebody else, so
 * it holds contents and never paths, and cannot turn TLS off.
 */
export interface Access {
  readonly user: string;
  readonly endpoints: readonly string[];
  readonly cluster?: string | undefined;
  readonly serverName?: string | undefined;
  readonly production?: boolean | undefined;
  /** PEM, as are `cert` and `key`. A token without it is for servers with a certificate of a public CA. */
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
}

/** One word, because CI systems mask only values without blanks. The checksum finds a text that was cut or changed. */
export function formatAccess(access: Access): string {
  const body = Buffer.from(JSON.stringify(access)).toString('base64url');
  return `${accessPrefix}1.${body}.${checksumOf(body)}\n`;
}

/** Takes the text also when a mail has wrapped or quoted it. Throws CONFIG, and shows nothing of the text. */
export function parseAccess(text: string, name: string): Access {
  const wrong = (what: string, hint: string) =>
    new MokvError('CONFIG', `${name} ${what}`, { hint });
  const [, first, second] = text.replace(/[\s>\u00AD\u200B]/g, '').split(accessPrefix);
  if (first === undefined) {
    throw wrong(
      'does not hold the text of an access file',
      `it begins with ${accessPrefix}, and 'mokv user add NAME --out FILE' writes it`,
    );
  }
  if (second !== undefined) throw wrong('holds several access files', 'give one at a time');
  if (/^[2-9]\./.test(first)) throw wrong('is of a later release of mokv', 'upgrade this one');
  const [, body = '', checksum] = /^1\.([\w-]+)\.([0-9a-f]{8})/.exec(first) ?? [];
  const json = Buffer.from(body, 'base64url').toString();
  // A JSON syntax error would quote the secret.
  const access = checksum === checksumOf(body) ? jsonOrNothing(json) : undefined;
  if (isAccess(access)) return access;
  throw wrong('is cut off or damaged', 'copy all of it again, or ask for a new one');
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
