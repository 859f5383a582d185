import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import { isUserName } from '../../shared/cluster/names.ts';
import { MokvError } from '../../shared/errors.ts';
import { isPlainObject } from '../../shared/formats/check-fields.ts';
import { tryParseJson } from '../../shared/formats/json.ts';
import { isHost, parseHostPort } from '../../shared/net/host-port.ts';
import { formatEnvelope, parseEnvelope } from '../../shared/text/envelope.ts';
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

export function formatAccess(access: Access): string {
  return `${formatEnvelope(accessPrefix, Buffer.from(JSON.stringify(access)))}\n`;
}

/** Parses an access file, tolerating email line wrapping and quoting. Throws CONFIG without revealing the contents. */
export function parseAccess(text: string, name: string): Access {
  const configError = (what: string, hint: string) =>
    new MokvError('CONFIG', `${name} ${what}`, { hint });
  const content = parseEnvelope(accessPrefix, text);
  if (content === 'missing') {
    throw configError(
      'is not an access file',
      `an access file starts with ${accessPrefix}; create one with 'mokv user add NAME --out FILE'`,
    );
  }
  if (content === 'multiple')
    throw configError('contains multiple access files', 'provide one access file at a time');
  if (content === 'newer')
    throw configError('was created by a newer version of mokv', 'upgrade mokv');
  // Suppress JSON syntax errors, which would quote the secret.
  const access = content === 'corrupt' ? undefined : tryParseJson(content.toString());
  if (isAccess(access)) return access;
  throw configError(
    'is truncated or corrupt',
    'copy the entire access file again, or ask for a new one',
  );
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
