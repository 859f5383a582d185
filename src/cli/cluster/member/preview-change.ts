import type { mokv } from '../../../api/gen/messages.js';
import { roleOf } from '../../../client/health/members.ts';
import { countVoters, quorumRecord, quorumText } from '../../../client/health/quorum.ts';
import { stateAtLeader } from '../../../client/health/states.ts';
import { quorumOf } from '../../../shared/cluster/member-state.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/text/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withClient } from '../../arguments/connection-options.ts';
import type { LocalRun, Run } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { memberNamed } from '../call-nodes.ts';

/** Prints the cluster as it would be with this server; changes nothing. */
export async function previewWith(
  run: Run,
  record: { readonly id: string; readonly addr?: string; readonly voter: boolean },
): Promise<void> {
  const status = await withClient(run, ({ cluster }, call) => cluster.leaderStatus(call));
  const { id, addr, voter } = record;
  const { servers } = status;
  // Only a server that comes with its address may be new.
  const known =
    addr === undefined ? memberNamed(id, servers) : servers.find((one) => one.id === id);
  const voters = countVoters(servers) + (voter && !known?.voter ? 1 : 0);
  const even = voters % 2 === 0 ? `; ${voters - 1} could lose as many` : '';
  await printResult(run, {
    lines: [`with ${id} as ${voter ? 'voter' : 'non-voter'}: ${quorumText(voters)}${even}`],
    record: { ...record, quorum: quorumRecord(voters) },
  });
}

/** Previews the cluster without this server or without its vote. The leader reports how many others are healthy. */
export function previewWithout(run: Run, id: string, verb: Leaving): Promise<ChangePreview> {
  return withClient(run, async ({ cluster }, call) => {
    const status = await cluster.leaderStatus(call);
    const server = memberNamed(id, status.servers);
    const { healthy } = await cluster.okToStop([id], call);
    const others = status.servers.flatMap((one) =>
      one.id && one.voter && one !== server
        ? { id: one.id, state: stateAtLeader(status, one.id) }
        : [],
    );
    const quorum = quorumRecord(others.length);
    const text = removalText(status, server, verb);
    if (quorum.voters === 0) return { text, ok: false, quorum, healthy };
    const ok = quorumOf(others).failureTolerance >= 0;
    const wait = ok && healthy < quorum.needed ? ': writes wait until another has caught up' : '';
    const arithmetic = `${healthy} of them up and caught up, ${quorum.needed} needed${wait}`;
    return { text: `${text}; ${arithmetic}`, ok, quorum, healthy };
  });
}

/** Throws UNHEALTHY when the leader would refuse the change, because the remaining voters in contact are no quorum. */
export async function printPreview(
  run: LocalRun,
  preview: ChangePreview,
  record: object,
): Promise<void> {
  const { text, ok, quorum, healthy } = preview;
  await printResult(run, { text, record: { ...record, ok, quorum, healthy } });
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
  const { id } = server;
  const raft = roleOf(status, server);
  const left = countVoters(status.servers) - (server.voter ? 1 : 0);
  const what =
    raft === 'voter' ? id : `${id}, ${raft === 'leader' ? 'the leader' : 'a non-voter'},`;
  const rest =
    left === 0
      ? 'no voter, which is no cluster'
      : `${count(left, 'voter')}, which can lose ${quorumRecord(left).can_lose}`;
  return escapeLine(`${verb} ${what} leaves ${rest}`);
}
