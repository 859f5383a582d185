import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../../api/gen/messages.js';
import type { ClusterClient } from '../../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { confirm, confirmFlags, requireConfirmable } from '../../framework/arguments/confirm.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { Run } from '../../framework/command-context.ts';
import { printNote, printResult, printWarning, writeRaw } from '../../framework/output/output.ts';
import { clearLine, showsProgress } from '../../framework/output/progress.ts';
import { warnOfLostSettings } from '../shared/backup-settings.ts';
import { previewAddition, previewRemoval, printPreview, warnOfRaise } from './preview-change.ts';

const limits = { pollMs: 500, statusMs: 2000 } as const;

export const dryRunFlag = flag('--dry-run', 'show the effect without changing anything');
export const addFlags = [
  dryRunFlag,
  flag('--non-voter', 'add as a non-voter, which replicates the log but does not vote'),
];
export const removeFlags = [dryRunFlag, ...confirmFlags];

export async function addMember(
  run: Run<typeof addFlags>,
  id: string,
  addr: string,
): Promise<void> {
  const { nonVoter = false, dryRun } = run.options;
  const record = { id, addr, voter: !nonVoter };
  if (dryRun) return previewAddition(run, record);
  await withDeadline(run, ({ cluster }, call) =>
    addWithProgress(run, cluster, { id, addr, nonVoter }, call),
  );
  await printResult(run, { text: 'OK', record });
}

/** Adds a member and shows its progress while it catches up. */
async function addWithProgress(
  run: Run,
  cluster: ClusterClient,
  member: { readonly id: string; readonly addr: string; readonly nonVoter: boolean },
  call: CallLimits,
): Promise<void> {
  const added = new AbortController();
  const progress = showCatchingUp(run, cluster, member.id, added.signal);
  let lastMessage: string | undefined;
  const reportWaiting = ({ message, hint }: MokvError): void => {
    if (message === lastMessage) return;
    lastMessage = message;
    const seconds = Math.round((call.perfDeadline - performance.now()) / 1000);
    void printNote(run, `${message}; waiting ${seconds} s for it to start`, hint);
  };
  try {
    await cluster.addMember(member, call, reportWaiting);
  } finally {
    added.abort();
    await progress;
  }
}

export async function promoteMember(run: Run<typeof dryRunFlag>, id: string): Promise<void> {
  if (run.options.dryRun) return previewAddition(run, { id, voter: true });
  await withDeadline(run, (client, call) => client.cluster.promoteMember(id, call));
  await printResult(run, { text: 'OK', record: { id, voter: true } });
}

export async function demoteMember(run: Run<typeof dryRunFlag>, id: string): Promise<void> {
  if (run.options.dryRun) {
    const preview = await previewRemoval(run, id, 'demoting');
    return printPreview(run, preview, { id, voter: false });
  }
  await withDeadline(run, (client, call) => client.cluster.demoteMember(id, call));
  await printResult(run, { text: 'OK', record: { id, voter: false } });
}

export async function removeMember(run: Run<typeof removeFlags>, id: string): Promise<void> {
  const { options } = run;
  if (!options.dryRun) requireConfirmable(run, 'removing a member');
  if (!options.yes || options.dryRun) {
    const preview = await previewRemoval(run, id, 'removing');
    await warnOfLostSettings(run, preview.status, id);
    await warnOfRaise(run, preview.status, id);
    if (options.dryRun) return printPreview(run, preview, { id });
    await confirm(run, `${preview.text}. Remove 1 member?`);
  }
  // Start a new deadline, because the user may have spent a long time at the prompt.
  const before = await withDeadline(run, ({ cluster }, call) =>
    removeAndWarn(run, cluster, id, call),
  );
  if (options.yes) await warnOfLostSettings(run, before, id);
  await printResult(run, { text: 'OK', record: { id } });
}

/** Resolves with a status from before the removal, if a node responded in time. */
async function removeAndWarn(
  run: Run<typeof removeFlags>,
  cluster: ClusterClient,
  id: string,
  call: CallLimits,
): Promise<mokv.v1.StatusResponse | undefined> {
  const quick = {
    ...call,
    perfDeadline:
      performance.now() + Math.min(limits.statusMs, (call.perfDeadline - performance.now()) / 4),
  };
  const [own, any] = await Promise.all(
    [cluster.relayedStatus(id, quick), cluster.status(quick)].map((status) =>
      status.catch(ignoreMokvError),
    ),
  );
  if (run.options.yes) await warnOfRaise(run, any, id);
  await cluster.removeMember(id, call);
  // A member that is down cannot be asked, so assume that it is like the others.
  if ((own ?? any)?.managed) await warnOfCaKey(run, id);
  return any;
}

export function warnOfCaKey(run: Run, id: string): Promise<void> {
  return printWarning(
    run,
    `the cert-dir of a managed node holds the cluster's CA key, so ${id} can still issue credentials`,
    `once ${id} has stopped, wipe its cert-dir; if you cannot, or don't trust the machine, see 'mokv cert rotate-ca --help'`,
  );
}

/** Adds the new voter before removing the old one, so that the number of voters never drops. */
export async function replaceMember(
  run: Run<typeof removeFlags>,
  old: string,
  id: string,
  givenAddr?: string,
): Promise<void> {
  const { options } = run;
  if (old === id) throw new MokvError('USAGE', `${quoted(old)} cannot replace itself`);
  if (!options.dryRun) requireConfirmable(run, 'removing a member');
  const addr = givenAddr ?? (await advertisedAddress(run, id));
  const record = { old, new: id, addr };
  if (options.dryRun || !options.yes) {
    const preview = await previewRemoval(run, old, 'removing');
    await warnOfRaise(run, preview.status, old);
    if (options.dryRun) return printPreview(run, preview, record);
    await confirm(run, `Add ${id} at ${addr}, then remove ${old}?`);
  }
  await withDeadline(run, async (client, call) => {
    await addWithProgress(run, client.cluster, { id, addr, nonVoter: false }, call);
    const before = await removeAndWarn(run, client.cluster, old, call);
    await warnOfLostSettings(run, before, old);
  });
  await printResult(run, { text: 'OK', record });
}

async function advertisedAddress(run: Run, id: string): Promise<string> {
  const { members } = await withDeadline(run, ({ cluster }, call) => cluster.members(call));
  const advertised = members.find((member) => member.id === id)?.addr;
  if (advertised != null) return advertised;
  throw new MokvError('NOT_FOUND', `node ${quoted(id)} not found in the gossip pool`, {
    hint: advice`specify its address: ${sh`mokv member replace OLD ${id} HOST:PORT`}`,
  });
}

/** Shows a new member's replication progress on a terminal until `signal` aborts. */
async function showCatchingUp(
  run: Run,
  cluster: ClusterClient,
  id: string,
  signal: AbortSignal,
): Promise<void> {
  if (!showsProgress(run, run.options)) return;
  while (!signal.aborted) {
    const perfDeadline = performance.now() + limits.statusMs;
    const status = await orFailure(cluster.leaderStatus({ perfDeadline, signal }));
    // Skip the update if the leader is unreachable or the user lacks permission to read its status.
    if (!(status instanceof MokvError)) {
      const peer = status.peers.find((one) => one.id === id);
      const text = `${id} has replicated ${peer?.matchIndex ?? 0} of ${status.commitIndex} entries`;
      if (peer) await writeRaw(run.stderr, `${clearLine}${escapeLine(text)}`);
    }
    await delay(limits.pollMs, undefined, { signal }).catch(() => undefined);
  }
  await writeRaw(run.stderr, clearLine);
}
