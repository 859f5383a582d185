import type { Random } from '../../../shared/random.ts';
import type { Awareness } from './memberlist/awareness.ts';
import type { BroadcastQueue } from './memberlist/broadcast-queue.ts';
import type { NodeState, NodeTable } from './memberlist/node-table.ts';
import type { Endpoint, LTime, Ping, Query, UserState } from './messages.ts';
import type { MemberStatus, Outbox } from './output.ts';
import type { CoordinateClient } from './serf/coordinates.ts';
import type { EventBuffer } from './serf/event-buffer.ts';
import type { LamportClock } from './serf/lamport-clock.ts';
import type { GossipSettings } from './settings.ts';

/**
 * One node's complete view of its pool. Each file in memberlist/ and serf/ implements part of the protocol as functions
 * over this state, called from gossip.ts.
 */
export interface GossipState {
  readonly name: string;
  readonly settings: GossipSettings;
  readonly random: Random;
  readonly outbox: Outbox;
  /** The current time in monotonic milliseconds, as of the latest tick or other input. */
  now: number;
  readonly timers: Timers;
  lifeCycle: LifeCycle;

  /** The memberlist node table. This node's incarnation, tags and address are in `nodes.self`. */
  readonly nodes: NodeTable;
  readonly delegate: Delegate;
  readonly awareness: Awareness;
  refutationRepeatedAt: number;
  readonly probing: Probing;
  readonly queues: Readonly<Record<QueueName, BroadcastQueue>>;
  /** Pending TCP exchanges, by ID. */
  readonly exchanges: Map<number, PendingExchange>;
  nextExchangeId: number;

  /** Serf members, including those that memberlist has already dropped. */
  readonly members: Map<string, MemberState>;
  readonly joining: Joining;
  /** The newest intent about each node that is not a member yet. */
  readonly recentIntents: Map<string, RecentIntent>;
  readonly clocks: Readonly<Record<ClockName, LamportClock>>;
  readonly eventBuffer: EventBuffer<StoredEvent>;
  readonly queryBuffer: EventBuffer<number>;
  /** Incoming queries that the application has not responded to yet. */
  readonly openQueries: Map<number, OpenQuery>;
  nextOpenQueryId: number;
  /** Queries sent by this node, by wire ID. */
  readonly ownQueries: Map<number, OwnQuery>;
  /** Set while another address claims this node's name (serf/name-conflict.ts). */
  nameConflict: NameConflict | undefined;
  /** The endpoints that this process has moved from, each with its last incarnation there (serf/move.ts). */
  formerEndpoints: readonly Pick<NodeState, 'endpoint' | 'incarnation'>[];
  readonly coordinates: CoordinateClient;
}

/** Callbacks from memberlist into the Serf layer above it, equivalent to the delegates in Go's memberlist. */
export interface Delegate {
  memberJoined(state: GossipState, node: NodeState): void;
  memberUpdated(state: GossipState, node: NodeState): void;
  memberGone(state: GossipState, node: NodeState): void;
  tombstoneOf(state: GossipState, name: string): NodeState | undefined;
  nameClaimed(state: GossipState, node: NodeState, claimed: Endpoint): void;
  contestName(state: GossipState, other: Endpoint): void;
  localUserState(state: GossipState): UserState;
  mergeUserState(state: GossipState, remote: UserState, how: { readonly hasJoined: boolean }): void;
  ackPayload(state: GossipState): Uint8Array;
  pingCompleted(state: GossipState, name: string, payload: Uint8Array, rttMs: number): void;
}

/** When each periodic task runs next. */
export interface Timers {
  probeAt: number;
  gossipAt: number;
  pushPullAt: number;
  reapAt: number;
  reconnectAt: number;
  seedsAt: number;
}

