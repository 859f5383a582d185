import type { mokv } from '../../../api/gen/messages.js';
import { gossipService } from '../../../api/services.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';

const limits = {
  /** Maximum number of addresses per Join request. */
  joinsMax: 32,
  /** Maximum number of open event streams. */
  streamsMax: 64,
  /** Per-message overhead, added to the payload size when limiting the data buffered for a slow reader. */
  eventBytes: 512,
} as const;

/** Key sizes for AES-128, AES-192 and AES-256 (serf-wire §1.5). */
const keyBytes: readonly number[] = [16, 24, 32];

/** Implements the mokv.v1.Gossip admin service. */
export function gossipRpcs(gossip: GossipOperations, keyChanges: KeyChanges): Rpc[] {
  return [...readOnlyRpcs(gossip), ...mutatingRpcs(gossip, keyChanges)];
}

function readOnlyRpcs(gossip: GossipOperations): Rpc[] {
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
          throw new MokvError(
            'RESOURCE_EXHAUSTED',
            `too many gossip event streams: ${streams} are open`,
          );
        }
        streams += 1;
        try {
          await relay('events', stream, ({ received, ended }) =>
            gossip.subscribe({ received: (change) => received(eventMessage(change)), ended }),
          );
        } finally {
          streams -= 1;
        }
      },
    }),
  ];
}

function mutatingRpcs(gossip: GossipOperations, keyChanges: KeyChanges): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: gossipService.join,
      requires,
      audit: { type: 'admin', objectOf: ({ addrs }) => ({ addresses: addrs }) },
      handle: async ({ addrs }) => {
        checkJoin(addrs);
        return { results: await gossip.join(addrs) };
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
      handle: async ({ operation, key }, call) => {
        const known = checkKeys(operation, key);
        const send = () => {
          call.caller.reauthorize();
          return gossip.keys(known, key);
        };
        if (known !== 'list') return keyChanges.run({ operation: known, key, call, send });
        const answers = await send();
        call.caller.reauthorize();
        return { answers, shared: keyChanges.areShared() };
      },
    }),
    unary({
      method: gossipService.sendEvent,
      requires,
      audit: { type: 'admin', objectOf: ({ name }) => ({ name }) },
      handle: ({ name, payload }) => {
        if (name === '') throw new MokvError('INVALID_ARGUMENT', 'an event name is required');
        gossip.sendEvent(name, payload);
        return {};
      },
    }),
    serverStream({
      method: gossipService.query,
      requires,
      audit: { type: 'admin', objectOf: ({ name }) => ({ name }) },
      handle: ({ name, payload }, stream) => {
        if (name === '') throw new MokvError('INVALID_ARGUMENT', 'a query name is required');
        return relay('responses', stream, (listener) => gossip.query(name, payload, listener));
      },
    }),
  ];
}

/** Returns a fingerprint that identifies a gossip encryption key without revealing it. */
function fingerprintOf(key: Uint8Array): { readonly key_sha256?: string } {
  return key.length === 0 ? {} : { key_sha256: sha256Of(key) };
}

/** Writes a subscription's messages to the stream, until the subscription ends or the caller disconnects. */
async function relay<Message extends mokv.v1.IQueryAnswer | mokv.v1.IPoolEvent>(
  what: 'responses' | 'events',
  stream: ResponseStream<Message>,
  subscribe: (listener: PoolListener<Message>) => () => void,
): Promise<void> {
  const done = Promise.withResolvers<void>();
  const stop = subscribe({
    received: (message) => {
      if (stream.write(message, limits.eventBytes + (message.payload?.length ?? 0))) return;
      done.reject(new MokvError('RESOURCE_EXHAUSTED', `the client is reading ${what} too slowly`));
    },
    ended: () => done.resolve(),
  });
  try {
    await race(stream.whenCancelled(), done.promise);
  } finally {
    stop();
  }
}

function eventMessage(change: PoolChange): mokv.v1.IPoolEvent {
  const { type } = change;
  const head = { timeMs: unixTimeMs(), type };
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
    `expected 1 to ${limits.joinsMax} addresses to join, got ${addrs.length}`,
  );
}

