import { firstWhere } from '../../shared/binary-search.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../shared/invariant.ts';
import { type ByteString, bytesOf } from '../../shared/keys/byte-string.ts';
import { copySlice } from '../../shared/keys/stored-bytes.ts';
import type {
  CommandOutcome,
  LoggedRequest,
  RequestKey,
  TransactionResult,
} from './commands/command.ts';
import { byteOrder, type OrderedMap, orderedMap, type TimeOrder } from './ordered-map.ts';
import { SeparateSessions, separateSessionName } from './separate-sessions.ts';
import { SessionsByUser, type UserSessions } from './sessions-by-user.ts';
import { readStamp, stampField } from './stamp.ts';
import { defaultStateLimits } from './state-limits.ts';
import type { Item } from './tree/items.ts';

export const limits = {
  /**
   * Session memory budgeted per client. `bytesMax` divided by this is the maximum number of clients with cached
   * responses (65,536 by default).
   */
  bytesPerClient: 2048,
  /**
   * The number of tombstones is limited to this many times the maximum number of clients with cached responses. A
   * tombstone is a session whose responses were evicted; it keeps the client name and `firstOpen` to detect retries.
   */
  namesPerClient: 2,
  /** Maximum cached responses per client. Higher than the number of requests a client ever has in flight. */
  requestsMax: 1024,
  /** Maximum size of one client's cached responses, which can include previous values and transaction reads. */
  clientBytesMax: 8 * 1024 * 1024,

  /**
   * Values at least this large are not copied into the response cache. An uncopied value also keeps its key in memory,
   * because the two share a buffer, but at this size the overhead is small.
   */
  sharedValueBytesMin: 32 * 1024,
  /** Granularity of `seenMs`. Rounding avoids reordering the eviction queue on every write from a busy client. */
  seenStepMs: 1000,
} as const;

/** Memory overhead per response and per client, excluding values and names. */
const overheadBytes = 100;

/** A client and its cached responses. */
export interface ClientSession {
  readonly client: ByteString;
  /** Responses to all sequence numbers below this one have been evicted. */
  readonly firstOpen: number;
  /** State machine time at which the client's last request was applied, rounded down to a second. */
  readonly seenMs: number;
  /** Sorted by sequence number. */
  readonly requests: readonly CompletedRequest[];
}

export interface CompletedRequest {
  readonly sequence: number;
  readonly commandHash: number;
  readonly outcome: CommandOutcome;
  /**
   * How many times the store had been restored from a backup when the request was applied (`ClientSessions.restores`).
   */
  readonly restores: number;
}

/** A point-in-time view of the sessions. */
export interface SessionsView {
  readonly size: number;
  readonly restores: number;
  /** Iterates over the sessions, sorted by client name. */
  clients(): Iterable<ClientSession>;
}

/** The time and cluster version at which a request is applied. */
export interface RequestContext {
  /** The replicated state machine's clock when the request is applied. */
  readonly timeMs: number;
  readonly clusterVersion: number;
}

/**
 * Client sessions (Raft thesis §6.3). Responses are cached so that each request is applied only once. Sessions are
 * replicated state, so eviction depends only on the log. A response is evicted when the client acknowledges it, or,
 * lowest sequence first, when the client exceeds its limit.
 *
 * When the global limit is exceeded, the user with the largest share loses the responses of its least recently seen
 * client. The session remains as a tombstone for much longer, so that a retry cannot be mistaken for a new request.
 * Before cluster version 3, the least recently seen client is evicted entirely, regardless of user.
 */
export class ClientSessions {
  /** Size limit for all cached responses. Change it with `resize`, which evicts the excess. */
  bytesMax = defaultStateLimits.sessionsBytes;
  /**
   * Number of times the store has been restored from a backup (counted since cluster version 11). A cached response is
   * valid only if it was recorded at the current count, so a restore invalidates all cached responses in O(1). The
   * request IDs stay on record, or a retry would repeat a write that the backup already contains.
   */
  restores = 0;
  readonly #clients: OrderedMap<ByteString, StoredSession> = orderedMap(byteOrder);
  readonly #users = new SessionsByUser();
  readonly #separate = new SeparateSessions();
  /** Number of clients with cached responses. */
  #clientsWithResponses = 0;
  #bytes = 0;
  /** Caches the most recent session, since consecutive requests often come from the same client. */
  #latest: StoredSession | undefined;
  /**
   * Copy-on-write generation, incremented by each `view()` call. Older sessions are shared with a view and must be
   * copied before modification.
   */
  #generation = 0;

