import type { AckResp, Endpoint, KeyResponse, LTime, Ping, PushPull } from './messages.ts';

/** What the owner of the core has to do now, in the order of each list. */
export interface GossipOutput {
  /** One UDP packet each: a compound when there are several parts. */
  readonly packets: readonly GossipPacket[];
  /** TCP exchanges to begin. Each ends with a call of exchangeAnswered or exchangeFailed with its id. */
  readonly exchanges: readonly Exchange[];
  readonly events: readonly GossipEvent[];
  /** To append to the snapshot file (serf-wire §6.9). */
  readonly records: readonly SnapshotRecord[];
}

export interface GossipPacket {
  readonly to: Endpoint;
  /** Encoded memberlist messages, none empty, within the packet budget together. */
  readonly parts: readonly Uint8Array[];
}

/** One request and one answer on a TCP connection of its own. */
export type Exchange = PushPullExchange | TcpPingExchange;

export interface PushPullExchange {
  readonly type: 'pushPull';
  readonly id: number;
  readonly to: Endpoint;
  readonly request: PushPull;
  readonly timeoutMs: number;
}

export interface TcpPingExchange {
  readonly type: 'tcpPing';
  readonly id: number;
  readonly to: Endpoint;
  readonly request: Ping;
  readonly timeoutMs: number;
}

export type ExchangeAnswer = PushPull | AckResp;

export type GossipEvent =
  | {
      readonly type: 'memberJoin' | 'memberLeave' | 'memberFailed' | 'memberUpdate' | 'memberReap';
      readonly member: Member;
    }
  | {
      readonly type: 'userEvent';
      readonly ltime: LTime;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly coalesce: boolean;
    }
  /** A query for the application; Gossip.respond(queryId, payload) answers it before its deadline. */
  | QueryReceived
  /** A `_serf_` key query for the owner of the keyring, answered through Gossip.respondKeys. */
  | KeyQuery
  | {
      readonly type: 'queryAck';
      readonly id: number;
      readonly from: string;
    }
  | {
      readonly type: 'queryResponse';
      readonly id: number;
      readonly from: string;
      readonly payload: Uint8Array;
    }
  /** A member has answered a key query of this node. */
  | {
      readonly type: 'keyResponse';
      readonly id: number;
      readonly from: string;
      readonly response: KeyResponse;
    }
  /** No more answers come. */
  | {
      readonly type: 'queryFinished';
      readonly id: number;
      readonly acks: number;
      readonly responses: number;
    }
  | { readonly type: 'joined'; readonly endpoint: Endpoint; readonly nodes: number }
  | { readonly type: 'joinFailed'; readonly endpoint: Endpoint; readonly reason: string }
  /** Both leave messages were sent and have had time to spread. The sockets may close. */
  | { readonly type: 'leaveFinished' }
  /** This node has refuted that it is suspect, dead or left, or something else about it. */
  | { readonly type: 'refuted'; readonly incarnation: number; readonly accuser: string }
  | { readonly type: 'memberSuspected'; readonly name: string; readonly from: string }
  /** TCP reaches the member and UDP does not (serf-wire §7.15). */
  | { readonly type: 'udpUnreachable'; readonly name: string }
  /** Another address claims the name of a known node. */
  | {
      readonly type: 'nameConflict';
      readonly name: string;
      readonly known: Endpoint;
      readonly claimed: Endpoint;
    }
  /** The majority gives the name of this node to another one, so that this node must stop. */
  | { readonly type: 'nameLost'; readonly votes: number; readonly answers: number }
  | { readonly type: 'pushPullFailed'; readonly to: Endpoint; readonly reason: string }
  /** The state from a push/pull was not merged, because one member speaks other versions (serf-wire §4). */
  | { readonly type: 'mergeRefused'; readonly reason: string }
  | { readonly type: 'messageRefused'; readonly from: Endpoint; readonly reason: string };

export interface QueryReceived {
  readonly type: 'query';
  readonly queryId: number;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly sourceNode: string;
  /** Milliseconds from now in which an answer counts. */
  readonly timeoutMs: number;
}

export interface KeyQuery {
  readonly type: 'keyQuery';
  readonly queryId: number;
  readonly operation: KeyOperation;
  /** Empty for `list`. */
  readonly key: Uint8Array;
  readonly sourceNode: string;
}

export type KeyOperation = 'install' | 'use' | 'remove' | 'list';

/** A line of the snapshot file. */
export type SnapshotRecord =
  | { readonly type: 'alive'; readonly name: string; readonly endpoint: Endpoint }
  | { readonly type: 'notAlive'; readonly name: string }
  | { readonly type: 'clock'; readonly ltime: LTime }
  | { readonly type: 'eventClock'; readonly ltime: LTime }
  | { readonly type: 'queryClock'; readonly ltime: LTime }
  /** An addition of mokv (serf-wire §7.7). Serf agents pass over the line. */
  | { readonly type: 'incarnation'; readonly incarnation: number }
  | { readonly type: 'leave' };

