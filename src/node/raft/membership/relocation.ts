import type { RaftState } from '../state.ts';
import { type Configuration, isOnlyVoter, serverOf } from './configuration.ts';

const limits = {
  /**
   * In election timeouts: nobody must have answered at the old address for this long, and no leader
   * must have been heard.
   */
  unansweredTimeouts: 2,
  /**
   * In election timeouts: the same limit when there is a leader that cannot commit the new address,
   * because it lacks the vote of this node.
   */
  uncommittedTimeouts: 5,
} as const;

/**
 * Returns the address at which the configuration has this node, if that is not one of its own.
 * Undefined otherwise.
 *
 * A copied data directory has the name, the certificate and the votes of the original node. The
 * configuration decides between the two: the node at another address is displaced. It does not vote
 * or campaign, and acknowledges only what is committed without it. A new address counts once it is
 * committed, because the other nodes may use the old one until then.
 *
 * A leader commits the new address of a node that has moved. Without a leader, the node takes its
 * old address for its own once nobody has answered there for a while (`onAddressProbed`).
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
 * Returns an address where another node of this name may run: this node's configuration, or that of
 * a candidate, has this node there.
 */
export function addressToProbe(state: RaftState): string | undefined {
  const { ownAddresses, addressInRequest } = state;
  const isElsewhere = addressInRequest !== undefined && !ownAddresses.has(addressInRequest);
  return displacedFrom(state) ?? (isElsewhere ? addressInRequest : undefined);
}

/**
 * Who answered at the address from `addressToProbe`: `underWay` before the result is known,
 * `itself` if the address leads to this process, `nobody` if no node of this name is there.
 */
export type ProbeResult = 'underWay' | 'itself' | 'nobody';

export function onAddressProbed(state: RaftState, address: string, answer: ProbeResult): void {
  const { now, settings, leaderContactAt = Number.NEGATIVE_INFINITY } = state;
  // The log of a node that has moved often may name several old addresses, one after the other.
  state.probingSince ??= now;
  if (answer === 'underWay') return;
  const since = state.probingSince;
  const { electionTimeoutMs } = settings;
  const isForgotten =
    now - Math.max(since, leaderContactAt) >= limits.unansweredTimeouts * electionTimeoutMs ||
    now - since >= limits.uncommittedTimeouts * electionTimeoutMs;
  // The only voter has no leader that could commit its new address.
  if (answer === 'itself' || isOnlyVoter(state.membership.configuration, state.id) || isForgotten)
    state.ownAddresses.add(address);
}
