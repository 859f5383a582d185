import { createHash } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { clusterService } from '../../../api/services.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { bytesOf } from '../../../shared/keys/byte-string.ts';
import { commit, version } from '../../../shared/version.ts';
import { type StoreView, treesOf } from '../../kv/store-state.ts';
import type { Journal, JournalEvent } from '../../observability/journal.ts';
import type { Statistics, StatisticsBucket } from '../../observability/operation-statistics.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import type { ClusterMembership, NodeAdministration } from './cluster-service.ts';
import { hideKeysInEvent, hideKeysInLog, hideKeysInSettings } from './hide-key-names.ts';

const limits = {
  logEntriesMax: 1000,
  logEntriesDefault: 20,
  logLinesMax: 500,
  appliedMs: 5000,
  eventBytes: 200,
  bucketBytes: 400,
  /** A stream fails when more than this many items are queued for a slow client. */
  waitingMax: 10_000,
} as const;

export interface ObservationOptions {
  readonly node: LocalNode;
  readonly inspection: LogInspection;
  readonly administration: NodeAdministration;
  readonly membership: ClusterMembership;
  readonly journal: Journal;
  readonly statistics: Statistics;
  readonly authorization: Pick<Authorization, 'policy'>;
}

const requires = { type: 'cluster', actions: ['observe', 'admin'] } as const;

/** The read-only methods of mokv.v1.Cluster. */
export function observationRpcs(options: ObservationOptions): Rpc[] {
  const { node, inspection, membership, statistics } = options;
  return [
    serverStream({
      method: clusterService.events,
      isEndless: true,
      requires,
      handle: (request, stream, { caller }) => streamEvents(options, caller.user, request, stream),
    }),
    serverStream({
      method: clusterService.stats,
      isEndless: true,
      requires,
      handle: (request, stream) => streamStatistics(statistics, request, stream),
    }),
    unary({
      method: clusterService.hash,
      requires,
      handle: (request, { caller }) => hash(options, caller, request),
    }),
    unary({
      method: clusterService.raftLog,
      requires,
      handle: ({ count }) => raftLog(node, inspection, count),
    }),
    unary({
      method: clusterService.nodeInfo,
      requires,
      handle: ({ logLines }, { caller }) => nodeInfo(options, caller.user, logLines),
    }),
    unary({
      method: clusterService.okToStop,
      onLeader: true,
      isIdempotent: true,
      requires,
      handle: ({ nodeIds }) => {
        if (nodeIds.length > 0) return membership.okToStop(nodeIds);
        throw new MokvError('INVALID_ARGUMENT', 'at least one node ID is required');
      },
    }),
  ];
}

function streamEvents(
  { node, journal, authorization }: ObservationOptions,
  user: string,
  { after, follow, last }: mokv.v1.ClusterEventsRequest,
  stream: ResponseStream<mokv.v1.IClusterEvent>,
): Promise<void> {
  const past = journal.after(after);
  const feed = {
    past: last === 0 ? past : past.slice(-last),
    follow,
    subscribe: (listener: (event: JournalEvent) => void) => journal.follow(listener),
    toResponse: (event: JournalEvent): mokv.v1.IClusterEvent => {
      const { text, cause = '', fields } = hideKeysInEvent(event, authorization.policy, user);
      return { ...event, nodeId: node.id, text, cause, fields: { ...fields } };
    },
    responseBytes: limits.eventBytes,
  };
  return sendFeed(feed, stream);
}

function streamStatistics(
  statistics: Statistics,
  request: mokv.v1.StatsRequest,
  stream: ResponseStream<mokv.v1.IStatsBucket>,
): Promise<void> {
  const feed = {
    past: statistics.last(request.seconds),
    follow: request.follow,
    subscribe: (listener: (bucket: StatisticsBucket) => void) => statistics.follow(listener),
    toResponse: (bucket: StatisticsBucket): mokv.v1.IStatsBucket => bucket,
    responseBytes: limits.bucketBytes,
  };
  return sendFeed(feed, stream);
}

async function hash(
  { node, inspection }: ObservationOptions,
  caller: Caller,
  { index, contents }: mokv.v1.HashRequest,
): Promise<mokv.v1.IHashResponse> {
  if (index > 0) await inspection.whenApplied(index, limits.appliedMs);
  const view = node.read(caller).view();
  const requestedIndex = index === 0 ? view.appliedIndex : index;
  const applied = index === 0 ? Number(view.appliedHash) : inspection.hashAt(index);
  if (applied === undefined) {
    throw new MokvError('CONDITION_FAILED', `the hash at index ${index} is no longer available`, {
      hint: 'request a newer index, or the current applied index',
    });
  }
  return {
    nodeId: node.id,
    index: requestedIndex,
    revision: view.revision,
    appliedHash: applied.toString(16).padStart(14, '0'),
    ...(contents
      ? { contentsHash: await contentsHash(view, node), contentsIndex: view.appliedIndex }
      : {}),
  };
}

