import type { mokv } from '../../../../api/gen/messages.js';
import { expiryFindings } from '../../../../client/health/findings/access.ts';
import { ignoreMokvError } from '../../../../shared/errors.ts';
import { unixTimeMs } from '../../../../shared/time/unix-time.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import type { Run } from '../../../framework/command-context.ts';
import { isJson, printNote } from '../../../framework/output/output.ts';

const limits = {
  /** Listing users needs a quorum, which the command itself may not. */
  responseTimeoutMs: 2000,
} as const;

/** Check this before listing users unasked. Otherwise, every run by a non-administrator would be audited as a denial. */
export function mayListUsers({ rules }: mokv.v1.WhoAmIResponse): boolean {
  return rules.some((rule) => /, admin(, allow)?$/.test(rule));
}

/** Tells an administrator on stderr which access files and tokens need replacing. Never fails the command. */
export async function noteDueCredentials(run: Run): Promise<void> {
  if (run.options.quiet || isJson(run.options.output)) return;
  const findings = await withClient(run, async ({ access }, { signal }) => {
    const call = { signal, perfDeadline: performance.now() + limits.responseTimeoutMs };
    const caller = await access.whoAmI(call);
    if (!mayListUsers(caller)) return [];
    const { subjects } = await access.listSubjects(call);
    return expiryFindings(subjects, { nowMs: unixTimeMs(), acceptsTokens: caller.takesTokens });
  }).catch(ignoreMokvError);
  for (const { what, evidence, fix } of findings ?? [])
    await printNote(run, `${what}: ${evidence}`, fix);
}