  get size(): number {
    return this.#clients.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a session from a snapshot. */
  add(client: ClientSession): void {
    this.#queue(this.#insert(client));
  }

  outcomeOf(request: RequestName): CommandOutcome | undefined {
    const session = this.#separateSessionOf(request) ?? this.#clients.get(request.client);
    const known = session && findRequest(session, request.sequence);
    return known && this.#replay(known);
  }

  /** Returns the response to a duplicate request, or undefined if the request is new and must be applied. */
  findResponse(request: LoggedRequest, context: RequestContext): CommandOutcome | undefined {
    const { sequence, firstOpen, commandHash } = request;
    const session = this.#touch(this.#sessionNameFor(request, context), context);
    if (firstOpen > session.firstOpen) this.#evictBelow(session, firstOpen);
    const known = findRequest(session, sequence);
    if (known === undefined && sequence >= session.firstOpen) return undefined;
    this.#queue(session);
    if (known === undefined) return { type: 'requestForgotten' };
    return known.commandHash === commandHash ? this.#replay(known) : { type: 'requestReused' };
  }

  /** Adds the outcome of a request for which `findResponse` has just returned undefined. */
  remember(
    { sequence, commandHash, firstOpen }: LoggedRequest,
    outcome: CommandOutcome,
    { clusterVersion }: RequestContext,
  ): void {
    const session = this.#latest && this.#getWritable(this.#latest.client);
    invariant(session !== undefined, 'the session must exist when its request completes');
    // A refusal is final only for a client that numbers its own requests. A user who chose the ID may try it again.
    if (outcome.type === 'refused' && firstOpen === 0) this.#queue(session);
    else
      this.#add(session, {
        sequence,
        commandHash,
        outcome: withCopiedValues(outcome),
        restores: this.restores,
      });
    if (clusterVersion >= clusterVersions.guarded) this.#enforceLimits(session.user);
    else
      while (this.#bytes > this.bytesMax && this.size > 1) this.#evictOldestExcept(session.client);
  }

