import type { LeaseInfo } from '../../../../client/kv-api.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { orFailure } from '../../../../shared/failures.ts';
import { advice, sh } from '../../../../shared/text/hint.ts';
import { count, formatTtl } from '../../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../../shared/time/unix-time.ts';
import {
  type ConfirmOptions,
  confirm,
  requireConfirmable,
} from '../../../framework/arguments/confirm.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import type { Run } from '../../../framework/command-context.ts';
import { printNote, printResult, printWarning } from '../../../framework/output/output.ts';
import type { SchemaParts } from '../../../framework/output/schema-parts.ts';
import {
  type Kind,
  printWarnings,
  readSubjects,
  type SubjectRecord,
  subjectRecord,
  subjectSchema,
} from './subject-output.ts';

const limits = {
  /** Servers truncate the list of leases at this length. */
  listedLeasesMax: 10_000,
} as const;

export function removedUserSchema(parts: SchemaParts) {
  const { z } = parts;
  return subjectSchema(parts).extend({
    certificates_revoked: z
      .boolean()
      .describe('false with --keep-certificates, or until every member supports revocation'),
    leases: z
      .array(z.string())
      .describe("IDs of the user's leases, which remain until they expire"),
  });
}

/**
 * Removes a user or role. Asks for confirmation only on a terminal. Scripts don't need -y, so that a missing flag can't
 * prevent access from being revoked.
 */
export async function removeSubject(
  run: Run<ConfirmOptions & { readonly keepCertificates?: boolean | undefined }>,
  kind: Kind,
  name: string,
): Promise<void> {
  const isRole = kind === 'role';
  const { keepCertificates = false } = run.options;
  if (run.stdin.isTTY && !run.options.yes) {
    requireConfirmable(run, `removing a ${kind}`);
    await readSubjects(run, kind, name);
    await confirm(
      run,
      isRole
        ? `Remove the role ${name}?`
        : formatQuestion(name, keepCertificates, await readLeases(run, name)),
    );
  }
  const { subject, warnings, certificatesRevoked, revocationSkipped } = await withClient(
    run,
    ({ access }, call) => access.removeSubject({ name, isRole, keepCertificates }, call),
  );
  const record = subjectRecord(subject);
  const lines = [`OK removed ${name}`, ...fileRuleLines(record)];
  if (isRole) await printResult(run, { lines, record });
  else {
    const leases = await readLeases(run, name);
    await printResult(run, {
      lines: certificatesRevoked ? lines : [...lines, ...validCertificateLines(record)],
      record: {
        ...record,
        certificates_revoked: certificatesRevoked,
        leases: leases.map(({ id }) => `${id}`),
      },
    });
    if (!revocationSkipped && !keepCertificates)
      await printRevocationNote(run, name, certificatesRevoked);
    if (leases.length > 0) await printNote(run, describeLeases(name, leases), leaseHint(leases));
  }
  await printWarnings(run, warnings);
}

/** Only warns on failure, because leases must not get in the way of revoking access. */
async function readLeases(run: Run, user: string): Promise<LeaseInfo[]> {
  const leases = await orFailure(withClient(run, (client, call) => client.leases(call)));
  if (leases instanceof MokvError) {
    await printWarning(
      run,
      `cannot check whether ${user} has leases: ${leases.message}`,
      "run 'mokv lease list'",
    );
    return [];
  }
  if (leases.length >= limits.listedLeasesMax)
    await printWarning(
      run,
      `checked only the first ${count(leases.length, 'lease')}; ${user} may own more`,
    );
  return leases.filter(({ owner }) => owner === user);
}

function formatQuestion(
  user: string,
  keepCertificates: boolean,
  leases: readonly LeaseInfo[],
): string {
  const revoked = keepCertificates ? 'tokens' : 'credentials';
  const question = `Remove the user ${user}, revoke its ${revoked} and cancel its watches?`;
  return leases.length > 0 ? `${describeLeases(user, leases)}.\n${question}` : question;
}

function describeLeases(user: string, leases: readonly LeaseInfo[]): string {
  const keys = leases.reduce((sum, { keysCount }) => sum + keysCount, 0);
  const longestMs = Math.max(...leases.map(({ remainingMs, ttlMs }) => remainingMs ?? ttlMs));
  return `${user} owns ${count(leases.length, 'lease')} with ${count(keys, 'key')}, which will expire within ${formatTtl(longestMs)}`;
}

function leaseHint(leases: readonly LeaseInfo[]): string {
  const command =
    leases.length === 1
      ? `'mokv lease revoke ${leases[0]?.id}'`
      : "'mokv lease revoke ID' for each in 'mokv lease list'";
  return `to keep a key, set it again without a lease; to delete the keys and release any locks now, run ${command}`;
}

function fileRuleLines({ file_rules }: SubjectRecord): string[] {
  if (file_rules.length === 0) return [];
  return [
    "These rules remain in the policy file; update it with 'mokv acl policy set':",
    ...file_rules.map((line) => `  ${line}`),
  ];
}

function printRevocationNote(run: Run, user: string, areRevoked: boolean): Promise<void> {
  if (areRevoked) return printNote(run, `revoked every certificate issued to ${user} so far`);
  return printNote(
    run,
    'this cluster cannot revoke certificates until every member is upgraded and none has hold-version',
    advice`after the upgrade, and before reusing the name, run '${sh`mokv cert revoke --user=${user} --force`}'`,
  );
}

function validCertificateLines({ name, file_rules, certificates }: SubjectRecord): string[] {
  const serials = certificates.flatMap(({ serial, expires_ms }) =>
    expires_ms > unixTimeMs() ? serial : [],
  );
  const permissions =
    file_rules.length > 0
      ? 'with these permissions'
      : `with no permissions unless ${name} is added again`;
  if (serials.length === 0) return [];
  return [
    `Still valid, ${permissions}: ${count(serials.length, 'certificate')}. To revoke:`,
    `  mokv cert revoke ${serials.join(' ')}`,
  ];
}