/** Leaving takes two broadcasts, each of which completes before the next step starts (serf-wire §5). */
export type LifeCycle =
  | { readonly type: 'running' }
  | { readonly type: 'announcingLeave'; readonly broadcast: number; readonly until: number }
  | { readonly type: 'leavingMemberlist'; readonly broadcast: number; readonly until: number }
  | { readonly type: 'propagating'; readonly until: number }
  | { readonly type: 'left' };

export interface Probing {
  current: Probe | undefined;
  nextSeqNo: number;
  /** Pings on behalf of other nodes, by their sequence number. */
  readonly pingsForOthers: Map<number, PingForOther>;
}

/** An in-progress failure detection probe (serf-wire §4.3). */
export interface Probe {
  readonly ping: Ping;
  readonly sentAt: number;
  endsAt: number;
  stage:
    | { readonly type: 'direct'; endsAt: number }
    | {
        readonly type: 'indirect';
        readonly nacksExpected: number;
        nacks: number;
        hasTcpAck: boolean;
      };
}

export interface PingForOther {
  readonly requester: Endpoint;
  readonly requestSeqNo: number;
  readonly wantsNack: boolean;
  readonly until: number;
}

/** Each kind of broadcast has its own queue (serf-wire §4.4). */
export type QueueName = 'memberlist' | 'intents' | 'queries' | 'events';

export type PendingExchange =
  | { readonly type: 'pushPull'; readonly to: Endpoint; readonly purpose: PushPullPurpose }
  | { readonly type: 'tcpPing'; readonly seqNo: number };

/**
 * Why a push/pull was started. `join` contacts a seed address, `rejoin` contacts a previously known member while this
 * node has no peers, and `reconnect` contacts a failed member.
 */
export type PushPullPurpose = 'join' | 'rejoin' | 'reconnect' | 'periodic';

export interface MemberState {
  readonly name: string;
  endpoint: Endpoint;
  tags: ReadonlyMap<string, string>;
  vsn: Uint8Array;
  status: MemberStatus;
  /** The Lamport time of the latest join or leave intent for this member. */
  statusLTime: LTime;
  /** When the member failed or left. */
  goneAt: number;
  /** The node as it died or left. memberlist forgets it after half a minute, but Serf keeps a member for a day. */
  tombstone: NodeState | undefined;
  /** When to remove a member that is still leaving (force-leave with prune). */
  pruneAt: number | undefined;
}

export interface Joining {
  /** The addresses passed to `Gossip.join`. */
  seeds: readonly Endpoint[];
  /** Current backoff for retrying a seed that is not a member. */
  seedRetryMs: number;
  /** Members listed in the snapshot file. */
  previousMembers: readonly Endpoint[];
  /** A stack of the `previousMembers` not yet tried. */
  rejoin: Endpoint[];
  /** When to rebroadcast the join intent, provided that the Lamport clock has advanced since (serf-wire §7.10). */
  repeatIntentAt: number | undefined;
}

export interface RecentIntent {
  readonly type: 'join' | 'leave';
  readonly ltime: LTime;
  readonly receivedAt: number;
}

export type ClockName = 'member' | 'event' | 'query';

export interface StoredEvent {
  readonly name: string;
  readonly payload: Uint8Array;
}

export interface OpenQuery {
  readonly query: Query;
  readonly until: number;
}

export interface OwnQuery {
  readonly ltime: LTime;
  readonly purpose: 'application' | 'keys' | 'nameConflict';
  readonly until: number;
  readonly ackedBy: Set<string>;
  readonly respondedBy: Set<string>;
  /** For a query that resolves a name conflict, the number of members that voted for this node to keep its name. */
  votes: number;
}

export interface NameConflict {
  /** The other address that claims this node's name. */
  readonly endpoint: Endpoint;
  /**
   * Set when the members vote to give this node's name to the other address. This node then pings that address, and
   * gives up the name only if it receives an ack.
   */
  ping: { readonly seqNo: number; readonly votes: number; readonly answers: number } | undefined;
  /** When this node next re-announces itself under the contested name. Infinity once it has lost the conflict. */
  claimAgainAt: number;
}
