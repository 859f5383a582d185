import { EventEmitter } from 'node:events';
import { mokv } from '../../../src/api/gen/messages.js';
import { prefixBytes } from '../../../src/api/message-frame.ts';
import { keysService } from '../../../src/api/services.ts';
import { compilePolicy } from '../../../src/node/server/access/policy.ts';
import { ResponseStream } from '../../../src/node/server/grpc/response-stream.ts';
import { WatchCall } from '../../../src/node/server/mokv/watch-rpc.ts';
import { namedRange } from '../../../src/node/server/store/key-access.ts';
import { ReadPermission } from '../../../src/node/server/store/key-permissions.ts';
import { modelText } from '../../../src/pki/default-acl.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { callMemory } from '../../support/server/call-memory.ts';
import { ChangeStream } from '../checkers/change-stream.ts';
import { check } from '../checkers/violation.ts';
import type { RunningProcess } from '../world.ts';
import type { ClientOptions } from './client.ts';

const { Kind } = mokv.v1.WatchResponse;

const limits = {
  /** Mirrors the limit in src/node/server/watch/watch-hub.ts. Used only for a coverage mark. */
  eventsPerSendMax: 2048,
  /** Long enough for several event loop iterations. */
  turnsMs: 100,
} as const;

/** The key prefixes that each user can read. */
export const users = { root: [''], limited: ['k0', 'k2', 'quiet', 'x0', 'x/1', 'x/30'] } as const;

const policy = compilePolicy({
  modelFile: 'model.conf',
  model: modelText,
  policyFile: 'policy.csv',
  policy: Object.entries(users)
    .flatMap(([user, prefixes]) => prefixes.map((prefix) => `p, ${user}, ${prefix}*, consume\n`))
    .join(''),
});

/** Response buffers already written, used to detect sharing between watches. */
const written = new WeakSet<Buffer>();

interface Caller {
  readonly user: keyof typeof users;
  readonly request: mokv.v1.WatchRequest;
  /** The number of unread responses at which the reader applies backpressure. */
  readonly unreadMax: number;
  sent(response: mokv.v1.WatchResponse, read: () => void): void;
  ended(error: Error): void;
}

/** One call of mokv.v1.KV/Watch, served by the production code. The checkers see each response as it is written. */
export class ServedWatch {
  readonly process: RunningProcess;
  readonly #options: ClientOptions;
  readonly #caller: Caller;
  readonly #name: string;
  readonly #connection: Connection;
  readonly #call: WatchCall;
  /** The highest revision that clients had observed when the call started. */
  readonly #acknowledgedRevision: number;
  /** Undefined until the watch's start revision is known. */
  #changes: ChangeStream | undefined;
  /** The node's revision and snapshot index when the watch was created. */
  #created: { readonly revision: number; readonly snapshotIndex: number } | undefined;
  /** The node's revision at an earlier poll. */
  #lastPoll: { readonly revision: number; readonly atMs: number } | undefined;
  #roomSinceMs: number;
  #isOver = false;
  #wasBehind = false;

  constructor(options: ClientOptions, process: RunningProcess, caller: Caller) {
    const { number, world, watch } = options;
    const { user, request } = caller;
    this.process = process;
    this.#options = options;
    this.#caller = caller;
    this.#name = `watcher ${number} on ${process.machine.id}`;
    this.#acknowledgedRevision =
      watch.committedLog.history.revisionAt(watch.acknowledgedIndex) ?? 0;
    this.#roomSinceMs = world.scheduler.now;
    if (request.fromRevision > 0) this.#changes = this.#changesAfter(request.fromRevision - 1);
    this.#connection = new Connection(caller.unreadMax, (bytes, read) => this.#sent(bytes, read));
    const right = new ReadPermission(
      { policy },
      { user, reauthorize: () => undefined },
      namedRange(request.range),
      'omit',
    );
    this.#call = new WatchCall(process, right, request, this.#connection.stream);
    process.run(() => {
      process.call(
        () => this.#call.run(),
        (error) => error && this.#ended(error),
      );
    });
  }

