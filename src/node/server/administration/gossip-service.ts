import type { mokv } from '../../../api/gen/messages.js';
import { gossipService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';

const limits = {
  /** The number of addresses in one Join. */
  joinsMax: 32,
  /** The number of open streams of events. */
  streamsMax: 64,
  /**
   * An event or answer counts with this size in addition to its payload, for the limit on what waits for a slow
   * reader.
   */
  eventBytes: 512,
} as const;

/** The sizes of keys for AES-128, AES-192 and AES-256 (serf-wire §1.5). */
const keyBytes: readonly number[] = [16, 24, 32];

/** The service mokv.v1.Gossip, for operators. */
export function gossipRpcs(gossip: GossipOperations): Rpc[] {
  return [...observingRpcs(gossip), ...changingRpcs(gossip)];
}

function observingRpcs(gossip: GossipOperations): Rpc[] {
  const requires = { type: 'cluster', actions: ['observe', 'admin'] } as const;
  let streams = 0;
  return [
    unary({
      method: gossipService.members,
      requires,
      handle: () => ({
        nodeId: gossip.id,
        encrypted: gossip.keyFingerprints().length > 0,
        members: gossip.members().map(memberMessage),
      }),
    }),
    unary({
      method: gossipService.rtt,
      requires,
      handle: ({ from, to }) => ({ rttMs: gossip.rttMs(from || gossip.id, to || gossip.id) }),
    }),
    serverStream({
      method: gossipService.events,
      isEndless: true,
      requires,
      handle: async (_, stream) => {
        if (streams >= limits.streamsMax) {
          throw new MokvError('RESOURCE_EXHAUSTED', `${streams} streams of gossip events are open`);
        }
        streams += 1;
        try {
          await sendEvents(gossip, stream);
        } finally {
          streams -= 1;
        }
      },
    }),
  ];
}

function changingRpcs(gossip: GossipOperations): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: gossipService.join,
      requires,
      audit: { type: 'admin', objectOf: ({ addrs }) => ({ addresses: addrs }) },
      handle: async ({ addrs }) => {
        checkJoin(addrs);
        const outcomes = await gossip.join(addrs);
        return {
          results: outcomes.map(({ address, failure }) => ({
            addr: address,
            failure: failure ?? '',
          })),
        };
      },
    }),
    unary({
      method: gossipService.forceLeave,
      requires,
      audit: { type: 'admin', objectOf: ({ name, prune }) => ({ member: name, prune }) },
      handle: ({ name, prune }) => {
        gossip.forceLeave(name, prune);
        return {};
      },
    }),
    unary({
      method: gossipService.leave,
      requires,
      audit: { type: 'admin' },
      handle: async () => {
        await gossip.leave();
        return {};
      },
    }),
    unary({
      method: gossipService.keys,
      requires,
      audit: {
        type: 'admin',
        objectOf: ({ operation, key }) => ({ operation, ...fingerprintOf(key) }),
      },
      handle: async ({ operation, key }) => {
        const answers = await gossip.keys(checkKeys(operation, key), key);
        return { answers: answers.map((answer) => ({ ...answer, keys: [...answer.keys] })) };
      },
    }),
    unary({
      method: gossipService.sendEvent,
      requires,
      audit: { type: 'admin', objectOf: ({ name }) => ({ name }) },
      handle: ({ name, payload }) => {
        if (name === '') throw new MokvError('INVALID_ARGUMENT', 'the event has no name');
        gossip.sendEvent(name, payload);
        return {};
      },
    }),
    serverStream({
      method: gossipService.query,
      requires,
      audit: { type: 'admin', objectOf: ({ name }) => ({ name }) },
      handle: ({ name, payload }, stream) => {
        if (name === '') throw new MokvError('INVALID_ARGUMENT', 'the query has no name');
        return sendAnswers(gossip, { name, payload }, stream);
      },
    }),
  ];
}

/** Identifies a key without revealing it. */
function fingerprintOf(key: Uint8Array): { readonly key_sha256?: string } {
  return key.length === 0 ? {} : { key_sha256: sha256Of(key) };
}

/** Resolves when no more answers come or the caller disconnects. */
async function sendAnswers(
  gossip: GossipOperations,
  { name, payload }: { readonly name: string; readonly payload: Uint8Array },
  stream: ResponseStream<mokv.v1.IQueryAnswer>,
): Promise<void> {
  const over = Promise.withResolvers<void>();
  const stop = gossip.query(name, payload, {
    answered: (answer) => {
      const content = answer.type === 'response' ? answer.payload : new Uint8Array();
      const message = { name: answer.from, type: answer.type, payload: content };
      if (stream.write(message, limits.eventBytes + content.length)) return;
      over.reject(new MokvError('RESOURCE_EXHAUSTED', 'the caller does not read the answers'));
    },
    ended: () => over.resolve(),
  });
  try {
    await Promise.race([stream.whenCancelled(), over.promise]);
  } finally {
    stop();
  }
}

