import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterClient } from '../../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type ConfirmOptions, confirm, requireAnswer } from '../../arguments/confirm.ts';
import { type ClientCommandOptions, withClient } from '../../arguments/connection-options.ts';
import type { CommandContext } from '../../command-context.ts';
import { type OutputOptions, printNote, printResult, write } from '../../output/output.ts';
import { clearLine, showsProgress } from '../../output/progress.ts';
import { type ChangeOptions, previewWith, previewWithout, printPreview } from './preview-change.ts';

const limits = { pollMs: 500, statusMs: 2000 } as const;

export interface AddOptions extends ChangeOptions {
  readonly nonVoter?: boolean;
}

export interface RemoveOptions extends ChangeOptions, ConfirmOptions {}

export async function addMember(
  context: CommandContext,
  member: { readonly id: string; readonly addr: string },
  options: AddOptions,
): Promise<void> {
  const nonVoter = options.nonVoter ?? false;
  const record = { ...member, voter: !nonVoter };
  if (options.dryRun) return previewWith(context, options, record);
  await withClient(context, options, (client, call) =>
    addWithProgress(context, options, { client, member, nonVoter, call }),
  );
  await printResult(context, options, { text: 'OK', record });
}

/** Shows the progress of the new member while it catches up. */
async function addWithProgress(
  context: CommandContext,
  options: ClientCommandOptions,
  {
    client: { cluster },
    member,
    nonVoter,
    call,
  }: {
    readonly client: KvClient;
    readonly member: { readonly id: string; readonly addr: string };
    readonly nonVoter: boolean;
    readonly call: CallLimits;
  },
): Promise<void> {
  const progress = showCatchingUp(context, options, { cluster, id: member.id });
  let told: string | undefined;
  const tell = ({ message, hint }: MokvError): void => {
    if (message === told) return;
    told = message;
    const seconds = Math.round((call.deadline - Date.now()) / 1000);
    void printNote(context, options, `${message}; waiting ${seconds} s for it to start`, hint);
  };
  try {
    await cluster.addMember({ ...member, nonVoter }, call, tell);
  } finally {
    await progress.end();
  }
}

export async function promoteMember(
  context: CommandContext,
  id: string,
  options: ChangeOptions,
): Promise<void> {
  if (options.dryRun) return previewWith(context, options, { id, voter: true });
  await withClient(context, options, (client, call) => client.cluster.promoteMember(id, call));
  await printResult(context, options, { text: 'OK', record: { id, voter: true } });
}

export async function demoteMember(
  context: CommandContext,
  id: string,
  options: ChangeOptions,
): Promise<void> {
  if (options.dryRun) {
    const preview = await previewWithout(context, options, { id, verb: 'demoting' });
    return printPreview(context, options, { preview, record: { id, voter: false } });
  }
  await withClient(context, options, (client, call) => client.cluster.demoteMember(id, call));
  await printResult(context, options, { text: 'OK', record: { id, voter: false } });
}

export async function removeMember(
  context: CommandContext,
  id: string,
  options: RemoveOptions,
): Promise<void> {
  if (!options.dryRun) requireAnswer(context, options, 'removing a member');
  if (!options.yes || options.dryRun) {
    const preview = await previewWithout(context, options, { id, verb: 'removing' });
    if (options.dryRun) return printPreview(context, options, { preview, record: { id } });
    await confirm(context, options, `${preview.text}. Remove 1 member?`);
  }
  // Has a deadline of its own, because the user may have thought about the question for long.
  await withClient(context, options, (client, call) => client.cluster.removeMember(id, call));
  await printResult(context, options, { text: 'OK', record: { id } });
}

interface Replacement {
  readonly old: string;
  readonly new: string;
  /** Address of the new member. Undefined: the address that it announces in the gossip pool. */
  readonly addr: string | undefined;
}

/**
 * Adds the new voter before it removes the old one, so that there are never fewer voters than
 * before.
 */
export async function replaceMember(
  context: CommandContext,
  replacement: Replacement,
  options: RemoveOptions,
): Promise<void> {
  const { old, new: id } = replacement;
  if (old === id) throw new MokvError('USAGE', `${quoted(old)} cannot replace itself`);
  if (!options.dryRun) requireAnswer(context, options, 'removing a member');
  const addr = await withClient(context, options, (client, call) =>
    addressOf(client, replacement, call),
  );
  const member = { id, addr };
  const record = { old, new: id, addr };
  if (options.dryRun || !options.yes) {
    const preview = await previewWithout(context, options, { id: old, verb: 'removing' });
    if (options.dryRun) return printPreview(context, options, { preview, record });
    await confirm(context, options, `Add ${id} at ${addr}, then remove ${old}?`);
  }
  await withClient(context, options, async (client, call) => {
    await addWithProgress(context, options, { client, member, nonVoter: false, call });
    await client.cluster.removeMember(old, call);
  });
  await printResult(context, options, { text: 'OK', record });
}

async function addressOf(
  { cluster }: KvClient,
  { new: id, addr }: Replacement,
  call: CallLimits,
): Promise<string> {
  if (addr !== undefined) return addr;
  const { members } = await cluster.members(call);
  const announced = members.find((member) => member.id === id)?.addr;
  if (announced != null) return announced;
  throw new MokvError('NOT_FOUND', `nobody in the gossip pool is called ${quoted(id)}`, {
    hint: `give its address: mokv member replace OLD ${id} HOST:PORT`,
  });
}

/** Shows on a terminal how much of the log a new member has, until `end` is called. */
function showCatchingUp(
  context: CommandContext,
  options: OutputOptions,
  { cluster, id }: { readonly cluster: ClusterClient; readonly id: string },
): { end(): Promise<void> } {
  if (!showsProgress(context, options)) return { end: async () => undefined };
  const { stderr } = context;
  const ended = new AbortController();
  const shown = (async () => {
    while (!ended.signal.aborted) {
      const text = await progressOf(cluster, id, ended.signal);
      if (text !== undefined) await write(stderr, `${clearLine}${escapeLine(text)}`);
      await delay(limits.pollMs, undefined, { signal: ended.signal }).catch(() => undefined);
    }
    await write(stderr, clearLine);
  })();
  return {
    end: () => {
      ended.abort();
      return shown;
    },
  };
}

/** Undefined when the leader does not answer, or the user may not ask; then nothing is shown. */
async function progressOf(
  cluster: ClusterClient,
  id: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    const deadline = Date.now() + limits.statusMs;
    const { peers, commitIndex } = await cluster.leaderStatus({ deadline, signal });
    const peer = peers.find((one) => one.id === id);
    return peer && `${id} holds entry ${peer.matchIndex ?? 0} of ${commitIndex}`;
  } catch (error) {
    if (error instanceof MokvError) return undefined;
    throw error;
  }
}
