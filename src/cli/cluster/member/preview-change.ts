import type { mokv } from '../../../api/gen/messages.js';
import { memberNotFound, raftMember } from '../../../client/administration/member-records.ts';
import {
  attendanceOf,
  countVoters,
  quorumRecord,
  quorumText,
} from '../../../client/administration/quorum.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type ClientCommandOptions, withClient } from '../../arguments/connection-options.ts';
import type { CommandContext } from '../../command-context.ts';
import { type OutputOptions, printResult } from '../../output/output.ts';

/** Prints the cluster as it would be with this server; changes nothing. */
export async function previewWith(
  context: CommandContext,
  options: ChangeOptions,
  record: { readonly id: string; readonly addr?: string; readonly voter: boolean },
): Promise<void> {
  const status = await withClient(context, options, ({ cluster }, call) =>
    cluster.leaderStatus(call),
  );
  const isThere = status.servers.some(({ id }) => id === record.id);
  if (record.addr === undefined && !isThere) throw memberNotFound(record.id, status.servers);
  const { text, quorum } = withServer(status, record);
  await printResult(context, options, { text, record: { ...record, quorum } });
}

/**
 * Previews the cluster without this server. The leader reports how many of the other voters are
 * healthy.
 */
export async function previewWithout(
  context: CommandContext,
  options: ClientCommandOptions,
  { id, verb }: { readonly id: string; readonly verb: 'removing' | 'demoting' },
): Promise<ChangePreview> {
  const [status, verdict] = await withClient(context, options, async ({ cluster }, call) => {
    const seen = await cluster.leaderStatus(call);
    const isThere = seen.servers.some((server) => server.id === id);
    if (!isThere) throw memberNotFound(id, seen.servers);
    return [seen, await cluster.okToStop([id], call)] as const;
  });
  const server = status.servers.find((one) => one.id === id);
  return withoutServer(status, server ?? { id }, [verb, verdict]);
}

/** Throws UNHEALTHY when the leader would refuse the change, because the remaining voters in contact are no quorum. */
export async function printPreview(
  context: CommandContext,
  options: OutputOptions,
  { preview, record }: { readonly preview: ChangePreview; readonly record: object },
): Promise<void> {
  const { text, ok, quorum, healthy } = preview;
  await printResult(context, options, { text, record: { ...record, ok, quorum, healthy } });
  if (ok) return;
  throw new MokvError('UNHEALTHY', 'the cluster would stop', {
    hint: 'bring a voter back or add one first',
  });
}

/** The cluster as it would be after a change. */
interface ChangePreview {
  /** One line. */
  readonly text: string;
  /** The remaining voters in contact are a quorum, so the leader makes the change. */
  readonly ok: boolean;
  readonly quorum: ReturnType<typeof quorumRecord>;
  /** Remaining voters that are up and caught up. */
  readonly healthy: number;
}

type Leaving = 'removing' | 'demoting';

/** For example "removing n3 leaves 2 voters, which can lose 0". */
export function removalText(
  status: mokv.v1.StatusResponse,
  server: mokv.v1.IRaftServer,
  verb: Leaving = 'removing',
): string {
  const { id, raft } = raftMember(status, server);
  const left = votersWithout(status, server);
  const what =
    raft === 'voter' ? id : `${id}, ${raft === 'leader' ? 'the leader' : 'a non-voter'},`;
  const rest =
    left === 0
      ? 'no voter, which is no cluster'
      : `${count(left, 'voter')}, which can lose ${quorumRecord(left).can_lose}`;
  return escapeLine(`${verb} ${what} leaves ${rest}`);
}

/**
 * The cluster without this server or without its vote; `verdict` is the answer of the leader to
 * ok-to-stop.
 */
function withoutServer(
  status: mokv.v1.StatusResponse,
  server: mokv.v1.IRaftServer,
  [verb, verdict]: readonly [verb: Leaving, verdict: mokv.v1.OkToStopResponse],
): ChangePreview {
  const left = votersWithout(status, server);
  const quorum = quorumRecord(left);
  const { healthy } = verdict;
  const others = status.servers.filter(({ id }) => id !== server.id);
  const ok = left > 0 && attendanceOf({ ...status, servers: others }).voting >= quorum.needed;
  const text = removalText(status, server, verb);
  if (left === 0) return { text, ok, quorum, healthy };
  const wait = ok && healthy < quorum.needed ? ': writes wait until another has caught up' : '';
  const arithmetic = `${healthy} of them up and caught up, ${quorum.needed} needed${wait}`;
  return { text: `${text}; ${arithmetic}`, ok, quorum, healthy };
}

function votersWithout(
  { servers }: mokv.v1.StatusResponse,
  { voter }: mokv.v1.IRaftServer,
): number {
  return countVoters(servers) - (voter ? 1 : 0);
}

/** The cluster with one more voter or non-voter. */
function withServer(
  status: mokv.v1.StatusResponse,
  { id, voter }: { readonly id: string; readonly voter: boolean },
): Pick<ChangePreview, 'text' | 'quorum'> {
  const known = status.servers.find((server) => server.id === id);
  const voters = countVoters(status.servers) + (voter && !known?.voter ? 1 : 0);
  const even = voters % 2 === 0 ? `; ${voters - 1} could lose as many` : '';
  const what = `with ${id} as ${voter ? 'voter' : 'non-voter'}`;
  return {
    text: escapeLine(`${what}: ${quorumText(voters)}${even}`),
    quorum: quorumRecord(voters),
  };
}

export interface ChangeOptions extends ClientCommandOptions {
  readonly dryRun?: boolean;
}
