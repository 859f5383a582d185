import type { Entry, SnapshotMeta } from './entry.ts';
import type { Configuration, ServerId } from './membership/configuration.ts';
import type {
  AppendEntriesResponse,
  DirectoryRecord,
  InstallSnapshotResponse,
  RaftMessage,
  RequestVote,
  RequestVoteResponse,
} from './messages.ts';
import type { Persistence, WriteSequence } from './persistence.ts';

/**
 * Actions for the driver. All can be performed immediately, because the core holds back each message, entry and read
 * until the writes it depends on are durable (invariants I8 and I9 in simulator.md).
 */
export interface Output {
  readonly messages: readonly RaftMessage[];
  /** The state machine must load this snapshot, which is on disk, before it applies `committed`. */
  readonly restore: SnapshotMeta | undefined;
  /** Entries to apply in order, each exactly once. They are contiguous and durable on this node. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadOutcome[];
  readonly events: readonly RaftEvent[];
}

/** The result of readIndex(id). The state machine may serve the read once it has applied `index`. */
export type ReadOutcome =
  | { readonly id: number; readonly type: 'confirmed'; readonly index: number }
  | { readonly id: number; readonly type: 'failed'; readonly leader: Leader | undefined };

export interface Leader {
  readonly id: ServerId;
  readonly address: string;
}

/** Events for the operator's log. */
export type RaftEvent =
  | {
      readonly type: 'roleChanged';
      readonly role: RoleName;
      readonly term: number;
      readonly cause: string;
      /** The node is a candidate because the leader asked it to take over. */
      readonly isHandover?: boolean;
    }
  | {
      readonly type: 'leaderChanged';
      readonly leader: Leader | undefined;
      readonly term: number;
      /**
       * Set if there is no leader: the time since the last contact with a leader or, if this node was the leader, with
       * a quorum.
       */
      readonly silentMs?: number;
    }
  | {
      readonly type: 'configurationChanged';
      readonly configuration: Configuration;
      readonly index: number;
    }
  | { readonly type: 'peerStateChanged'; readonly peer: ServerId; readonly state: ProgressState }
  /** A peer's log ends before an entry it had acknowledged: its disk lost entries or was replaced by an older copy. */
  | {
      readonly type: 'peerLostEntries';
      readonly peer: ServerId;
      readonly acknowledgedIndex: number;
      readonly lastIndex: number;
    }
  /** This node started with an empty disk and, if it is a voter, can now safely vote (membership/blank.ts). */
  | { readonly type: 'blanknessEnded'; readonly cause: string; readonly isVoter: boolean }
  | { readonly type: 'electionTimeoutChanged'; readonly electionTimeoutMs: number }
  /**
   * A message from another cluster's node was rejected. `clusterId` is undefined if the sender is a leader without a
   * cluster ID.
   */
  | {
      readonly type: 'foreignCluster';
      readonly peer: Leader;
      readonly clusterId: string | undefined;
      readonly ownClusterId: string;
      /**
       * Whether the other cluster's leader treats this node as a member, even though this node runs its own single-node
       * cluster.
       */
      readonly isClaimed: boolean;
    }
  /** A peer's version is too old for the log. The peer accepts no entries until it is upgraded. */
  | {
      readonly type: 'peerOutdated';
      readonly peer: ServerId;
      readonly version: number;
      readonly needed: number;
    }
  /** A member reports that this node was removed from the cluster. */
  | { readonly type: 'removed'; readonly peer: ServerId }
  /** Another data directory has replaced this node's. The node must stop. */
  | { readonly type: 'replaced'; readonly by: DirectoryRecord }
  /** This leader has started to transfer leadership to a better voter (handover.ts). */
  | { readonly type: 'handingOver'; readonly peer: ServerId; readonly cause: string }
  /** An invalid message was rejected without changing any state. */
  | { readonly type: 'messageRefused'; readonly peer: ServerId; readonly reason: string };

export type RoleName = 'follower' | 'candidate' | 'leader';

/** The replication mode for a peer: one request at a time, pipelined requests, or a snapshot transfer. */
export type ProgressState = 'probe' | 'pipeline' | 'snapshot';

export type RaftRejection =
  | { readonly type: 'notLeader'; readonly leader: Leader | undefined }
  /** A leadership transfer is in progress. */
  | { readonly type: 'transferring' }
  /** Too many bytes are waiting to be committed. */
  | { readonly type: 'overloaded' }
  /** Another configuration change is not committed yet, or this term has committed nothing yet. */
  | { readonly type: 'changeInProgress' }
  | { readonly type: 'invalidChange'; readonly reason: string };

/** A configuration change might not commit, because too few of the voters that it results in are ready. */
export interface QuorumMissing {
  readonly type: 'quorumMissing';
  /** Whether the missing voters cannot vote at all, or have yet to store the leader's test entry. */
  readonly cause: 'absent' | 'behind';
  readonly voters: readonly ServerId[];
  readonly missing: readonly ServerId[];
}

export type ChangeRejection = RaftRejection | QuorumMissing;

export type TransferResult =
  RaftRejection | { readonly type: 'transferring'; readonly target: ServerId };

export interface Proposed {
  readonly type: 'proposed';
  readonly term: number;
  /** The index of the first proposed entry. */
  readonly index: number;
}

const limits = {
  /**
   * Maximum messages waiting for a disk write. If the disk hangs, peers keep retrying and responses pile up. By the
   * time the limit is reached, the oldest requests have long since timed out.
   */
  heldMax: 1024,
} as const;

/** A message that may be sent only after the state it reports has been persisted. */
type DurableMessage =
  RequestVote | RequestVoteResponse | AppendEntriesResponse | InstallSnapshotResponse;

/**
 * Holds back votes and acknowledgments of entries or snapshots until the state they assert is durable (invariant I8 in
 * simulator.md). All other messages, events and read outcomes are released immediately, so that a node with a slow disk
 * stays responsive.
 */
export class Outbox {
  readonly #persistence: Persistence;
  #held: { readonly message: DurableMessage; readonly after: WriteSequence }[] = [];
  #messages: RaftMessage[] = [];
  #events: RaftEvent[] = [];
  #reads: ReadOutcome[] = [];

