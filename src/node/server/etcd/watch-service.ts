import { setTimeout as delay } from 'node:timers/promises';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { isNotLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { isEmpty } from '../../kv/key-range.ts';
import { PacedTicker } from '../../runtime/pacer/paced-ticker.ts';
import { checkNotDiverged, invalid } from '../errors.ts';
import { usesKeys } from '../grpc/call-audit.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { bidiStream, type Rpc } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { WatchPermit } from '../store/store-service.ts';
import type { EventBatch } from '../watch/event-batch.ts';
import type { Watch } from '../watch/watch.ts';
import { formatWithHint, isCompacted, isNodeOverload, revisionError } from './errors.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod } from './method.ts';
import { parseKey, toKeyRange } from './operations.ts';
import { eventEncoder, splitIntoFragments, UnfinishedResponse } from './watch-responses.ts';

const limits = {
  /** How often a watch stream rechecks that the node has a leader. */
  tickMs: 1000,
  /** A watch with progress_notify gets a notification after this many ticks without events. */
  progressTicks: 5,
  /** Delay between attempts to initialize the etcd API (`Member.ready`) while there is no leader. */
  retryMs: 100,
} as const;

/** The watch ID used in stream-wide responses and for rejected watches. */
const noWatch = -1n;

export const watchMethod = {
  ...etcdMethod('/etcdserverpb.Watch/Watch', pb.WatchRequest, pb.WatchResponse),
  requestStream: true,
  responseStream: true,
};

/** Implements etcdserverpb.Watch. */
export function watchRpc(context: EtcdContext): Rpc {
  const ticker = new PacedTicker(context.node.pacer, limits.tickMs);
  return bidiStream({
    method: watchMethod,
    endlessAs: 'watch',
    ...usesKeys('watch'),
    handle: (requests, stream, call) =>
      new WatchStream(context, call, stream).run(requests, ticker),
  });
}

interface OpenWatch {
  readonly id: bigint;
  readonly request: pb.IWatchCreateRequest;
  readonly watch: Watch;
  readonly permit: WatchPermit;
  readonly encode: (batch: EventBatch) => Buffer;
  idleTicks: number;
  /** The revision from which the client would resume on another node. */
  knownRevision: number;
}

/**
 * The watches on one stream. A failed watch is canceled individually, because a stream error would terminate them all.
 */
class WatchStream {
  readonly #context: EtcdContext;
  readonly #call: ServedCall;
  readonly #stream: ResponseStream<Uint8Array>;
  readonly #open = new Map<bigint, OpenWatch>();
  readonly #ended = Promise.withResolvers<void>();
  #unfinished: UnfinishedResponse | undefined;
  #nextId = 0n;
  #isProgressRequested = false;
  #isHalfClosed = false;
  #isEnded = false;

  constructor(context: EtcdContext, call: ServedCall, stream: ResponseStream<Uint8Array>) {
    this.#context = context;
    this.#call = call;
    this.#stream = stream;
  }

  /** Resolves when the client cancels, or has half-closed the stream and has no watches left. */
  async run(requests: AsyncIterable<pb.WatchRequest>, ticker: PacedTicker): Promise<void> {
    this.#context.member.checkLeader(this.#call);
    using _ticks = ticker.add(() => this.#tick());
    this.#stream.beforeTerminate(() => this.#sendFinalProgress());
    this.#serve(requests).catch(this.#ended.reject);
    void this.#stream.whenCancelled().then(this.#ended.resolve);
    try {
      await this.#ended.promise;
    } finally {
      this.#isEnded = true;
      for (const open of this.#open.values()) this.#close(open);
    }
  }

  async #serve(requests: AsyncIterable<pb.WatchRequest>): Promise<void> {
    const { member, node } = this.#context;
    // Retry instead of returning a "no leader" error. etcd clients abandon a watch on that error, even if they did not
    // set the require-leader option.
    while (!(member.isReady || this.#isEnded)) {
      await member
        .ready(this.#call)
        .catch((error: unknown) =>
          isNotLeaderError(error) ? delay(limits.retryMs) : Promise.reject(error),
        );
    }
    for await (const { createRequest, cancelRequest, progressRequest } of requests) {
      checkNotDiverged(node);
      const needsCurrentRevision = progressRequest || createRequest?.startRevision === 0;
      const currentRevision = needsCurrentRevision ? await member.currentRevision() : 0;
      await this.#stream.waitForCapacity();
      if (this.#isEnded) return;
      if (createRequest)
        this.#create(createRequest, Math.max(currentRevision, node.summary.revision));
      else if (cancelRequest) this.#cancel(cancelRequest.watchId ?? 0n, {});
      else if (progressRequest) this.#isProgressRequested = true;
      this.#flushProgress();
    }
    this.#isHalfClosed = true;
    this.#endIfDone();
  }

  #create(request: pb.IWatchCreateRequest, currentRevision: number): void {
    try {
      const open = this.#openWatch(request, this.#permit(request), currentRevision);
      this.#open.set(open.id, open);
      this.#send({
        header: this.#context.member.header(currentRevision),
        watchId: open.id,
        created: true,
      });
    } catch (error) {
      // A canceled watch is lost, whereas the client resumes a failed stream, with all its watches, on another node.
      if (
        isNodeOverload(error) &&
        this.#context.node.status().raft.configuration.servers.length > 1
      ) {
        this.#sendFinalProgress();
        throw error;
      }
      const cancelReason = formatCancelReason(error);
      this.#send({ watchId: noWatch, created: true, canceled: true, cancelReason });
    }
  }

  #permit({ key, rangeEnd, startRevision, watchId }: pb.IWatchCreateRequest): WatchPermit {
    const range = toKeyRange(parseKey(key?.length ? key : Buffer.of(0)), rangeEnd);
    if ((startRevision ?? 0) < 0) throw revisionError('compacted');
    if (isEmpty(range)) throw invalid('mvcc: watcher range is empty');
    if (watchId && this.#open.has(watchId))
      throw invalid('mvcc: duplicate watch ID provided on the WatchStream');
    return this.#context.store.watch(this.#call, range, 'refuse');
  }

  #openWatch(
    request: pb.IWatchCreateRequest,
    permit: WatchPermit,
    currentRevision: number,
  ): OpenWatch {
    const { store } = this.#context;
    const open: OpenWatch = {
      request,
      permit,
      id: request.watchId || this.#freeId(),
      encode: eventEncoder(request),
      idleTicks: 0,
      knownRevision: request.startRevision || currentRevision,
      watch: store.watchHub.open(permit.permission, request.startRevision || currentRevision + 1, {
        waitForCapacity: (bytes) =>
          this.#unfinished
            ? this.#unfinished.waitForCapacity(open.id)
            : this.#stream.waitForCapacity(bytes),
        isStalled: () => this.#stream.isStalled(),
        send: (batch) => this.#deliver(open, batch),
        // Nothing to poll per watch: `#tick` periodically checks the node's status for the whole stream.
        poll: () => {},
        end: (reason) => this.#watchEnded(open, reason),
      }),
    };
    return open;
  }

  #freeId(): bigint {
    while (this.#open.has(this.#nextId)) this.#nextId += 1n;
    this.#nextId += 1n;
    return this.#nextId - 1n;
  }

  #deliver(open: OpenWatch, batch: EventBatch): void {
    const piece = open.encode(batch);
    if (batch.isPartial) {
      this.#unfinished ??= new UnfinishedResponse(open.id, this.#call);
      this.#unfinished.add(piece);
      return;
    }
    const pieces = [...(this.#unfinished?.pieces ?? []), piece].filter(({ length }) => length > 0);
    if (pieces.length > 0) this.#sendEvents(open, batch.lastRevision, pieces);
    this.#dropUnfinished(open);
    this.#flushProgress();
  }

  #dropUnfinished({ id }: OpenWatch): void {
    if (this.#unfinished?.watchId !== id) return;
    this.#unfinished[Symbol.dispose]();
    this.#unfinished = undefined;
  }

  #sendEvents(open: OpenWatch, revision: number, pieces: Buffer[]): void {
    open.idleTicks = 0;
    open.knownRevision = revision;
    const header = this.#context.member.header(revision);
    const parts = open.request.fragment ? splitIntoFragments(pieces) : [pieces];
    for (const part of parts) {
      this.#send({ header, watchId: open.id, fragment: part !== parts.at(-1) }, part);
    }
  }

  #watchEnded({ id, permit }: OpenWatch, reason: unknown): void {
    const { node, member } = this.#context;
    const compactRevision = node.summary.history.compactedRevision + 1;
    if (isCompacted(reason)) this.#cancel(id, { header: member.header(0), compactRevision });
    else if (reason instanceof MokvError && reason.code === 'PERMISSION_DENIED') {
      permit.failed(reason);
      this.#cancel(id, { cancelReason: formatCancelReason(reason) });
    } else this.#ended.reject(reason);
    this.#flushProgress();
  }

  #cancel(watchId: bigint, why: pb.IWatchResponse): void {
    const open = this.#open.get(watchId);
    if (open === undefined) return;
    this.#send({ watchId, canceled: true, ...why });
    this.#close(open);
    this.#endIfDone();
  }

  #close(open: OpenWatch): void {
    open.watch[Symbol.dispose]();
    open.permit[Symbol.dispose]();
    this.#dropUnfinished(open);
    this.#open.delete(open.id);
  }

  /** Ends the stream once the client has half-closed it and no watches remain. Some clients never cancel the stream. */
  #endIfDone(): void {
    if (this.#isHalfClosed && this.#open.size === 0) this.#ended.resolve();
  }

  /** Responds to a pending progress request once all outstanding events have been sent. */
  #flushProgress(): void {
    if (!this.#isProgressRequested) return;
    for (const { watch } of this.#open.values()) if (watch.isDue) return;
    if (!this.#context.store.watchHub.canReportProgress) return;
    this.#isProgressRequested = false;
    this.#sendProgress();
  }

  /** Sends a stream-wide progress notification if every watch has caught up to the current revision. */
  #sendProgress(): void {
    const all = [...this.#open.values()];
    if (all.length > 0 && all.every(({ watch }) => watch.isCaughtUp))
      this.#send({ watchId: noWatch });
  }

  /**
   * Sends a final progress notification before the stream is aborted. The client resumes on another node from the last
   * revision it received, which might otherwise be old enough to have been compacted.
   */
  #sendFinalProgress(): void {
    const { node, store } = this.#context;
    // A stale or diverged node must not report progress. Having no known leader is acceptable, because a node that is
    // shutting down has just transferred leadership and may not know its successor yet.
    if (node.freshness.isStale || node.isDiverged) return;
    if (
      [...this.#open.values()].some(({ knownRevision }) =>
        store.watchHub.needsProgress(knownRevision),
      )
    )
      this.#sendProgress();
  }

  #tick(): void {
    const { member, store } = this.#context;
    try {
      // Fail the stream if this node has diverged or been removed. The check is needed only for a stream without
      // watches, because the watch hub already terminates open watches in those cases, at lower cost.
      const end = this.#open.size === 0 ? store.watchHub.terminalError() : undefined;
      if (end !== undefined) throw end;
      member.checkLeader(this.#call);
    } catch (error) {
      this.#ended.reject(error);
      return;
    }
    this.#flushProgress();
    this.#notifyIdleWatches();
  }

  #notifyIdleWatches(): void {
    const { node, store } = this.#context;
    const canNotify = store.watchHub.canReportProgress && this.#stream.isReady;
    for (const [watchId, open] of this.#open) {
      open.idleTicks += 1;
      if (!(open.request.progressNotify && canNotify && open.watch.isCaughtUp)) continue;
      const isTime = open.idleTicks % limits.progressTicks === 0;
      if (!(isTime || store.watchHub.needsProgress(open.knownRevision))) continue;
      this.#send({ watchId });
      open.knownRevision = node.summary.revision;
    }
  }

  #send(response: pb.IWatchResponse, events: readonly Uint8Array[] = []): void {
    const header = response.header ?? this.#context.member.header();
    const head = pb.WatchResponse.encode({ ...response, header }).finish();
    const message = Buffer.concat([head, ...events]);
    this.#stream.write(message, message.length);
  }
}

function formatCancelReason(error: unknown): string {
  if (!(error instanceof MokvError)) throw error;
  if (error.code !== 'PERMISSION_DENIED') return formatWithHint(error);
  return 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
}
