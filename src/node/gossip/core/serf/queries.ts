import { MokvError } from '../../../../shared/errors.ts';
import { decodeSerfMessage, encodeSerfMessage } from '../codec/serf-codec.ts';
import { broadcastSerf } from '../memberlist/broadcast.ts';
import type { ConflictResponse, Query } from '../messages.ts';
import type { KeyOperation, MemberStatus } from '../output.ts';
import { defaultQueryTimeout } from '../settings.ts';
import type { GossipState, OwnQuery } from '../state.ts';
import { matchesFilters } from './query-filter.ts';
import { acknowledge, respond } from './query-responses.ts';

const limits = {
  /** Maximum size of an encoded query (serf-wire §6.6). */
  queryBytesMax: 1024,
  ownQueriesMax: 256,
  relayFactorMax: 5,
  /** Maximum incoming queries awaiting a response from the application. */
  openQueriesMax: 1024,
  /** Upper bound on any query's timeout. */
  timeoutMsMax: 10 * 60_000,
  /** Bytes counted per query in the deduplication buffer, which stores only the query ID. */
  idBytes: 8,
} as const;

/** Queries with this prefix are handled by the Serf layer (serf-wire §6.6). */
const internalPrefix = '_serf_';
/** A query that collects only acks, to find out which members are reachable. */
const pingQuery = '_serf_ping';
export const conflictQuery = '_serf_conflict';

export const keyQueries: Readonly<Record<KeyOperation, string>> = {
  install: '_serf_install-key',
  use: '_serf_use-key',
  remove: '_serf_remove-key',
  list: '_serf_list-keys',
};

const keyOperations = new Map(
  (Object.keys(keyQueries) as KeyOperation[]).map((operation) => [
    keyQueries[operation],
    operation,
  ]),
);

/** Wire codes for member statuses in a conflict response (serf-wire §6.7). */
const statusNumbers: Readonly<Record<MemberStatus, number>> = {
  alive: 1,
  leaving: 2,
  left: 3,
  failed: 4,
};

export interface QueryRequest {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Whether each member should acknowledge the query on receipt. */
  readonly wantsAck?: boolean;
  readonly relayFactor?: number;
}

/**
 * Sends a query to all members, including this node. Returns the ID under which responses are reported. Throws
 * INVALID_ARGUMENT if the query is too large, and RESOURCE_EXHAUSTED if too many are in flight.
 */
export function startQuery(
  state: GossipState,
  request: QueryRequest,
  purpose: OwnQuery['purpose'],
): number {
  // Name conflict votes are exempt from the limit: only one runs at a time, and it must not fail.
  if (purpose !== 'nameConflict' && state.ownQueries.size >= limits.ownQueriesMax) {
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `too many gossip queries in flight (limit ${limits.ownQueriesMax})`,
      { hint: 'wait for some queries to finish' },
    );
  }
  if (purpose === 'application' && isReserved(request.name)) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `the name of a gossip query must not start with ${internalPrefix}`,
    );
  }
  const query = newQuery(state, request);
  const bytes = encodeSerfMessage(query).length;
  if (bytes > limits.queryBytesMax) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `gossip query is too large: ${bytes} bytes (limit ${limits.queryBytesMax})`,
    );
  }
  state.ownQueries.set(query.id, {
    ltime: query.ltime,
    purpose,
    until: state.now + timeoutOf(query),
    ackedBy: new Set(),
    respondedBy: new Set(),
    votes: 0,
  });
  onQuery(state, query);
  broadcastSerf(state, 'queries', query);
  return query.id;
}

/** Returns true if the query is new and should be rebroadcast, whether or not it targets this node (serf-wire §6.6). */
export function onQuery(state: GossipState, query: Query): boolean {
  const { ltime, id } = query;
  const { query: clock } = state.clocks;
  clock.witness(ltime);
  const outcome = state.queryBuffer.add(id, { ltime, clock: clock.time, bytes: limits.idBytes });
  if (outcome === 'full') state.outbox.dropped += 1;
  if (outcome !== 'added') return false;
  if (matchesFilters(state, query.filters)) serveQuery(state, query);
  return !query.noBroadcast;
}

