import { advanceClock, isDue, tickIntervalOf } from './clock.ts';
import { encodeSerfMessage } from './codec/serf-codec.ts';
import { encodeTags } from './codec/tags.ts';
import { onMessage } from './incoming.ts';
import { type GossipOptions, initialState } from './initial-state.ts';
import { expireSuspicions } from './memberlist/alive-suspect-dead.ts';
import { gossip } from './memberlist/broadcast.ts';
import { continueProbe, onTcpAck, sendNacks, startProbe } from './memberlist/probe.ts';
import {
  closeExchange,
  localState,
  mergeRemoteState,
  pushPullIntervalMs,
  startPeriodicPushPull,
} from './memberlist/push-pull.ts';
import { broadcastSelf, raiseIncarnation } from './memberlist/refute.ts';
import type {
  AckResp,
  Coordinate,
  Endpoint,
  KeyResponse,
  LTime,
  Ping,
  PushPull,
  UserEvent,
} from './messages.ts';
import type {
  ExchangeResponse,
  GossipOutput,
  GossipStatus,
  KeyOperation,
  Member,
} from './output.ts';
import { estimatedRttMs } from './serf/coordinates.ts';
import { reapIntents } from './serf/intents.ts';
import {
  join,
  onPushPullFailure,
  onPushPullResponse,
  reconnect,
  reconnectTo,
  rejoinNext,
  repeatJoinIntent,
  retrySeeds,
} from './serf/join.ts';
import { announceStop, beginLeave, continueLeave, forceLeave } from './serf/leave.ts';
import { eraseMember, memberUpdated, reapMembers, toMember } from './serf/members.ts';
import { moveTo } from './serf/move.ts';
import { finishVote, repeatClaim } from './serf/name-conflict.ts';
import { closeQuery, keyQueries, type QueryRequest, startQuery } from './serf/queries.ts';
import { expireQueries, respond, respondKeys } from './serf/query-responses.ts';
import { sendUserEvent } from './serf/user-events.ts';
import type { ClockName, GossipState } from './state.ts';

/**
 * The state machine of one node in a Serf pool, with no clock, network or disk access. The owner calls the input
 * methods as events occur, and `tick` every `tickIntervalMs`. After each call, the owner performs the
 * actions returned by `takeOutput`. Times are monotonic milliseconds. Never throws on input from peers.
 */
export class Gossip {
  readonly #state: GossipState;
  readonly #persisted: Record<ClockName, LTime> = { member: 0, event: 0, query: 0 };

