import type { Entry, SnapshotMeta } from './entry.ts';
import type { Configuration, ServerId } from './membership/configuration.ts';
import type {
  AppendEntriesResponse,
  InstallSnapshotResponse,
  RaftMessage,
  RequestVote,
  RequestVoteResponse,
} from './messages.ts';
import type { Persistence, WriteSequence } from './persistence.ts';

/**
 * What the core wants done. All of it may be done at once: the core holds back each message, entry
 * and read until the writes that it depends on are durable (I8, I9).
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

/**
 * The result of readIndex(id). The state machine may answer the read once it has applied `index`.
 */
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
      /** Without a leader: since the node last heard one or, if it led itself, a quorum. */
      readonly silentMs?: number;
    }
  | {
      readonly type: 'configurationChanged';
      readonly configuration: Configuration;
      readonly index: number;
    }
  | { readonly type: 'peerStateChanged'; readonly peer: ServerId; readonly state: ProgressState }
  /**
   * The log of a peer ends before an entry that it had acknowledged: its disk lost entries, or is
   * an older copy.
   */
  | {
      readonly type: 'peerLostEntries';
      readonly peer: ServerId;
      readonly acknowledgedIndex: number;
      readonly lastIndex: number;
    }
  /** The votes and acknowledgements of this node count from now on (membership/blank.ts). */
  | { readonly type: 'blanknessEnded'; readonly cause: string }
  | { readonly type: 'electionTimeoutChanged'; readonly electionTimeoutMs: number }
  /**
   * A node of another cluster sent a message. The two exchange nothing. `clusterId` is undefined
   * for a leader that knows none.
   */
  | {
      readonly type: 'foreignCluster';
      readonly peer: Leader;
      readonly clusterId: string | undefined;
      readonly ownClusterId: string;
      /**
       * The other cluster has a leader and has this node as a member, while this node is alone in
       * its own cluster.
       */
      readonly isClaimed: boolean;
    }
  /**
   * The program of a peer is too old for the log. The peer accepts nothing until it runs a newer
   * one.
   */
  | {
      readonly type: 'peerOutdated';
      readonly peer: ServerId;
      readonly version: number;
      readonly needed: number;
    }
  /** A member reports that this node was removed from the cluster. */
  | { readonly type: 'removed'; readonly peer: ServerId }
  /** A message was invalid. It was refused and changed nothing. */
  | { readonly type: 'messageRefused'; readonly peer: ServerId; readonly reason: string };

export type RoleName = 'follower' | 'candidate' | 'leader';

/** How the leader sends to a peer: one request at a time, a bounded window, or a snapshot. */
export type ProgressState = 'probe' | 'pipeline' | 'snapshot';

export type Refusal =
  | { readonly type: 'notLeader'; readonly leader: Leader | undefined }
  /** Leadership is being handed over. */
  | { readonly type: 'transferring' }
  /** Too many bytes wait to be committed. */
  | { readonly type: 'overloaded' }
  /** Another configuration change is not committed yet, or this term has committed nothing yet. */
  | { readonly type: 'changeInProgress' }
  | { readonly type: 'invalidChange'; readonly reason: string };

export interface Proposed {
  readonly type: 'proposed';
  readonly term: number;
  /** The index of the first of the proposed entries; the others follow. */
  readonly index: number;
}

const limits = {
  /** While the disk hangs, peers repeat their requests. The oldest of them were given up long ago. */
  heldMax: 1024,
} as const;

/** A message that says what the disk of its sender holds. */
type Pledge = RequestVote | RequestVoteResponse | AppendEntriesResponse | InstallSnapshotResponse;

/**
 * Holds each promise back until it is on disk (I8): a vote, and the acknowledgement of entries or of
 * a snapshot. Other messages promise nothing and leave at once, so that a node with a slow disk is
 * still heard. So do events and read outcomes.
 */
export class Outbox {
  readonly #persistence: Persistence;
  #held: { readonly message: Pledge; readonly after: WriteSequence }[] = [];
  #messages: RaftMessage[] = [];
  #events: RaftEvent[] = [];
  #reads: ReadOutcome[] = [];

  constructor(persistence: Persistence) {
    this.#persistence = persistence;
  }

  send(message: RaftMessage): void {
    this.#messages.push(message);
  }

  /** Sends the response once the present term and vote, and the write `after`, are durable. */
  promise(response: Exclude<Pledge, RequestVote>, after: WriteSequence = 0): void {
    this.hold(response, Math.max(after, this.#persistence.hardStateSequence));
  }

  /** Sends the message once the write `after` is durable. */
  hold(message: Pledge, after: WriteSequence): void {
    if (this.#persistence.isDurable(after)) this.send(message);
    else if (this.#held.push({ message, after }) > limits.heldMax) this.#held.shift();
  }

  /** Lets the messages leave that waited for the last write. */
  release(): void {
    const held = this.#held;
    this.#held = [];
    for (const { message, after } of held) this.hold(message, after);
  }

  report(event: RaftEvent): void {
    this.#events.push(event);
  }

  answerRead(outcome: ReadOutcome): void {
    this.#reads.push(outcome);
  }

  /**
   * Called when the node adopts a new term. Promises of an older term that have not left yet must
   * not leave: an entry that they acknowledge may be gone when they arrive. Each request of a peer
   * still gets a response, which is a rejection in the new term. The node's own requests are
   * dropped.
   */
  withdrawOlderTerms(term: number): void {
    for (const { message } of this.#held.splice(0)) {
      if (message.type !== 'requestVote') this.send(withdrawn(message, term));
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

/** Returns the rejection that replaces a response of an older term. */
function withdrawn(response: Exclude<Pledge, RequestVote>, term: number): RaftMessage {
  switch (response.type) {
    case 'appendEntriesResponse':
      return { ...response, term, success: false, noRetryBackoff: false };
    case 'requestVoteResponse':
      return { ...response, term, granted: false };
    case 'installSnapshotResponse':
      return { ...response, term, success: false };
  }
}