  #add(session: StoredSession, request: CompletedRequest): void {
    const position = positionOf(session, request.sequence);
    // Fast path for in-order requests, the common case. Unlike `push`, `splice` allocates an array for its result.
    if (position === session.requests.length) session.requests.push(request);
    else session.requests.splice(position, 0, request);
    this.#count(session, requestBytes(request));
    while (session.requests.length > limits.requestsMax || session.bytes > limits.clientBytesMax) {
      const lowest = session.requests[0];
      if (lowest === undefined) break;
      this.#evictBelow(session, lowest.sequence + 1);
    }
    this.#queue(session);
  }

  resize(bytesMax: number): void {
    this.bytesMax = bytesMax;
    do this.#enforceLimits(undefined);
    while (
      this.#clientsWithResponses > this.#clientsMax ||
      this.size - this.#clientsWithResponses > this.#namesMax
    );
  }

  /** Returns a point-in-time view in O(1). */
  view(): SessionsView {
    this.#generation += 1;
    const clients = this.#clients.clone();
    return { size: clients.size, restores: this.restores, clients: () => clients.values() };
  }

  get #clientsMax(): number {
    return Math.floor(this.bytesMax / limits.bytesPerClient);
  }

  get #namesMax(): number {
    return limits.namesPerClient * this.#clientsMax;
  }

  #replay({ outcome, restores }: CompletedRequest): CommandOutcome {
    return restores === this.restores ? outcome : { type: 'requestBeforeRestore' };
  }

  /**
   * Chooses the session that caches this request's response. Once a session evicts a response, it rejects all lower
   * sequence numbers as too old. A client that does not acknowledge responses (`firstOpen` is 0) may still use those
   * numbers for new requests, so each of its out-of-order requests gets a separate session.
   */
  #sessionNameFor(request: LoggedRequest, { clusterVersion }: RequestContext): ByteString {
    const { client, sequence, firstOpen } = request;
    if (clusterVersion < clusterVersions.exactWrites) return client;
    const separate = this.#separateSessionOf(request);
    if (separate !== undefined) return separate.client;
    const isShared = firstOpen > 0 || belongsTo(this.#clients.get(client), sequence);
    return isShared ? client : separateSessionName(client, sequence);
  }

  #separateSessionOf({ client, sequence }: RequestName): StoredSession | undefined {
    if (!this.#separate.existFor(client)) return undefined;
    return this.#clients.get(separateSessionName(client, sequence));
  }

  /** Returns the client's session for writing, creating it if needed. A new session is not yet in an eviction queue. */
  #touch(client: ByteString, { timeMs, clusterVersion }: RequestContext): StoredSession {
    const seenMs = timeMs - (timeMs % limits.seenStepMs);
    let session = this.#getWritable(client);
    if (session === undefined) {
      const isFull = this.size >= this.#clientsMax;
      if (isFull && clusterVersion < clusterVersions.guarded) this.#evictOldestExcept(client);
      session = this.#insert({ client, firstOpen: 0, seenMs, requests: [] });
    } else if (session.seenMs !== seenMs) {
      this.#unqueue(session);
      session.seenMs = seenMs;
      this.#queue(session);
    }
    this.#latest = session;
    return session;
  }

  #getWritable(client: ByteString): StoredSession | undefined {
    const known = this.#latest?.client === client ? this.#latest : this.#clients.get(client);
    if (known === undefined || known.generation === this.#generation) return known;
    const copy = { ...known, requests: [...known.requests], generation: this.#generation };
    this.#clients.set(client, copy);
    return copy;
  }

  #insert({ client, firstOpen, seenMs, requests }: ClientSession): StoredSession {
    const session: StoredSession = {
      client,
      firstOpen,
      seenMs,
      requests: [...requests],
      bytes: 0,
      generation: this.#generation,
      user: this.#users.of(client),
      queue: undefined,
    };
    let bytes = client.length + overheadBytes;
    for (const request of requests) bytes += requestBytes(request);
    this.#count(session, bytes);
    this.#clients.set(client, session);
    this.#separate.count(client, 1);
    return session;
  }

  #count(session: StoredSession, bytes: number): void {
    session.bytes += bytes;
    session.user.bytes += bytes;
    this.#bytes += bytes;
  }

  /** Moves the session to the matching eviction queue: one for sessions with cached responses, one for tombstones. */
  #queue(session: StoredSession): void {
    const queue = session.requests.length > 0 ? session.user.withResponses : session.user.names;
    if (session.queue === queue) return;
    this.#unqueue(session);
    session.queue = queue;
    queue.add(session.seenMs, session.client);
    if (queue === session.user.withResponses) this.#clientsWithResponses += 1;
  }

  #unqueue(session: StoredSession): void {
    session.queue?.delete(session.seenMs, session.client);
    if (session.queue === session.user.withResponses) this.#clientsWithResponses -= 1;
    session.queue = undefined;
  }

  #evictBelow(session: StoredSession, firstOpen: number): void {
    session.firstOpen = firstOpen;
    let bytes = 0;
    for (const request of session.requests.splice(0, positionOf(session, firstOpen))) {
      bytes += requestBytes(request);
    }
    this.#count(session, -bytes);
  }

  #enforceLimits(writer: UserSessions | undefined): void {
    if (this.#clientsWithResponses > this.#clientsMax) {
      this.#evictResponses(
        this.#users.largestUser(
          writer,
          this.#clientsWithResponses,
          ({ withResponses }) => withResponses.size,
        ),
      );
    }
    const names = this.size - this.#clientsWithResponses;
    if (names > this.#namesMax) {
      this.#evictName(this.#users.largestUser(writer, names, (user) => user.names.size));
    }
    while (this.#bytes > this.bytesMax) {
      const greatest = this.#users.largestUser(writer, this.#bytes, ({ bytes }) => bytes);
      if (greatest.withResponses.size > 0) this.#evictResponses(greatest);
      else this.#evictName(greatest);
    }
  }

  /** Evicts the responses of this user's least recently seen client. */
  #evictResponses({ withResponses }: UserSessions): void {
    const session = withResponses.first && this.#getWritable(withResponses.first.id);
    const last = session?.requests.at(-1);
    if (session === undefined || last === undefined) return;
    this.#evictBelow(session, last.sequence + 1);
    this.#queue(session);
  }

  #evictName({ names }: UserSessions): void {
    if (names.first !== undefined) this.#evict(names.first.id);
  }

  #evictOldestExcept(spared: ByteString): void {
    const oldest = this.#users.oldestExcept(spared);
    if (oldest !== undefined) this.#evict(oldest);
  }

  #evict(client: ByteString): void {
    const session = this.#clients.get(client);
    if (session === undefined) return;
    this.#unqueue(session);
    this.#count(session, -session.bytes);
    this.#clients.delete(client);
    this.#separate.count(client, -1);
    if (this.#latest?.client === client) this.#latest = undefined;
    this.#users.release(session.user);
  }
}

