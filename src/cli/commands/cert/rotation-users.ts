import { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { authorityPaths } from '../../../pki/ca-directory.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import { authorityId } from '../../../shared/cluster/rotation-steps.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import type { Run } from '../../framework/command-context.ts';

const limits = { namesShownMax: 20 } as const;

/** A valid token or certificate, which stands for the access file that holds it. */
export interface Credential {
  readonly user: string;
  readonly type: 'certificate' | 'token';
  /** The certificate's serial number, or the token's ID. */
  readonly id: string;
  readonly note: string;
}

/** The cluster's unexpired credentials, by whether they were issued before or after the `trust` step. */
export interface Credentials {
  readonly old: readonly Credential[];
  readonly new: readonly Credential[];
  /** Certificates from a CA that was dropped or canceled. */
  readonly untrusted: readonly Credential[];
}

/** `rotation` is undefined if there is no new CA yet. */
export async function readCredentials(
  run: Run,
  directory: string,
  rotation: mokv.v1.RotationStatus | undefined,
): Promise<Credentials> {
  const { subjects } = await withClient(run, ({ access }, call) => access.listSubjects(call));
  const idOf = ({ fingerprint256 }: X509Certificate) => authorityId(fingerprint256);
  return groupCredentials(subjects, {
    issuers: (await readCertificates(authorityPaths(directory).certificate)).map(idOf),
    newIssuer: rotation && idOf(new X509Certificate(rotation.certificate)),
    trustedMs: rotation?.trustedMs || Number.POSITIVE_INFINITY,
    nowMs: unixTimeMs(),
  });
}

interface Cutoff {
  /** The IDs of the trusted CAs. */
  readonly issuers: readonly string[];
  readonly newIssuer: string | undefined;
  readonly trustedMs: number;
  readonly nowMs: number;
}

export function groupCredentials(
  subjects: readonly mokv.v1.ISubject[],
  { issuers, newIssuer, trustedMs, nowMs }: Cutoff,
): Credentials {
  const groups: Record<keyof Credentials, Credential[]> = { old: [], new: [], untrusted: [] };
  const isValid = ({ expiresMs }: mokv.v1.IToken) => !expiresMs || expiresMs > nowMs;
  const addCertificate = (user: string, { serial, issuer }: mokv.v1.IIssuedCertificate) => {
    const age = !issuer || issuers.includes(issuer) ? 'old' : 'untrusted';
    groups[issuer === newIssuer ? 'new' : age].push({
      user,
      type: 'certificate',
      id: serial ?? '',
      note: '',
    });
  };
  const addToken = (user: string, { id, note, createdMs }: mokv.v1.IToken) => {
    const age = (createdMs ?? 0) < trustedMs ? 'old' : 'new';
    groups[age].push({ user, type: 'token', id: id ?? '', note: note ?? '' });
  };
  for (const { name, certificates, tokens } of subjects) {
    for (const one of certificates?.filter(isValid) ?? []) addCertificate(name ?? '', one);
    for (const one of tokens?.filter(isValid) ?? []) addToken(name ?? '', one);
  }
  return groups;
}

/** The users who have earlier certificates and no new one, or earlier tokens and no new one. */
export function outdatedUsers(credentials: Credentials): string[] {
  const keyOf = ({ user, type }: Credential) => `${type} ${user}`;
  const renewed = new Set(credentials.new.map(keyOf));
  const left = [...credentials.old, ...credentials.untrusted].filter(
    (one) => !renewed.has(keyOf(one)),
  );
  return [...new Set(left.map(({ user }) => user))].sort();
}

/** Leaves out the certificates that have already stopped working, which no step can break. */
export function workingCredentials(credentials: Credentials): Credentials {
  return { ...credentials, untrusted: [] };
}

export function formatCredentials(credentials: readonly Credential[]): string {
  return formatUsers(
    credentials.map(
      ({ user, type, id, note }) => `${user} (${type} ${id}${note && ` ${quoted(note)}`})`,
    ),
  );
}

export function formatUsers(users: readonly string[]): string {
  const hidden = users.length - limits.namesShownMax;
  return (
    users.slice(0, limits.namesShownMax).join(', ') + (hidden > 0 ? ` and ${hidden} more` : '')
  );
}

export const reissueCommand =
  "'mokv user issue NAME --out FILE' (for a token, add --credential token)";
