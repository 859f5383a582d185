import type { AckResp, Endpoint, KeyResponse, LTime, Ping, PushPull } from './messages.ts';

/** The I/O that the gossip core needs its caller to perform. Each list must be processed in order. */
export interface GossipOutput {
  /** UDP packets to send. A packet with several parts is sent as a compound message. */
  readonly packets: readonly GossipPacket[];
  /** TCP exchanges to start. Report each result by ID through `exchangeCompleted` or `exchangeFailed`. */
  readonly exchanges: readonly Exchange[];
  readonly events: readonly GossipEvent[];
  /** Records to append to the snapshot file (serf-wire §6.9). */
  readonly records: readonly SnapshotRecord[];
}

export interface GossipPacket {
  readonly to: Endpoint;
  /** Non-empty encoded memberlist messages that together fit the packet budget. */
  readonly parts: readonly Uint8Array[];
}

/** One request and response on a dedicated TCP connection. */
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

export type ExchangeResponse = PushPull | AckResp;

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
  /** An application query. Call Gossip.respond(queryId, payload) before its deadline. */
  | QueryReceived
  /** A request to list or change the gossip encryption keys. Respond with Gossip.respondKeys. */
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
  /** A member's response to a key query sent by this node. */
  | {
      readonly type: 'keyResponse';
      readonly id: number;
      readonly from: string;
      readonly response: KeyResponse;
    }
  /** The query is closed; no more responses will be reported. */
  | {
      readonly type: 'queryFinished';
      readonly id: number;
      readonly acks: number;
      readonly responses: number;
    }
  | { readonly type: 'joined'; readonly endpoint: Endpoint; readonly nodes: number }
  | { readonly type: 'joinFailed'; readonly endpoint: Endpoint; readonly reason: string }
  /** The Serf and memberlist leave messages were sent and have had time to propagate. The sockets can now be closed. */
  | { readonly type: 'leaveFinished' }
  /** This node refuted a claim that it is suspect, dead or left, or other incorrect state about itself. */
  | { readonly type: 'refuted'; readonly incarnation: number; readonly accuser: string }
  | { readonly type: 'memberSuspected'; readonly name: string; readonly from: string }
  /** The member is reachable over TCP but not UDP. */
  | { readonly type: 'udpUnreachable'; readonly name: string }
  /** Another address claims the name of a known node. */
  | {
      readonly type: 'nameConflict';
      readonly name: string;
      readonly known: Endpoint;
      readonly claimed: Endpoint;
    }
  /** The majority awarded this node's name to another node, so this node must shut down. */
  | { readonly type: 'nameLost'; readonly votes: number; readonly answers: number }
  | { readonly type: 'pushPullFailed'; readonly to: Endpoint; readonly reason: string }
  /** A push/pull was not merged because a member uses incompatible protocol versions (serf-wire §4). */
  | { readonly type: 'mergeRefused'; readonly reason: string }
  | { readonly type: 'messageRefused'; readonly from: Endpoint; readonly reason: string };

export interface QueryReceived {
  readonly type: 'query';
  readonly queryId: number;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly sourceNode: string;
  /** Time remaining to respond, in milliseconds. */
  readonly timeoutMs: number;
}

export interface KeyQuery {
  readonly type: 'keyQuery';
  readonly queryId: number;
  readonly operation: KeyOperation;
  /** The gossip encryption key to install, use or remove. Empty for `list`. */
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
  /**
   * Records this node's incarnation number. This record type is a mokv extension that Serf agents ignore (serf-wire
   * §7.7).
   */
  | { readonly type: 'incarnation'; readonly incarnation: number }
  | { readonly type: 'leave' };

/** The content of the snapshot file. */
export interface RestoredGossip {
  /** The last incarnation of this node; 0 when unknown. */
  readonly incarnation: number;
  readonly clock: LTime;
  readonly eventClock: LTime;
  readonly queryClock: LTime;
  /** Members that were alive when the file was written, excluding this node. */
  readonly previous: readonly { readonly name: string; readonly endpoint: Endpoint }[];
}

/** Gossip statistics for metrics and operators. */
export interface GossipStatus {
  readonly incarnation: number;
  /** The local health score, where 0 is healthy (serf-wire §4.2). */
  readonly healthScore: number;
  readonly members: Readonly<Record<'alive' | 'leaving' | 'left' | 'failed', number>>;
  readonly suspects: number;
  readonly clock: LTime;
  readonly eventClock: LTime;
  readonly queryClock: LTime;
  /** Pending broadcasts per queue. */
  readonly queued: {
    readonly memberlist: number;
    readonly intents: number;
    readonly queries: number;
    readonly events: number;
  };
  /** Number of undecodable or rejected messages since startup. */
  readonly refused: number;
  /** Number of broadcasts and events dropped since startup because a queue was full. */
  readonly dropped: number;
}

/** Serf's view of a pool member (serf-wire §6.4). */
export interface Member {
  readonly name: string;
  /** The raw IP address, exactly as the member announced it. */
  readonly address: Uint8Array;
  readonly port: number;
  readonly tags: ReadonlyMap<string, string>;
  readonly status: MemberStatus;
  /** The Lamport time of the latest join or leave intent for this member. */
  readonly statusLTime: LTime;
  readonly incarnation: number;
  /** The minimum, maximum and current protocol versions of memberlist, followed by those of Serf. */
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
  /**
   * Maximum number of outgoing packets buffered between calls to `Outbox.take`. Further packets are dropped, and the
   * protocol's retransmissions cover the loss.
   */
  packetsMax: 4096,
  /** Maximum buffered events of the `droppable` types. Other events are bounded by the member count. */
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

/** Buffers the gossip core's output until `take` is called. */
export class Outbox {
  #packets: GossipPacket[] = [];
  #exchanges: Exchange[] = [];
  #events: GossipEvent[] = [];
  #droppableEvents = 0;
  #records: SnapshotRecord[] = [];
  #hasLeft = false;
  /** Number of messages, events and broadcasts dropped since startup because of a limit. */
  dropped = 0;
  /** Number of messages rejected since startup. */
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
   * Queues a record for the gossip snapshot file. Once this node has left the pool, it will not rejoin, so only
   * incarnation numbers are still recorded (serf-wire §6.9).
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
