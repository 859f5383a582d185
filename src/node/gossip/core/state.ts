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
 * All that one node knows about its pool. The files in memberlist/ and serf/ hold the rules of the protocol, each one
 * part of them, as functions of this state. gossip.ts calls them.
 */
export interface GossipState {
  readonly name: string;
  readonly settings: GossipSettings;
  readonly random: Random;
  readonly outbox: Outbox;
  /** The time of the newest input. */
  now: number;
  readonly timers: Timers;
  lifeCycle: LifeCycle;

  /** The nodes of memberlist. Incarnation, tags and address of this node are in `nodes.self`. */
  readonly nodes: NodeTable;
  readonly delegate: Delegate;
  readonly awareness: Awareness;
  refutationRepeatedAt: number;
  readonly probing: Probing;
  readonly queues: Readonly<Record<QueueName, BroadcastQueue>>;
  /** What happens on TCP, by the id of the exchange. */
  readonly exchanges: Map<number, PendingExchange>;
  nextExchangeId: number;

  /** The members of Serf, also those that memberlist has forgotten. */
  readonly members: Map<string, MemberState>;
  readonly joining: Joining;
  /** The newest intent about each node that is not a member yet. */
  readonly recentIntents: Map<string, RecentIntent>;
  readonly clocks: Readonly<Record<ClockName, LamportClock>>;
  readonly eventBuffer: EventBuffer<StoredEvent>;
  readonly queryBuffer: EventBuffer<number>;
  /** Queries of other members that the owner of this node has not answered. */
  readonly openQueries: Map<number, OpenQuery>;
  nextOpenQueryId: number;
  /** Queries of this node, by their id on the wire. */
  readonly ownQueries: Map<number, OwnQuery>;
  /** Another address claims the name of this node (serf/name-conflict.ts). */
  nameConflict: NameConflict | undefined;
  readonly coordinates: CoordinateClient;
}

/** The calls of memberlist into Serf, which is built on it. Go's memberlist has its delegates for the same purpose. */
export interface Delegate {
  memberJoined(state: GossipState, node: NodeState): void;
  memberUpdated(state: GossipState, node: NodeState): void;
  memberGone(state: GossipState, node: NodeState): void;
  nameClaimed(state: GossipState, node: NodeState, claimed: Endpoint): void;
  contestName(state: GossipState, other: Endpoint): void;
  localUserState(state: GossipState): UserState;
  mergeUserState(state: GossipState, remote: UserState, how: { readonly hasJoined: boolean }): void;
  ackPayload(state: GossipState): Uint8Array;
  pingCompleted(state: GossipState, name: string, payload: Uint8Array, rttMs: number): void;
}

/** When each periodic rule runs next. */
export interface Timers {
  probeAt: number;
  gossipAt: number;
  pushPullAt: number;
  reapAt: number;
  reconnectAt: number;
  seedsAt: number;
}

/** A node leaves with two messages, each of which is sent often enough before the next step (serf-wire §5). */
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

/** The probe of one node (serf-wire §4.3). */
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

/** Broadcasts are queued by their kind (serf-wire §4.4). */
export type QueueName = 'memberlist' | 'intents' | 'queries' | 'events';

export type PendingExchange =
  | { readonly type: 'pushPull'; readonly to: Endpoint; readonly purpose: PushPullPurpose }
  | { readonly type: 'tcpPing'; readonly seqNo: number };

/**
 * `join` is for addresses that the owner has named, `rejoin` for members that a node which is alone knows of, and
 * `reconnect` for failed members.
 */
export type PushPullPurpose = 'join' | 'rejoin' | 'reconnect' | 'periodic';

export interface MemberState {
  readonly name: string;
  endpoint: Endpoint;
  tags: ReadonlyMap<string, string>;
  vsn: Uint8Array;
  status: MemberStatus;
  /** The Lamport time of the newest intent about it. */
  statusLTime: LTime;
  /** When it failed or left. */
  goneAt: number;
  /** When a member that is still leaving is to be forgotten (force-leave with prune). */
  pruneAt: number | undefined;
}

export interface Joining {
  /** Addresses that the owner has named. */
  seeds: readonly Endpoint[];
  /** The time until the next try of a seed that is no member. */
  seedRetryMs: number;
  /** The members of the snapshot file. */
  previousMembers: readonly Endpoint[];
  /** Those of them that are still to be tried, the next one last. */
  rejoin: Endpoint[];
  /** When the join intent is to be repeated if the clock has moved (serf-wire §7.10). */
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
  readonly answeredBy: Set<string>;
  /** Answers with the address of this node, in a vote about its name. */
  votes: number;
}

export interface NameConflict {
  /** The other address. */
  readonly endpoint: Endpoint;
  /** This node has lost the vote and has pinged the other address with this number. */
  ping: { readonly seqNo: number; readonly votes: number; readonly answers: number } | undefined;
  /** When this node claims its name again. Once the name is lost that is never. */
  claimAgainAt: number;
}