/**
 * Removes and returns a pending incoming query so that it can be responded to. Returns undefined if it is already
 * closed or has expired.
 */
export function closeQuery(state: GossipState, id: number): Query | undefined {
  const open = state.openQueries.get(id);
  state.openQueries.delete(id);
  return open === undefined || state.now >= open.until ? undefined : open.query;
}

function newQuery(state: GossipState, request: QueryRequest): Query {
  const { name, payload, wantsAck = false, relayFactor = 0 } = request;
  return {
    type: 'query',
    ...state.nodes.self.endpoint,
    ltime: state.clocks.query.time,
    id: pickQueryId(state),
    sourceNode: state.name,
    filters: [],
    wantsAck,
    noBroadcast: false,
    relayFactor: Math.min(relayFactor, limits.relayFactorMax),
    timeoutMs: defaultQueryTimeout(state.settings, state.nodes.size),
    name,
    payload,
  };
}

function isReserved(name: string): boolean {
  return name.startsWith(internalPrefix) && name !== pingQuery;
}

/**
 * Picks an unused query ID. The ID is random so that it distinguishes this query from other nodes' queries with the
 * same Lamport time.
 */
function pickQueryId({ random, ownQueries }: GossipState): number {
  let id = Math.floor(random() * 2 ** 31);
  while (ownQueries.has(id)) id = (id + 1) % 2 ** 31;
  return id;
}

function serveQuery(state: GossipState, query: Query): void {
  if (query.wantsAck) acknowledge(state, query);
  if (query.name.startsWith(internalPrefix)) {
    serveInternalQuery(state, query);
    return;
  }
  const { name, payload, sourceNode } = query;
  const queryId = openQuery(state, query);
  const timeoutMs = timeoutOf(query);
  state.outbox.report({ type: 'query', queryId, name, payload, sourceNode, timeoutMs });
}

/** Handles a built-in `_serf_` query. Throws CORRUPT if its payload is malformed. */
function serveInternalQuery(state: GossipState, query: Query): void {
  if (query.name === conflictQuery) serveConflictQuery(state, query);
  const operation = keyOperations.get(query.name);
  if (operation === undefined) return;
  const key = decodeQueryKey(query, operation);
  const queryId = openQuery(state, query);
  const { sourceNode } = query;
  state.outbox.report({ type: 'keyQuery', queryId, operation, key, sourceNode });
}

/**
 * Handles a name conflict query, which asks members to vote on which of two nodes owns a name. Votes by responding with
 * the locally known member of that name. Abstains if the name is this node's own (serf-wire §6.7).
 */
function serveConflictQuery(state: GossipState, query: Query): void {
  const name = Buffer.from(query.payload).toString('utf8');
  if (name === state.name) return;
  respond(state, query, encodeSerfMessage(buildConflictResponse(state, name)));
}

function buildConflictResponse(state: GossipState, name: string): ConflictResponse {
  const member = state.members.get(name);
  if (member === undefined) return { type: 'conflictResponse', member: undefined };
  const { endpoint, tags, vsn } = member;
  const status = statusNumbers[member.status];
  return { type: 'conflictResponse', member: { name, ...endpoint, tags, status, vsn } };
}

function decodeQueryKey({ payload }: Query, operation: KeyOperation): Uint8Array {
  if (operation === 'list') return new Uint8Array();
  const request = decodeSerfMessage(payload);
  return request.type === 'keyRequest' ? request.key : new Uint8Array();
}

/** Stores an incoming query until the application responds. Returns the ID to pass to closeQuery. */
function openQuery(state: GossipState, query: Query): number {
  if (state.openQueries.size >= limits.openQueriesMax) {
    for (const oldest of state.openQueries.keys()) {
      state.openQueries.delete(oldest);
      state.outbox.dropped += 1;
      break;
    }
  }
  const id = state.nextOpenQueryId;
  state.nextOpenQueryId += 1;
  state.openQueries.set(id, { query, until: state.now + timeoutOf(query) });
  return id;
}

function timeoutOf({ timeoutMs }: Query): number {
  return Math.min(timeoutMs, limits.timeoutMsMax);
}