interface StoredSession extends ClientSession {
  firstOpen: number;
  seenMs: number;
  readonly requests: CompletedRequest[];
  bytes: number;
  readonly generation: number;
  readonly user: UserSessions;
  /** The eviction queue that holds this session. Undefined while the session's first request is being applied. */
  queue: TimeOrder<ByteString> | undefined;
}

type RequestName = Pick<RequestKey, 'client' | 'sequence'>;

/**
 * Whether a request uses the client's main session rather than a single-request session. True if its sequence number
 * may have been seen before (a retry), or is the next number with none skipped.
 */
function belongsTo(session: StoredSession | undefined, sequence: number): boolean {
  if (session === undefined) return sequence === 1;
  if (sequence < session.firstOpen || findRequest(session, sequence)) return true;
  const { length } = session.requests;
  return (
    positionOf(session, sequence) === length && Math.max(session.firstOpen, 1) + length === sequence
  );
}

function findRequest(session: StoredSession, sequence: number): CompletedRequest | undefined {
  const position = positionOf(session, sequence);
  // A new request's position is usually past the end of the array. Return early, because out-of-bounds reads are slow
  // in V8.
  if (position === session.requests.length) return undefined;
  const request = session.requests[position];
  return request?.sequence === sequence ? request : undefined;
}

/** Index of the first request whose sequence is at least `sequence`. Usually the end of the array. */
function positionOf({ requests }: StoredSession, sequence: number): number {
  if ((requests.at(-1)?.sequence ?? 0) < sequence) return requests.length;
  return firstWhere(requests, (request) => request.sequence >= sequence);
}

/**
 * Returns the result with its values copied. An uncopied value shares memory with its key, so caching it would also
 * retain the key, which may be much longer and is not counted in the response size.
 */
function withCopiedValues<Result extends CommandOutcome | TransactionResult>(
  result: Result,
): Result {
  switch (result.type) {
    case 'set':
    case 'delete':
      return result.previous ? { ...result, previous: withCopiedValue(result.previous) } : result;
    case 'get':
      return { ...result, item: result.item && withCopiedValue(result.item) };
    case 'conditionFailed':
      return { ...result, current: result.current && withCopiedValue(result.current) };
    case 'txn':
      return { ...result, results: result.results.map(withCopiedValues) };
    default:
      return result;
  }
}

function withCopiedValue(item: Item): Item {
  const { value, leaseAlias } = item;
  if (value.length >= limits.sharedValueBytesMin) return item;
  const stamp = readStamp(stampField(item.stamp));
  const own = { ...item, stamp, value: copySlice(bytesOf(value), 0, value.length) };
  return leaseAlias === undefined
    ? own
    : { ...own, leaseAlias: Buffer.from(leaseAlias).toString() };
}

/** Whether the result has a stored value. */
export function hasValue(result: CommandOutcome | TransactionResult): boolean {
  if (result.type === 'txn') return result.results.some(hasValue);
  const { previous, item, current } = result as { previous?: Item; item?: Item; current?: Item };
  return (previous ?? item ?? current) !== undefined;
}

function requestBytes({ outcome }: CompletedRequest): number {
  return overheadBytes + resultBytes(outcome);
}

/** Approximate size of the values in an outcome. */
export function resultBytes(result: CommandOutcome | TransactionResult): number {
  switch (result.type) {
    case 'set':
    case 'delete':
      return itemBytes(result.previous);
    case 'get':
      return overheadBytes + itemBytes(result.item);
    case 'conditionFailed':
      return itemBytes(result.current);
    case 'noCounter':
      return result.key.length;
    case 'txn':
      return result.results.reduce((sum, each) => sum + overheadBytes + resultBytes(each), 0);
    case 'rejected':
      return result.reason.length;
    default:
      return 0;
  }
}

function itemBytes(item: Item | undefined): number {
  return item === undefined ? 0 : item.value.length + (item.stamp?.length ?? 0);
}
