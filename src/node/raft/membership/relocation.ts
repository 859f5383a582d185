import type { RaftState } from '../state.ts';
import { type Configuration, isOnlyVoter, serverOf } from './configuration.ts';

const limits = {
  /**
   * A relocated node takes over its old address after this many election timeouts with no response there and no leader
   * contact.
   */
  unansweredTimeouts: 2,
  /**
   * Like `unansweredTimeouts`, but for when a leader exists and cannot commit the new address without this node's vote.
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
export function displacedFrom({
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
 * Returns an address where another node with this name may be running, because the local configuration or a candidate's
 * lists this node there.
 */
export function addressToProbe(state: RaftState): string | undefined {
  const { ownAddresses, addressInRequest } = state;
  const isElsewhere = addressInRequest !== undefined && !ownAddresses.has(addressInRequest);
  return displacedFrom(state) ?? (isElsewhere ? addressInRequest : undefined);
}

/**
 * The result of probing `addressToProbe`: `underWay` while the probe is pending, `itself` if the address reaches this
 * process, and `nobody` if no node with this name is there.
 */
export type ProbeResult = 'underWay' | 'itself' | 'nobody';

export function onAddressProbed(state: RaftState, address: string, answer: ProbeResult): void {
  const { now, settings, leaderContactAt = Number.NEGATIVE_INFINITY } = state;
  // Keep one start time across addresses: the log of a node that has moved repeatedly may list several old ones in
  // turn.
  state.probingSince ??= now;
  if (answer === 'underWay') return;
  const since = state.probingSince;
  const { electionTimeoutMs } = settings;
  const isForgotten =
    now - Math.max(since, leaderContactAt) >= limits.unansweredTimeouts * electionTimeoutMs ||
    now - since >= limits.uncommittedTimeouts * electionTimeoutMs;
  // A sole voter does not wait, since no other node could become leader and commit its new address.
  if (answer === 'itself' || isOnlyVoter(state.membership.configuration, state.id) || isForgotten)
    state.ownAddresses.add(address);
}