/** Hashes the length and bytes of every key and value, yielding periodically so that other calls are served. */
async function contentsHash(view: StoreView, { pacer, views }: LocalNode): Promise<string> {
  using held = views.read(treesOf(view));
  const digest = createHash('sha256');
  const lengths = Buffer.alloc(8);
  const slices = pacer.slices('call');
  for (const [key, { value }] of view.entries()) {
    lengths.writeUInt32BE(key.length, 0);
    lengths.writeUInt32BE(value.length, 4);
    digest.update(lengths).update(bytesOf(key)).update(bytesOf(value));
    if (slices.isOver()) await slices.next();
    held.throwIfCancelled();
  }
  return digest.digest('hex');
}

function raftLog(
  node: LocalNode,
  inspection: LogInspection,
  count: number,
): mokv.v1.IRaftLogResponse {
  const { commitIndex } = node.status().raft;
  const wanted = Math.min(count || limits.logEntriesDefault, limits.logEntriesMax);
  const { entries, firstIndex } = inspection.lastEntries(wanted);
  return {
    entries: entries.map((entry) => ({ ...entry, committed: entry.index <= commitIndex })),
    firstIndex,
  };
}

async function nodeInfo(
  { node, administration, statistics, authorization }: ObservationOptions,
  user: string,
  logLines: number,
): Promise<mokv.v1.INodeInfoResponse> {
  const { configuration, certificates, connected = [] } = await administration.facts();
  const isAdmin = authorization.policy.allowsCluster(user, 'admin');
  const lines = logLines === 0 ? [] : administration.logLines(limits.logLinesMax);
  const log = isAdmin ? lines : hideKeysInLog(lines, configuration['acl-policy-file']);
  const { rss, heapUsed } = process.memoryUsage();
  const [last] = statistics.last(1);
  return {
    nodeId: node.id,
    version,
    commit,
    nodeVersion: process.version,
    pid: process.pid,
    configuration: isAdmin ? { ...configuration } : hideKeysInSettings(configuration),
    connected: [...connected],
    log: log.slice(Math.max(0, log.length - logLines)),
    loopDelayP99Us: last?.loopDelayUs ?? 0,
    heapBytes: heapUsed,
    rssBytes: rss,
    logLevel: administration.logLevel,
    certificates: [...certificates],
  };
}

/** A stream of items, such as events, with recent history. */
export interface Feed<Item, Response> {
  readonly past: readonly Item[];
  /** Whether to keep streaming new items until the client cancels. */
  readonly follow: boolean;
  /** Subscribes to new items and returns an unsubscribe function. */
  subscribe(listener: (item: Item) => void): () => void;
  toResponse(item: Item): Response;
  /** The approximate size of a response. */
  readonly responseBytes: number;
}

/** Sends the past items and, with `follow`, each new one. Rejects with RESOURCE_EXHAUSTED if the caller is too slow. */
async function sendFeed<Item, Response>(
  feed: Feed<Item, Response>,
  stream: ResponseStream<Response>,
): Promise<void> {
  const waiting = [...feed.past];
  let arrived: (() => void) | undefined;
  const unsubscribe = feed.subscribe((item) => {
    waiting.push(item);
    arrived?.();
  });
  try {
    for (;;) {
      await send(waiting, feed, stream);
      // Send items that arrived during the last write now, rather than when the next item arrives.
      if (waiting.length > 0) continue;
      if (!feed.follow || stream.cancelled) return;
      const next = new Promise<void>((resolve) => {
        arrived = resolve;
      });
      await race(stream.whenCancelled(), next);
    }
  } finally {
    unsubscribe();
  }
}

async function send<Item, Response>(
  waiting: Item[],
  { toResponse, responseBytes, past }: Feed<Item, Response>,
  stream: ResponseStream<Response>,
): Promise<void> {
  for (const item of waiting.splice(0)) {
    if (stream.cancelled) return;
    if (!stream.write(toResponse(item), responseBytes)) await stream.drained();
    if (waiting.length > Math.max(limits.waitingMax, past.length)) {
      throw new MokvError('RESOURCE_EXHAUSTED', 'the client is reading the stream too slowly');
    }
  }
}

/** Read-only access to the Raft log and state hashes for operators, implemented in start/inspection.ts. */
export interface LogInspection {
  /** The running hash after this index was applied; undefined if it has been evicted or is not applied yet. */
  hashAt(index: number): number | undefined;
  /** Resolves once the node has applied this index. Rejects with DEADLINE_EXCEEDED after `timeoutMs`. */
  whenApplied(index: number, timeoutMs: number): Promise<void>;
  /** Returns the last `count` Raft log entries, oldest first, along with the log's first index. */
  lastEntries(count: number): {
    readonly entries: readonly LogEntry[];
    readonly firstIndex: number;
  };
}

/** The metadata of a log entry, without its content. */
export type LogEntry = Omit<mokv.v1.RaftLogEntry, 'committed'>;
