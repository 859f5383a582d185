import { MokvError } from '../errors.ts';

/** Prefix of an access file's contents. */
export const accessPrefix = 'mokv-access-';

export const invitationPrefix = 'mokv-join-';

export const loginPrefix = 'mokv-login:';

/** The first capture group is safe to show: the token ID or the format version. */
const secrets = /(mokv_[0-9a-f]{8,}_|mokv-(?:access|join)-\d+\.)[\w.-]{16,}/g;

/** Login tokens are only redacted. `rejectSecret` allows them, because stored rules and notes may contain them. */
const logins = /(mokv-login:[\w.@:-]{1,64}:)[\w-]{43}/g;

/** Redacts tokens, invitations and access file contents, which users sometimes paste in place of a name or path. */
export function redactSecrets(text: string): string {
  return text.replace(secrets, '$1…').replace(logins, '$1…');
}

export function hasSecret(text: string): boolean {
  return text.search(secrets) !== -1;
}

/**
 * Throws USAGE if `text` contains a token, access file contents or PEM, as is or in Base64. Use it on input that will
 * be displayed or saved, such as names and paths. `where` identifies the input in the error, e.g. by its flag.
 */
export function rejectSecret(text: string, where: string): void {
  const forms = [text, Buffer.from(text, 'base64').toString('latin1')];
  if (!forms.some((form) => hasSecret(form) || form.includes('-----BEGIN '))) return;
  throw new MokvError('USAGE', `${where} expects a name, but the value looks like a secret`, {
    hint: 'pass a file path instead, or put the token in MOKV_TOKEN or the access file contents in MOKV_ACCESS',
  });
}
