import type { mokv } from '../../../api/gen/messages.js';
import { canRaiseVersion } from '../../../client/health/findings/version-hold.ts';
import { roleOf } from '../../../client/health/members.ts';
import { countVoters, quorumRecord, quorumText } from '../../../client/health/quorum.ts';
import { stateAtLeader } from '../../../client/health/states.ts';
import { onlyVoterHint, quorumOf } from '../../../shared/cluster/member-state.ts';
import { oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/text/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import type { LocalRun, Run } from '../../framework/command-context.ts';
import { printResult, printWarning } from '../../framework/output/output.ts';
import { requireMember } from '../shared/call-nodes.ts';

/** Prints the quorum that would result from adding or promoting this server. Changes nothing. */
export async function previewAddition(
  run: Run,
  record: { readonly id: string; readonly addr?: string; readonly voter: boolean },
): Promise<void> {
  const status = await withDeadline(run, ({ cluster }, call) => cluster.leaderStatus(call));
  const { id, addr, voter } = record;
  const { servers } = status;
  // A promotion has no address and requires the server to be a member already.
  const known =
    addr === undefined ? requireMember(id, servers) : servers.find((one) => one.id === id);
  const voters = countVoters(servers) + (voter && !known?.voter ? 1 : 0);
  const even = voters % 2 === 0 ? `; ${voters - 1} would tolerate as many failures` : '';
  await printResult(run, {
    lines: [`with ${id} as ${voter ? 'voter' : 'non-voter'}: ${quorumText(voters)}${even}`],
    record: { ...record, quorum: quorumRecord(voters) },
  });
}

/** Previews removing or demoting a server, using the leader's count of the other healthy voters. */
export function previewRemoval(run: Run, id: string, verb: RemovalVerb): Promise<ChangePreview> {
  return withDeadline(run, async ({ cluster }, call) => {
    const status = await cluster.leaderStatus(call);
    const server = requireMember(id, status.servers);
    const { healthy } = await cluster.okToStop([id], call);
    const others = status.servers.flatMap((one) =>
      one.id && one.voter && one !== server
        ? { id: one.id, state: stateAtLeader(status, one.id) }
        : [],
    );
    const quorum = quorumRecord(others.length);
    const text = describeRemoval(status, server, verb);
    if (quorum.voters === 0)
      return { status, text, ok: false, quorum, healthy, hint: onlyVoterHint(id, status.servers) };
    const ok = quorumOf(others).failureTolerance >= 0;
    const wait =
      ok && healthy < quorum.needed ? ': writes will block until another voter catches up' : '';
    const arithmetic = `${healthy} of them up and caught up, ${quorum.needed} needed${wait}`;
    return { status, text: `${text}; ${arithmetic}`, ok, quorum, healthy };
  });
}

/**
 * Prints the preview. Throws UNHEALTHY if the leader would reject the change because the remaining reachable voters
 * don't form a quorum.
 */
export async function printPreview(
  run: LocalRun,
  preview: ChangePreview,
  record: object,
): Promise<void> {
  const { text, ok, quorum, healthy } = preview;
  await printResult(run, { text, record: { ...record, ok, quorum, healthy } });
  if (ok) return;
  throw new MokvError('UNHEALTHY', 'the cluster would lose quorum', {
    hint: preview.hint ?? 'bring a voter back online or add one first',
  });
}

/** The projected result of a membership change. */
interface ChangePreview {
  /** The leader's status before the change. */
  readonly status: mokv.v1.StatusResponse;
  /** A one-line summary. */
  readonly text: string;
  /** Whether the remaining reachable voters form a quorum, so the leader would accept the change. */
  readonly ok: boolean;
  readonly quorum: ReturnType<typeof quorumRecord>;
  /** Remaining voters that are up and caught up. */
  readonly healthy: number;
  readonly hint?: string;
}

type RemovalVerb = 'removing' | 'demoting';

/** Describes the effect of a removal or demotion, e.g. "removing n3 leaves 2 voters, which can lose 0". */
export function describeRemoval(
  status: mokv.v1.StatusResponse,
  server: mokv.v1.IRaftServer,
  verb: RemovalVerb = 'removing',
): string {
  const { id } = server;
  const raft = roleOf(status, server);
  const left = countVoters(status.servers) - (server.voter ? 1 : 0);
  const what =
    raft === 'voter' ? id : `${id}, ${raft === 'leader' ? 'the leader' : 'a non-voter'},`;
  const rest =
    left === 0
      ? 'no voters'
      : `${count(left, 'voter')}, which can lose ${quorumRecord(left).can_lose}`;
  return escapeLine(`${verb} ${what} leaves ${rest}`);
}

/** Warns if `id` may be all that keeps the cluster at an older version. Only a leader knows of other holders. */
export async function warnOfRaise(
  run: Run,
  status: mokv.v1.StatusResponse | undefined,
  id: string,
): Promise<void> {
  if (status === undefined || !canRaiseVersion(status)) return;
  const leader = await withDeadline(run, ({ cluster }, call) => cluster.leaderStatus(call)).catch(
    ignoreMokvError,
  );
  if ((leader ?? status).versionHold?.members?.some((holder) => holder !== id)) return;
  await printWarning(
    run,
    `without ${id}, the cluster may raise its version, and can then never go back to mokv ${oldestReleaseFor(status.clusterVersion)}`,
    'to keep the way back, first restart another member with MOKV_HOLD_VERSION=true',
  );
}