  cancel(): void {
    this.process.enter(() => this.#connection.cancel());
  }

  /** I29: unless its reader applies backpressure, a watch either receives every change or is closed. */
  poll(): void {
    const { process } = this;
    if (this.#isOver || process.isPaused || !this.#connection.stream.isReady) return;
    if (this.#created) this.#notePassed();
    const due = this.#changes?.dueRevision;
    if (due === undefined) return;
    this.#options.watch.lags.checkMissingRevision(
      process,
      due,
      this.#roomSinceMs,
      () => `${this.#name} has buffer space but received no events or lag notification`,
    );
  }

  /** Treats the node's revision at the previous poll as processed, unless the watch has been blocked since. */
  #notePassed(): void {
    const { now } = this.#options.world.scheduler;
    const { node, awakeSinceMs } = this.process;
    const lastPoll = this.#lastPoll;
    if (lastPoll !== undefined && now - lastPoll.atMs < limits.turnsMs) return;
    if (lastPoll !== undefined && lastPoll.atMs > Math.max(this.#roomSinceMs, awakeSinceMs)) {
      this.#changes?.passed(lastPoll.revision);
    }
    this.#lastPoll = { revision: node.summary.revision, atMs: now };
  }

  #changesAfter(revision: number): ChangeStream {
    const { user, request } = this.#caller;
    const { keysOnly, previous, range } = request;
    const has = (key: string): boolean =>
      key.startsWith(range?.prefix ?? '') &&
      key >= (range?.start ?? '') &&
      (!range?.end || key < range.end) &&
      users[user].some((prefix) => key.startsWith(prefix));
    const { history } = this.#options.watch.committedLog;
    return new ChangeStream(this.#name, history, { has, keysOnly, previous }, revision);
  }

  #sent(bytes: Buffer, read: () => void): void {
    const { world } = this.#options;
    const response = keysService.watch.responseDeserialize(bytes.subarray(prefixBytes));
    const { kind, revision, events } = response;
    world.trace.record(world.scheduler.now, `watch ${Kind[kind]}`, this.process.machine.id, [
      this.#options.number,
      revision,
    ]);
    if (kind === Kind.CREATED) this.#begin(response);
    this.#changes?.sent(response);
    if (kind === Kind.CREATED || kind === Kind.PROGRESS) this.#checkFreshness(response);
    if (kind === Kind.CHANGES) this.#markChanges(response);
    if (kind === Kind.INITIAL && events.length > 0) world.marks.hit('watchedInitialKeys');
    if (written.has(bytes)) world.marks.hit('watchesSharedResponse');
    written.add(bytes);
    this.#caller.sent(response, () => {
      this.process.enter(() => {
        if (!this.#connection.stream.isReady) this.#roomSinceMs = world.scheduler.now;
        read();
      });
    });
  }