/** The content of the snapshot file. */
export interface RestoredGossip {
  /** The last incarnation of this node; 0 when unknown. */
  readonly incarnation: number;
  readonly clock: LTime;
  readonly eventClock: LTime;
  readonly queryClock: LTime;
  /** Members that were alive when the file was written, without this node. */
  readonly previous: readonly { readonly name: string; readonly endpoint: Endpoint }[];
}

/** For metrics and the operator. */
export interface GossipStatus {
  readonly incarnation: number;
  /** How healthy this node takes itself to be; 0 is healthy (serf-wire §4.2). */
  readonly healthScore: number;
  readonly members: Readonly<Record<'alive' | 'leaving' | 'left' | 'failed', number>>;
  readonly suspects: number;
  readonly clock: LTime;
  readonly eventClock: LTime;
  readonly queryClock: LTime;
  /** Broadcasts that are still to be sent. */
  readonly queued: {
    readonly memberlist: number;
    readonly intents: number;
    readonly queries: number;
    readonly events: number;
  };
  /** Messages that could not be decoded or were refused, since the start. */
  readonly refused: number;
  /** Broadcasts and events dropped because a queue was full, since the start. */
  readonly dropped: number;
}

/** A member of the pool as Serf shows it (serf-wire §6.4). */
export interface Member {
  readonly name: string;
  /** The raw IP address, exactly as the member has announced it. */
  readonly address: Uint8Array;
  readonly port: number;
  readonly tags: ReadonlyMap<string, string>;
  readonly status: MemberStatus;
  /** The Lamport time of the newest intent about it. */
  readonly statusLTime: LTime;
  readonly incarnation: number;
  /** pmin, pmax, pcur, dmin, dmax, dcur */
  readonly vsn: Uint8Array;
}

/**
 *     join ──> alive ──leave intent──> leaving ──memberlist leave──> left
 *               │ ^                        │                          │
 *               │ └──── join intent ───────┘                          │
 *               └── memberlist leave ──> failed ──leave intent ──> left
 *     any ──memberlist join──> alive
 */
export type MemberStatus = 'alive' | 'leaving' | 'left' | 'failed';

const limits = {
  /** Packets that one call of `take` returns. The protocol itself repeats what is lost. */
  packetsMax: 4096,
  /** Events of the types in `droppable`. There are no more of the others than members. */
  droppableEventsMax: 4096,
} as const;

const droppable: ReadonlySet<GossipEvent['type']> = new Set([
  'userEvent',
  'query',
  'keyQuery',
  'queryAck',
  'queryResponse',
  'keyResponse',
  'nameConflict',
  'messageRefused',
  'mergeRefused',
  'memberSuspected',
]);

/** Collects the output of one or more inputs until the owner takes it. */
export class Outbox {
  #packets: GossipPacket[] = [];
  #exchanges: Exchange[] = [];
  #events: GossipEvent[] = [];
  #droppableEvents = 0;
  #records: SnapshotRecord[] = [];
  #hasLeft = false;
  /** Messages, events and broadcasts that were dropped because of a limit, since the start. */
  dropped = 0;
  /** Messages that were refused, since the start. */
  refused = 0;

  send(packet: GossipPacket): void {
    if (this.#packets.length < limits.packetsMax) this.#packets.push(packet);
    else this.dropped += 1;
  }

  begin(exchange: Exchange): void {
    this.#exchanges.push(exchange);
  }

  report(event: GossipEvent): void {
    if (event.type === 'messageRefused') this.refused += 1;
    if (droppable.has(event.type)) {
      if (this.#droppableEvents >= limits.droppableEventsMax) {
        this.dropped += 1;
        return;
      }
      this.#droppableEvents += 1;
    }
    this.#events.push(event);
  }

  /**
   * Only the incarnation is still stored after a leave, because this node will not rejoin the pool (serf-wire §6.9).
   */
  persist(record: SnapshotRecord): void {
    if (this.#hasLeft && record.type !== 'incarnation') return;
    if (record.type === 'leave') this.#hasLeft = true;
    this.#records.push(record);
  }

  take(): GossipOutput {
    const output: GossipOutput = {
      packets: this.#packets,
      exchanges: this.#exchanges,
      events: this.#events,
      records: this.#records,
    };
    this.#packets = [];
    this.#exchanges = [];
    this.#events = [];
    this.#droppableEvents = 0;
    this.#records = [];
    return output;
  }
}