  constructor(persistence: Persistence) {
    this.#persistence = persistence;
  }

  send(message: RaftMessage): void {
    this.#messages.push(message);
  }

  /**
   * Sends the response once the current term and vote are durable, along with the disk write whose sequence number is
   * `after`.
   */
  sendWhenDurable(response: Exclude<DurableMessage, RequestVote>, after: WriteSequence = 0): void {
    this.hold(response, Math.max(after, this.#persistence.hardStateSequence));
  }

  /** Sends the message once the disk write with sequence number `after` is durable. */
  hold(message: DurableMessage, after: WriteSequence): void {
    if (this.#persistence.isDurable(after)) this.send(message);
    else if (this.#held.push({ message, after }) > limits.heldMax) this.#held.shift();
  }

  /** Sends the held messages whose writes are now durable. */
  release(): void {
    const held = this.#held;
    this.#held = [];
    for (const { message, after } of held) this.hold(message, after);
  }

  report(event: RaftEvent): void {
    this.#events.push(event);
  }

  completeRead(outcome: ReadOutcome): void {
    this.#reads.push(outcome);
  }

  /**
   * Called when the node adopts a new term. Held responses from older terms must not be sent, because an entry they
   * acknowledge may be truncated by the time they arrive. Each is replaced by a rejection in the new term, so every
   * request still gets a response. This node's own held requests are dropped.
   */
  withdrawOlderTerms(term: number): void {
    for (const { message } of this.#held.splice(0)) {
      if (message.type !== 'requestVote') this.send(toRejection(message, term));
    }
  }

  take(): { messages: RaftMessage[]; events: RaftEvent[]; reads: ReadOutcome[] } {
    const taken = { messages: this.#messages, events: this.#events, reads: this.#reads };
    this.#messages = [];
    this.#events = [];
    this.#reads = [];
    return taken;
  }
}

/** Returns the rejection that replaces a response from an older term. */
function toRejection(response: Exclude<DurableMessage, RequestVote>, term: number): RaftMessage {
  switch (response.type) {
    case 'appendEntriesResponse':
      return { ...response, term, success: false, noRetryBackoff: false };
    case 'requestVoteResponse':
      return { ...response, term, granted: false };
    case 'installSnapshotResponse':
      return { ...response, term, success: false };
  }
}