  #begin({ revision, behind }: mokv.v1.WatchResponse): void {
    const { world, watch } = this.#options;
    const { process } = this;
    check(
      this.#changes !== undefined || revision >= this.#acknowledgedRevision,
      'I17',
      () =>
        `${this.#name} started at revision ${revision}, but ${this.#acknowledgedRevision} was already acknowledged`,
    );
    this.#changes ??= this.#changesAfter(revision);
    const { snapshotIndex } = watch.viewOf(process);
    this.#created = { revision: process.node.summary.revision, snapshotIndex };
    if (behind) world.marks.hit('watchBeganBehind');
    if (revision < process.node.summary.revision) world.marks.hit('watchBeganInPast');
    if (revision > process.node.summary.revision) world.marks.hit('watchBeganInFuture');
  }

  /** Clients treat CREATED or PROGRESS without `behind` as proof that the node is up to date, so verify that. */
  #checkFreshness({ kind, behind }: mokv.v1.WatchResponse): void {
    const { process } = this;
    const { lags } = this.#options.watch;
    const what = (): string =>
      `${this.#name} received ${Kind[kind]}${behind ? ' with behind=true' : ''}`;
    if (!behind) lags.checkMissingRevision(process, process.node.summary.revision + 1, 0, what);
    else if (!this.#wasBehind) lags.checkWatchDisruption(process, what);
    this.#wasBehind ||= behind;
  }

  #markChanges({ revision, events, partial }: mokv.v1.WatchResponse): void {
    const { world, watch } = this.#options;
    const { marks } = world;
    const { process } = this;
    const { history } = watch.committedLog;
    const isLarge = (at: number): boolean =>
      (history.changeAt(at)?.events.length ?? 0) > limits.eventsPerSendMax;
    if (partial) marks.hit('watchedRevisionInParts');
    if (events.some(({ expired }) => expired)) marks.hit('watchedKeyExpired');
    if (this.#created === undefined || revision <= this.#created.revision) return;
    // Live changes are replayed for three reasons: a large revision, a snapshot install or a full queue.
    const { snapshotIndex } = watch.viewOf(process);
    const replayRevision = process.watchHub.watchOf(this.#call)?.replayRevision;
    if (isLarge(revision)) marks.hit('watchedLargeRevision');
    else if (snapshotIndex > this.#created.snapshotIndex) {
      const isInstalled = process.replica.summary.appliedIndex >= snapshotIndex;
      if (isInstalled && revision >= (history.revisionAt(snapshotIndex) ?? 0))
        marks.hit('watchOutlivedSnapshot');
    } else if (replayRevision !== undefined && !isLarge(replayRevision)) {
      marks.hit('watchCaughtUpAfterFullQueue');
    }
  }

  #ended(error: Error): void {
    const { world, watch } = this.#options;
    const { process } = this;
    this.#isOver = true;
    world.trace.record(world.scheduler.now, 'watch ended', process.machine.id, [
      this.#options.number,
      0,
    ]);
    if (!(error instanceof MokvError)) throw error;
    if (error.code === 'COMPACTED') {
      const { snapshotIndex } = watch.viewOf(process);
      const { appliedIndex } = process.replica.summary;
      this.#changes?.compacted(watch.committedLog.compactableRevision(appliedIndex, snapshotIndex));
      world.marks.hit(this.#created ? 'watchEndedAsCompacted' : 'watchRejectedAsCompacted');
    } else if (!this.#wasBehind) {
      watch.lags.checkWatchDisruption(
        process,
        () => `${this.#name} failed with "${error.message}"`,
      );
    }
    if (error.metadata.reason === 'behind')
      world.marks.hit(this.#created ? 'watchEndedAsBehind' : 'watchRejectedAsBehind');
    this.#caller.ended(error);
  }
}

/** A fake of the HTTP/2 stream underlying a call. */
class Connection extends EventEmitter {
  readonly transport = {
    memory: callMemory().connect('app'),
    movedBytes: 0,
    responseCopies: 1,
    giveUp: () => {},
    cutOff: () => {},
  };
  readonly stream: ResponseStream<Buffer>;
  cancelled = false;
  #unread = 0;
  #readAt = 0;
  readonly #send: (response: Buffer, read: () => void) => void;

  constructor(unreadMax: number, send: (response: Buffer, read: () => void) => void) {
    super();
    this.#send = send;
    const hasRoom = (): boolean => this.#unread < unreadMax;
    const isStalled = (): boolean => this.#unread > 0 && performance.now() - this.#readAt >= 30_000;
    // Most simulated values are too small to fill the stream's buffer, so also apply backpressure by response count.
    this.stream = new (class extends ResponseStream<Buffer> {
      override get isReady(): boolean {
        return super.isReady && hasRoom();
      }

      override isStalled(): boolean {
        return isStalled();
      }
    })(this);
  }

  sendHead(): void {}

  write(response: Buffer, read: () => void): void {
    if (this.cancelled) return;
    if (this.#unread === 0) this.#readAt = performance.now();
    this.#unread += 1;
    this.#send(response, () => {
      this.#unread -= 1;
      this.#readAt = performance.now();
      read();
    });
  }

  cancel(): void {
    this.cancelled = true;
    this.emit('cancelled');
  }
}
