import type { Random } from '../../../shared/random.ts';
import { encodeTags } from './codec/tags.ts';
import { copyEndpoint } from './endpoint.ts';
import { Awareness } from './memberlist/awareness.ts';
import { BroadcastQueue } from './memberlist/broadcast-queue.ts';
import { type NodeState, NodeTable } from './memberlist/node-table.ts';
import { pushPullIntervalMs } from './memberlist/push-pull.ts';
import { ownVsn } from './memberlist/versions.ts';
import type { Endpoint, LTime } from './messages.ts';
import { Outbox, type RestoredGossip } from './output.ts';
import { CoordinateClient } from './serf/coordinates.ts';
import { serfDelegate } from './serf/delegate.ts';
import { EventBuffer } from './serf/event-buffer.ts';
import { LamportClock } from './serf/lamport-clock.ts';
import { memberJoined } from './serf/members.ts';
import { isSameEvent } from './serf/user-events.ts';
import type { GossipSettings } from './settings.ts';
import type { GossipState, Timers } from './state.ts';

export interface GossipOptions {
  readonly name: string;
  /** This node's advertised UDP and TCP endpoint. An IPv4 address must be in 4-byte form. */
  readonly endpoint: Endpoint;
  readonly tags: ReadonlyMap<string, string>;
  readonly settings: GossipSettings;
  readonly random: Random;
  readonly now: number;
  /** The content of the snapshot file, if there is one. */
  readonly restored?: RestoredGossip;
}

/**
 * Creates a pool containing only this node, with restored clocks. Throws INVALID_ARGUMENT if the tags are too large.
 */
export function initialState(options: GossipOptions): GossipState {
  const { name, settings, random, now, restored } = options;
  const self = createSelfNode(options);
  const state: GossipState = {
    name,
    settings,
    random,
    outbox: new Outbox(),
    now,
    nodes: new NodeTable(self, random),
    delegate: serfDelegate,
    awareness: new Awareness(settings.awarenessMax),
    refutationRepeatedAt: Number.NEGATIVE_INFINITY,
    // Start at a random sequence number, because acks for pings sent before a restart may still arrive.
    probing: {
      current: undefined,
      nextSeqNo: Math.floor(random() * 2 ** 32),
      pingsForOthers: new Map(),
    },
    queues: {
      memberlist: new BroadcastQueue(),
      intents: new BroadcastQueue(),
      queries: new BroadcastQueue(),
      events: new BroadcastQueue(),
    },
    exchanges: new Map(),
    nextExchangeId: 1,
    timers: initialTimers(options),
    lifeCycle: { type: 'running' },
    joining: {
      seeds: [],
      seedRetryMs: 0,
      previousMembers: [],
      rejoin: [],
      repeatIntentAt: undefined,
    },
    members: new Map(),
    recentIntents: new Map(),
    clocks: { member: new LamportClock(), event: new LamportClock(), query: new LamportClock() },
    eventBuffer: new EventBuffer(isSameEvent),
    queryBuffer: new EventBuffer<number>((a, b) => a === b),
    openQueries: new Map(),
    nextOpenQueryId: 1,
    ownQueries: new Map(),
    nameConflict: undefined,
    formerEndpoints: [],
    coordinates: new CoordinateClient(random),
  };
  state.timers.pushPullAt = now + random() * pushPullIntervalMs(state);
  if (restored !== undefined) restore(state, restored);
  state.outbox.persist({ type: 'incarnation', incarnation: self.incarnation });
  memberJoined(state, self);
  return state;
}

function createSelfNode({ name, endpoint, tags, now, restored }: GossipOptions): NodeState {
  return {
    name,
    endpoint: copyEndpoint(endpoint),
    meta: encodeTags(tags),
    vsn: ownVsn,
    // Must exceed any incarnation that peers remember for this node (serf-wire §7.7), and must not be 0.
    incarnation: Math.min((restored?.incarnation ?? 0) + 1, 0xffff_ffff),
    status: { type: 'alive' },
    changedAt: now,
    staleAliveAnsweredAt: Number.NEGATIVE_INFINITY,
  };
}

/** The first probe and push/pull are jittered so that the nodes in a pool do not run in lockstep. */
function initialTimers({ settings, random, now }: GossipOptions): Timers {
  return {
    probeAt: now + random() * settings.probeIntervalMs,
    gossipAt: now + random() * settings.gossipIntervalMs,
    pushPullAt: now,
    reapAt: now + settings.reapIntervalMs,
    reconnectAt: now + settings.reconnectIntervalMs,
    seedsAt: now,
  };
}

/**
 * Restores the Lamport clocks and known members from the snapshot file. Must run before any packet is read (serf-wire
 * §7.12).
 */
function restore(state: GossipState, restored: RestoredGossip): void {
  const { member, event, query } = state.clocks;
  witnessStored(member, restored.clock);
  witnessStored(event, restored.eventClock);
  witnessStored(query, restored.queryClock);
  state.eventBuffer.ignoreBefore(restored.eventClock + 1);
  state.queryBuffer.ignoreBefore(restored.queryClock + 1);
  state.joining.previousMembers = restored.previous
    .map(({ endpoint }) => ({ endpoint, order: state.random() }))
    .toSorted((a, b) => a.order - b.order)
    .map(({ endpoint }) => endpoint);
  state.joining.rejoin = [...state.joining.previousMembers];
}

function witnessStored(clock: LamportClock, ltime: LTime): void {
  if (ltime > 0) clock.witness(ltime);
}