function checkKeys(operation: string, key: Uint8Array): PoolKeyOperation {
  const known = poolKeyOperations.find((one) => one === operation);
  if (known === undefined) {
    throw new MokvError('INVALID_ARGUMENT', `unknown keyring operation ${quoted(operation)}`);
  }
  if (known === 'list' ? key.length === 0 : keyBytes.includes(key.length)) return known;
  throw new MokvError(
    'INVALID_ARGUMENT',
    known === 'list'
      ? 'the list operation does not accept a key'
      : `the key must be 16, 24 or 32 bytes, got ${key.length}`,
  );
}

/**
 * The services' interface to the gossip pool, implemented in membership/gossip-access.ts. All methods fail with
 * UNAVAILABLE until gossip has started, a few milliseconds after the node begins listening.
 */
export interface GossipOperations {
  /** The name of this node. */
  readonly id: string;
  /** Fingerprints of the gossip keys, primary key first. Empty if gossip is not encrypted. */
  keyFingerprints(): string[];
  members(): readonly PoolMember[];
  /** @throws NOT_FOUND for an unknown member, UNAVAILABLE if there is no estimate yet. */
  rttMs(from: string, to: string): number;
  /** Resolves once every address has responded or failed. Rejects with INVALID_ARGUMENT for a malformed address. */
  join(addresses: readonly string[]): Promise<mokv.v1.IJoinResult[]>;
  /** @throws NOT_FOUND for an unknown member, CONDITION_FAILED if the member is alive. */
  forceLeave(name: string, prune: boolean): void;
  /** Transfers leadership, then leaves the pool and the cluster. The node stops shortly after this resolves. */
  leave(): Promise<void>;
  /**
   * Runs a keyring operation on all members and resolves with their responses. `ok` is false for members that timed
   * out.
   */
  keys(operation: PoolKeyOperation, key: Uint8Array): Promise<mokv.v1.IKeyAnswer[]>;
  /** @throws INVALID_ARGUMENT if the name and payload exceed 512 bytes. */
  sendEvent(name: string, payload: Uint8Array): void;
  /**
   * Sends a query to all members and passes their responses to the listener until the query ends. Returns an
   * unsubscribe function.
   * @throws INVALID_ARGUMENT if the query is too long, RESOURCE_EXHAUSTED if too many queries are in flight.
   */
  query(
    name: string,
    payload: Uint8Array,
    listener: PoolListener<mokv.v1.IQueryAnswer>,
  ): () => void;
  /**
   * Subscribes to gossip pool changes and returns an unsubscribe function. Calls `listener.ended` when the node stops.
   */
  subscribe(listener: PoolListener<PoolChange>): () => void;
}

/** Makes key changes reach the members that are down, on a managed node. Implemented in managed/key-changes.ts. */
export interface KeyChanges {
  areShared(): boolean;
  run(change: KeyChange): Promise<mokv.v1.IKeysResponse>;
}

export interface KeyChange {
  readonly operation: Exclude<PoolKeyOperation, 'list'>;
  readonly key: Uint8Array;
  readonly call: Pick<ServedCall, 'caller' | 'deadline'>;
  /** Applies the change to the members in the pool. Safe to repeat. */
  send(): Promise<mokv.v1.IKeyAnswer[]>;
}

export interface PoolMember {
  readonly name: string;
  /** The member's gossip address, as ip:port. */
  readonly address: string;
  readonly status: 'alive' | 'leaving' | 'left' | 'failed';
  readonly tags: ReadonlyMap<string, string>;
  readonly incarnation: number;
  /** The round-trip time from this node; undefined while there is no estimate. */
  readonly rttMs: number | undefined;
}

export const poolKeyOperations = ['list', 'install', 'use', 'remove'] as const;

export type PoolKeyOperation = (typeof poolKeyOperations)[number];

export type PoolChange =
  | {
      readonly type: 'join' | 'leave' | 'failed' | 'update' | 'reap';
      readonly member: PoolMember;
    }
  | { readonly type: 'user'; readonly name: string; readonly payload: Uint8Array };

export interface PoolListener<Item> {
  received(item: Item): void;
  ended(): void;
}
