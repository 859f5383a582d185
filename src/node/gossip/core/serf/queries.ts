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
  /** An encoded query (serf-wire §6.6). */
  queryBytesMax: 1024,
  ownQueriesMax: 256,
  relayFactorMax: 5,
  /** Queries of other members that wait for an answer of the owner. */
  openQueriesMax: 1024,
  /** Answers are not waited for longer, whatever timeout a query has. */
  timeoutMsMax: 10 * 60_000,
  /** The size of a query's id, which is all that the buffer keeps. */
  idBytes: 8,
} as const;

/** Queries with this prefix are answered by the Serf layer (serf-wire §6.6). */
const internalPrefix = '_serf_';
/** Wants no answer but its acks, which show who can be reached. */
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

/** The numbers of the states in a conflict response (serf-wire §6.7). */
const statusNumbers: Readonly<Record<MemberStatus, number>> = {
  alive: 1,
  leaving: 2,
  left: 3,
  failed: 4,
};

export interface QueryRequest {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Whether each member is to confirm at once that it has received the query. */
  readonly wantsAck?: boolean;
  readonly relayFactor?: number;
}

/**
 * Sends a query to all members, this node included. Returns the id under which answers are
 * reported. Throws INVALID_ARGUMENT for a query that is too long, and RESOURCE_EXHAUSTED when too many are under way.
 */
export function startQuery(
  state: GossipState,
  request: QueryRequest,
  purpose: OwnQuery['purpose'],
): number {
  // There is only one vote about the own name at a time, and it must not fail.
  if (purpose !== 'nameConflict' && state.ownQueries.size >= limits.ownQueriesMax) {
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `${limits.ownQueriesMax} gossip queries are under way, and no more are allowed`,
      { hint: 'wait until some of them are over' },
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
      `a gossip query of ${bytes} bytes: at most ${limits.queryBytesMax} are allowed`,
    );
  }
  state.ownQueries.set(query.id, {
    ltime: query.ltime,
    purpose,
    until: state.now + timeoutOf(query),
    ackedBy: new Set(),
    answeredBy: new Set(),
    votes: 0,
  });
  onQuery(state, query);
  broadcastSerf(state, 'queries', query);
  return query.id;
}

/** Returns whether the query is new and is to be passed on, which it is whoever it is meant for (serf-wire §6.6). */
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

/** The query that the owner of this node answers. Undefined when it was answered already, or is too old. */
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
    id: freeId(state),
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

/** A random u32, because other nodes may use the same Lamport time. */
function freeId({ random, ownQueries }: GossipState): number {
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

/** Throws CORRUPT. */
function serveInternalQuery(state: GossipState, query: Query): void {
  if (query.name === conflictQuery) serveConflictQuery(state, query);
  const operation = keyOperations.get(query.name);
  if (operation === undefined) return;
  const key = keyOf(query, operation);
  const queryId = openQuery(state, query);
  const { sourceNode } = query;
  state.outbox.report({ type: 'keyQuery', queryId, operation, key, sourceNode });
}

/** Answers which node this one knows by a name. The node that has the name does not vote (serf-wire §6.7). */
function serveConflictQuery(state: GossipState, query: Query): void {
  const name = Buffer.from(query.payload).toString('utf8');
  if (name === state.name) return;
  respond(state, query, encodeSerfMessage(conflictResponseOf(state, name)));
}

function conflictResponseOf(state: GossipState, name: string): ConflictResponse {
  const member = state.members.get(name);
  if (member === undefined) return { type: 'conflictResponse', member: undefined };
  const { endpoint, tags, vsn } = member;
  const status = statusNumbers[member.status];
  return { type: 'conflictResponse', member: { name, ...endpoint, tags, status, vsn } };
}

function keyOf({ payload }: Query, operation: KeyOperation): Uint8Array {
  if (operation === 'list') return new Uint8Array();
  const request = decodeSerfMessage(payload);
  return request.type === 'keyRequest' ? request.key : new Uint8Array();
}

/** Keeps a query until the owner answers it. Returns the number for closeQuery. */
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