  constructor(options: GossipOptions) {
    this.#state = initialState(options);
    rejoinNext(this.#state);
  }

  /** Can change with any input. */
  get tickIntervalMs(): number {
    return tickIntervalOf(this.#state);
  }

  tick(now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    runDeadlines(state);
    runPeriodicTasks(state);
  }

  /** Handles one message from a packet, after the transport has stripped the outer layers. */
  receive(from: Endpoint, message: Uint8Array, now: number): void {
    advanceClock(this.#state, now);
    onMessage(this.#state, from, message);
  }

  /** Handles a push/pull started by a peer. Responds with the local state from before the merge (serf-wire §3.2). */
  servePushPull(request: PushPull, now: number): PushPull {
    const state = this.#state;
    advanceClock(state, now);
    const reply = localState(state, request.isJoin);
    mergeRemoteState(state, request, { hasJoined: false });
    return reply;
  }

  /** Handles a TCP ping. Returns undefined if it is addressed to another node, and the connection is then closed. */
  serveTcpPing({ node, seqNo }: Ping): AckResp | undefined {
    if (node !== '' && node !== this.#state.name) return undefined;
    return { type: 'ackResp', seqNo, payload: new Uint8Array() };
  }

  /** Handles the response to a TCP exchange (push/pull or ping) that `takeOutput` requested earlier. */
  exchangeCompleted(id: number, reply: ExchangeResponse, now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    const pending = closeExchange(state, id);
    if (pending.type === 'tcpPing') {
      if (reply.type === 'ackResp' && reply.seqNo === pending.seqNo) {
        onTcpAck(state, pending.seqNo);
      }
    } else if (reply.type === 'pushPull') {
      onPushPullResponse(state, pending, reply);
    } else {
      onPushPullFailure(state, pending, 'expected a push/pull response, got an ack');
    }
  }

  /** Handles an exchange that failed, timed out or returned an error. */
  exchangeFailed(id: number, reason: string, now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    const pending = closeExchange(state, id);
    if (pending.type === 'pushPull') onPushPullFailure(state, pending, reason);
  }

  /** Reports a `joined` or `joinFailed` event for each endpoint. Retries the endpoints while this node has no peers. */
  join(endpoints: readonly Endpoint[], now: number): void {
    advanceClock(this.#state, now);
    join(this.#state, endpoints);
  }

  /** Attempts a push/pull with each endpoint once, without retrying. */
  reconnect(endpoints: readonly Endpoint[], now: number): void {
    advanceClock(this.#state, now);
    for (const to of endpoints) reconnectTo(this.#state, to);
  }

  /** Leaves the pool permanently. Takes a few seconds, then emits `leaveFinished`. */
  leave(now: number): void {
    advanceClock(this.#state, now);
    beginLeave(this.#state);
  }

  /** Announces that the process is about to stop without leaving the pool. */
  stopping(now: number): void {
    advanceClock(this.#state, now);
    announceStop(this.#state);
  }

  /** Marks a failed member as left. With `prune`, also removes it immediately. */
  forceLeave(name: string, options: { readonly prune: boolean }, now: number): void {
    advanceClock(this.#state, now);
    forceLeave(this.#state, name, options.prune);
  }

  /** Removes a failed or left member from this node's list, without telling the others. */
  prune(name: string, now: number): void {
    advanceClock(this.#state, now);
    const member = this.#state.members.get(name);
    const isDown = member?.status === 'failed' || member?.status === 'left';
    if (isDown && name !== this.#state.name) eraseMember(this.#state, member);
  }

  /** Throws INVALID_ARGUMENT if the encoded tags exceed 512 bytes. */
  setTags(tags: ReadonlyMap<string, string>, now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    const { self } = state.nodes;
    self.meta = encodeTags(tags);
    raiseIncarnation(state, self.incarnation);
    memberUpdated(state, self);
    broadcastSelf(state);
  }

  /** Changes this node's advertised endpoint. */
  moveTo(endpoint: Endpoint, now: number): void {
    advanceClock(this.#state, now);
    moveTo(this.#state, endpoint);
  }

  /** Sends an event to all members, including this node. Throws INVALID_ARGUMENT if the event is too large. */
  userEvent(event: Omit<UserEvent, 'type' | 'ltime'>, now: number): void {
    advanceClock(this.#state, now);
    sendUserEvent(this.#state, event);
  }

  /**
   * Sends a query to the members. Responses arrive as events with the returned ID, followed by `queryFinished`. See
   * startQuery.
   */
  query(request: QueryRequest, now: number): number {
    advanceClock(this.#state, now);
    return startQuery(this.#state, request, 'application');
  }

  /** Asks all members to change or list their keys. Each response arrives as a `keyResponse` event. */
  queryKeys(operation: KeyOperation, key: Uint8Array, now: number): number {
    advanceClock(this.#state, now);
    const payload = encodeSerfMessage({ type: 'keyRequest', key });
    const name = keyQueries[operation];
    return startQuery(this.#state, { name, payload, wantsAck: true }, 'keys');
  }

  /** Responds to a `query` event if the query is still open. */
  respond(queryId: number, payload: Uint8Array, now: number): 'sent' | 'tooLate' | 'tooLong' {
    const state = this.#state;
    advanceClock(state, now);
    const query = closeQuery(state, queryId);
    if (query === undefined) return 'tooLate';
    return respond(state, query, payload) ? 'sent' : 'tooLong';
  }

  /** Responds to a `keyQuery` event, truncating the key list if it does not fit. */
  respondKeys(queryId: number, response: KeyResponse, now: number): 'sent' | 'tooLate' {
    const state = this.#state;
    advanceClock(state, now);
    const query = closeQuery(state, queryId);
    if (query === undefined) return 'tooLate';
    respondKeys(state, query, response);
    return 'sent';
  }

  /** Returns and clears the queued output: packets to send, TCP exchanges to start, events and snapshot records. */
  takeOutput(): GossipOutput {
    this.#persistClocks();
    return this.#state.outbox.take();
  }

  /** Returns all members, including this node. */
  members(): readonly Member[] {
    const state = this.#state;
    return Array.from(state.members.values(), (member) => toMember(state, member));
  }

  /** Estimated round-trip time between two members in milliseconds, or undefined if unknown. */
  estimatedRttMs(from: string, to: string): number | undefined {
    const a = this.#coordinateOf(from);
    const b = this.#coordinateOf(to);
    return a === undefined || b === undefined ? undefined : estimatedRttMs(a, b);
  }

  status(): GossipStatus {
    return buildStatus(this.#state);
  }

  #coordinateOf(name: string): Coordinate | undefined {
    const { coordinates, name: self } = this.#state;
    return name === self ? coordinates.own : coordinates.of(name);
  }

  #persistClocks(): void {
    for (const name of clockNames) {
      // The clock holds the next Lamport time, so subtract 1 to persist the last time used, as Serf agents do.
      const ltime = this.#state.clocks[name].time - 1;
      if (ltime === this.#persisted[name]) continue;
      this.#persisted[name] = ltime;
      this.#state.outbox.persist({ type: recordTypes[name], ltime });
    }
  }
}

const clockNames: readonly ClockName[] = ['member', 'event', 'query'];

const recordTypes = { member: 'clock', event: 'eventClock', query: 'queryClock' } as const;

function runDeadlines(state: GossipState): void {
  continueProbe(state);
  sendNacks(state);
  expireSuspicions(state);
  const vote = expireQueries(state);
  if (vote !== undefined) finishVote(state, vote);
  repeatJoinIntent(state);
  repeatClaim(state);
  continueLeave(state);
}

function runPeriodicTasks(state: GossipState): void {
  const { settings, lifeCycle } = state;
  if (isDue(state, 'probeAt', settings.probeIntervalMs)) startProbe(state);
  if (isDue(state, 'gossipAt', settings.gossipIntervalMs)) gossip(state);
  if (isDue(state, 'reapAt', settings.reapIntervalMs)) {
    reapMembers(state);
    reapIntents(state);
  }
  if (lifeCycle.type !== 'running') return;
  if (isDue(state, 'pushPullAt', pushPullIntervalMs(state))) startPeriodicPushPull(state);
  if (isDue(state, 'reconnectAt', settings.reconnectIntervalMs)) reconnect(state);
  retrySeeds(state);
}

function buildStatus(state: GossipState): GossipStatus {
  const { clocks, queues, outbox } = state;
  const members = { alive: 0, leaving: 0, left: 0, failed: 0 };
  for (const { status } of state.members.values()) members[status] += 1;
  return {
    incarnation: state.nodes.self.incarnation,
    healthScore: state.awareness.score,
    members,
    suspects: state.nodes.suspects().size,
    clock: clocks.member.time,
    eventClock: clocks.event.time,
    queryClock: clocks.query.time,
    queued: {
      memberlist: queues.memberlist.length,
      intents: queues.intents.length,
      queries: queues.queries.length,
      events: queues.events.length,
    },
    refused: outbox.refused,
    dropped: outbox.dropped,
  };
}
