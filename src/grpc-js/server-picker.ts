import { experimental, status } from '@grpc/grpc-js';
import { pickInformation } from './seed-resolver.ts';

type Subchannel = experimental.SubchannelInterface;

export interface PickedServers {
  /** The leader, or a server that forwards to it. Undefined while there is neither. */
  readonly leader: Subchannel | undefined;
  readonly followers: readonly Subchannel[];
  /** The fallback picker for when no server can handle a call. */
  readonly fallback: experimental.Picker;
  /** Called when a call fails with UNAVAILABLE. */
  onUnavailable(atLeader: boolean): void;
}

/**
 * Sends writes to the leader and round-robins reads across followers. Reads go to the leader if there are no followers.
 */
export class ServerPicker implements experimental.Picker {
  readonly #servers: PickedServers;
  #next: number;

  /** `first` is the index of the follower that gets the first read. */
  constructor(servers: PickedServers, first: number) {
    this.#servers = servers;
    this.#next = first;
  }

  pick(call: experimental.PickArgs): experimental.PickResult {
    const { leader, fallback, onUnavailable } = this.#servers;
    const isRead = call.extraPickInfo.kind === pickInformation.read.kind;
    const subchannel = (isRead ? this.#nextFollower() : undefined) ?? leader;
    if (subchannel === undefined) return fallback.pick(call);
    return {
      pickResultType: experimental.PickResultType.COMPLETE,
      subchannel,
      status: null,
      onCallStarted: null,
      onCallEnded: (code) => {
        if (code === status.UNAVAILABLE) onUnavailable(subchannel === leader);
      },
    };
  }

  #nextFollower(): Subchannel | undefined {
    const { followers } = this.#servers;
    const follower = followers[this.#next % followers.length];
    this.#next += 1;
    return follower;
  }
}
