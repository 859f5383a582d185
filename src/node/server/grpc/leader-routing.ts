import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { LocalNode } from '../local-node.ts';
import type { IncomingCall, Interceptor } from './interceptor.ts';
import type { LeaderCalls } from './leader-calls.ts';

/** How long a node may be without a leader before it fails calls that require one. Allows for two election rounds. */
const electionMs = 4000;

/** Whether the client retries when no leader accepts the call. True for mokv clients, which send a cluster ID. */
export function clientRetries(call: IncomingCall): boolean {
  return call.clusterId !== undefined;
}

/** mokv's client finds the leader itself, and requests forwarding only when it cannot reach it. */
export function routesToLeader(call: IncomingCall): boolean {
  return clientRetries(call) && !call.asksToForward;
}

/** Undefined if the call was already forwarded, or the client routes to the leader itself. */
export function leaderCallsFor(
  { leaderCalls }: Interceptor,
  call: IncomingCall,
): LeaderCalls | undefined {
  return routesToLeader(call) ? undefined : leaderCalls;
}

/** @throws NO_LEADER if the caller requires a leader, and this node has had none for longer than an election takes. */
export function checkLeader({ node, startedMs }: Interceptor, call: IncomingCall): void {
  if (!call.requiresLeader || node.leader !== undefined) return;
  const { raft } = node.status();
  const { leaderContactMs = performance.now() - startedMs } = raft;
  if (leaderContactMs >= scaleTimeout(electionMs, raft)) throw notLeaderError(undefined);
}

/** Replaces the leader's peer address in a NOT_LEADER error with its client address. */
export function withClientAddress(
  error: unknown,
  node: Pick<LocalNode, 'clientAddressOf'>,
): unknown {
  if (!(error instanceof MokvError) || error.code !== 'NOT_LEADER') return error;
  const { leader_id: id, leader_addr: address } = error.metadata;
  if (id === undefined || address === undefined) return error;
  const reachable = node.clientAddressOf({ id, address });
  if (reachable === address) return error;
  return new MokvError(error.code, error.message, {
    hint: `send the request to ${reachable}`,
    metadata: { ...error.metadata, leader_addr: reachable },
    cause: error,
  });
}
