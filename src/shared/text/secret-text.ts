import { MokvError } from '../errors.ts';

/** What the text of an access file begins with. */
export const accessPrefix = 'mokv-access-';

/** The first group is no secret: the id of a token, or the version of a file. */
const secrets = /(mokv_[0-9a-f]{8,}_|mokv-access-\d+\.)[\w.-]{16,}/g;

/** Hides tokens and the text of access files, which people paste where a name or a path belongs. */
export function withoutSecrets(text: string): string {
  return text.replace(secrets, '$1…');
}

export function hasSecret(text: string): boolean {
  return withoutSecrets(text) !== text;
}

/** Throws USAGE for a secret in place of a name, which would be shown or saved. `where` is a flag, for instance. */
export function refuseSecret(text: string, where: string): void {
  if (!hasSecret(text)) return;
  throw new MokvError('USAGE', `${where} holds a secret, where a name belongs`, {
    hint: 'name its file; or put a token into MOKV_TOKEN, the text of an access file into MOKV_ACCESS',
  });
}