/** Resolves when the caller disconnects or the node stops. */
async function sendEvents(
  gossip: GossipOperations,
  stream: ResponseStream<mokv.v1.IPoolEvent>,
): Promise<void> {
  const over = Promise.withResolvers<void>();
  const stop = gossip.subscribe({
    changed: (change) => {
      const bytes = limits.eventBytes + (change.type === 'user' ? change.payload.length : 0);
      if (stream.write(eventMessage(change), bytes)) return;
      over.reject(new MokvError('RESOURCE_EXHAUSTED', 'the caller does not read the events'));
    },
    ended: () => over.resolve(),
  });
  try {
    await Promise.race([stream.whenCancelled(), over.promise]);
  } finally {
    stop();
  }
}

function eventMessage(change: PoolChange): mokv.v1.IPoolEvent {
  const { type } = change;
  const head = { timeMs: Date.now(), type };
  return type === 'user'
    ? { ...head, name: change.name, payload: change.payload }
    : { ...head, member: memberMessage(change.member) };
}

function memberMessage(member: PoolMember): mokv.v1.IPoolMember {
  const { name, address, status, tags, incarnation, rttMs } = member;
  const rtt = rttMs === undefined ? {} : { rttMs };
  return { name, addr: address, status, tags: Object.fromEntries(tags), incarnation, ...rtt };
}

function checkJoin(addrs: readonly string[]): void {
  if (addrs.length > 0 && addrs.length <= limits.joinsMax) return;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `${addrs.length} addresses to join: it must be 1 to ${limits.joinsMax}`,
  );
}

function checkKeys(operation: string, key: Uint8Array): PoolKeyOperation {
  const known = poolKeyOperations.find((one) => one === operation);
  if (known === undefined) {
    throw new MokvError('INVALID_ARGUMENT', `no operation on keys is named ${quoted(operation)}`);
  }
  if (known === 'list' ? key.length === 0 : keyBytes.includes(key.length)) return known;
  throw new MokvError(
    'INVALID_ARGUMENT',
    known === 'list'
      ? 'a list of the keys takes no key'
      : `the key has ${key.length} bytes: it must have 16, 24 or 32`,
  );
}

/**
 * The gossip pool as the services use it, implemented in membership/gossip-access.ts. All methods throw or reject
 * with UNAVAILABLE until the node takes part in the pool, which is some milliseconds after it began to listen.
 */
export interface GossipOperations {
  /** The name of this node. */
  readonly id: string;
  /** The primary key's first. Empty if gossip is not encrypted. */
  keyFingerprints(): string[];
  members(): readonly PoolMember[];
  /** @throws NOT_FOUND if a name is no member's, UNAVAILABLE while there is no estimate. */
  rttMs(from: string, to: string): number;
  /** Resolves when each address has answered or failed. Rejects with INVALID_ARGUMENT if one is no address. */
  join(addresses: readonly string[]): Promise<readonly JoinOutcome[]>;
  /** @throws NOT_FOUND if the name is no member's, CONDITION_FAILED if the member is alive. */
  forceLeave(name: string, prune: boolean): void;
  /** Hands leadership over and leaves the pool and the cluster. The node stops shortly after this resolves. */
  leave(): Promise<void>;
  /** Resolves with the answer of each member. For a member that did not answer in time, `ok` is false. */
  keys(operation: PoolKeyOperation, key: Uint8Array): Promise<readonly PoolKeyAnswer[]>;
  /** @throws INVALID_ARGUMENT if name and payload need more than 512 bytes. */
  sendEvent(name: string, payload: Uint8Array): void;
  /**
   * Sends a query to all members. Reports their answers until `ended`, or until the returned function is called.
   * @throws INVALID_ARGUMENT if the query is too long, RESOURCE_EXHAUSTED if too many queries are under way.
   */
  query(name: string, payload: Uint8Array, listener: PoolQueryListener): () => void;
  /** Reports changes from now on until the returned function is called. `ended` is called when the node stops. */
  subscribe(listener: PoolListener): () => void;
}

export interface PoolMember {
  readonly name: string;
  /** The address of its gossip port, as ip:port. */
  readonly address: string;
  readonly status: 'alive' | 'leaving' | 'left' | 'failed';
  readonly tags: ReadonlyMap<string, string>;
  readonly incarnation: number;
  /** The round-trip time from this node; undefined while there is no estimate. */
  readonly rttMs: number | undefined;
}

export interface JoinOutcome {
  readonly address: string;
  readonly failure: string | undefined;
}

export const poolKeyOperations = ['list', 'install', 'use', 'remove'] as const;

export type PoolKeyOperation = (typeof poolKeyOperations)[number];

export interface PoolKeyAnswer {
  readonly name: string;
  readonly ok: boolean;
  readonly message: string;
  /** Only filled for `list`, in base64. */
  readonly keys: readonly string[];
  readonly primaryKey: string;
}

export type PoolChange =
  | {
      readonly type: 'join' | 'leave' | 'failed' | 'update' | 'reap';
      readonly member: PoolMember;
    }
  | { readonly type: 'user'; readonly name: string; readonly payload: Uint8Array };

export type PoolQueryAnswer =
  /** The member has received the query. */
  | { readonly type: 'ack'; readonly from: string }
  | { readonly type: 'response'; readonly from: string; readonly payload: Uint8Array };

export interface PoolQueryListener {
  answered(answer: PoolQueryAnswer): void;
  ended(): void;
}

export interface PoolListener {
  changed(change: PoolChange): void;
  ended(): void;
}
