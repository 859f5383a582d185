import type { RaftState } from '../state.ts';
import { type Configuration, isOnlyVoter, serverOf } from './configuration.ts';

const limits = {
  /**
   * How long a node whose address has changed waits before voting again, in election timeouts. During that time, it
   * must have had no contact with a leader and no response from a node with the same name at its old address.
   */
  unansweredTimeouts: 2,
  /**
   * A node whose address has changed resumes voting after this many election timeouts with no response from its old
   * address, even if there is a leader. The leader may need this node's vote to commit the new address.
   */
  uncommittedTimeouts: 5,
} as const;

/**
 * Returns this node's address in the configuration if that is not one of its own addresses, and undefined otherwise.
 *
 * A copied data directory has the original node's name, certificate and votes. The configuration breaks the tie: the
 * node running at a different address is considered relocated. It does not vote or campaign, and acknowledges only
 * entries that were committed without it. A new address counts only once it is committed, because other nodes may use
 * the old address until then.
 *
 * The leader commits the new address of a node that has moved. Without a leader, the node treats its old address as its
 * own once probes to it have gone unanswered for a while (`onAddressProbed`).
 */
export function relocatedFrom({
  id,
  membership,
  commitIndex,
  ownAddresses,
}: RaftState): string | undefined {
  const { latest, previous } = membership;
  const otherAddressIn = (configuration: Configuration): string | undefined => {
    const address = serverOf(configuration, id)?.address;
    return address === undefined || ownAddresses.has(address) ? undefined : address;
  };
  const isCommitted = latest.configurationIndex <= commitIndex;
  return (
    otherAddressIn(latest.configuration) ?? (isCommitted ? undefined : otherAddressIn(previous))
  );
}

/**
 * Returns the address to probe for a duplicate of this node, if any. A duplicate may exist if the Raft configuration or
 * a candidate's vote request lists this node at an address other than its own.
 */
export function addressToProbe(state: RaftState): string | undefined {
  const { ownAddresses, addressInRequest } = state;
  const isElsewhere = addressInRequest !== undefined && !ownAddresses.has(addressInRequest);
  return relocatedFrom(state) ?? (isElsewhere ? addressInRequest : undefined);
}

/**
 * The result of probing `addressToProbe`: `pending` while in flight, `itself` if the address reaches this process, and
 * `nobody` if no node with this name responds.
 */
export type ProbeResult = 'pending' | 'itself' | 'nobody';

/** Changes the address of a running node. Former addresses stay its own while a configuration lists them. */
export function changeAddress(state: RaftState, address: string): void {
  const { id, membership, ownAddresses } = state;
  const listed = [membership.latest.configuration, membership.previous].map(
    (configuration) => serverOf(configuration, id)?.address,
  );
  for (const own of ownAddresses) if (!listed.includes(own)) ownAddresses.delete(own);
  ownAddresses.add(address);
  state.address = address;
}

export function onAddressProbed(state: RaftState, address: string, result: ProbeResult): void {
  const { now, settings, leaderContactAt = Number.NEGATIVE_INFINITY } = state;
  // Do not restart the timer when the probed address changes. A node that has moved repeatedly may have several old
  // addresses in its log, which are probed one after another.
  state.probingSince ??= now;
  if (result === 'pending') return;
  const since = state.probingSince;
  const { electionTimeoutMs } = settings;
  const hasTimedOut =
    now - Math.max(since, leaderContactAt) >= limits.unansweredTimeouts * electionTimeoutMs ||
    now - since >= limits.uncommittedTimeouts * electionTimeoutMs;
  // A sole voter does not wait, since no other node could become leader and commit its new address.
  if (result === 'itself' || isOnlyVoter(state.membership.configuration, state.id) || hasTimedOut)
    state.ownAddresses.add(address);
}
