import type { Footprint } from '../../../src/node/kv/footprint.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import { SnapshotReader } from '../../../src/node/kv/snapshot/snapshot-reader.ts';
import { Store } from '../../../src/node/kv/store.ts';
import type { SnapshotMeta } from '../../../src/node/raft/entry.ts';
import type { Server } from '../../../src/node/raft/membership/configuration.ts';
import type { RaftMessage } from '../../../src/node/raft/messages.ts';
import type { Write } from '../../../src/node/raft/persistence.ts';
import { Raft } from '../../../src/node/raft/raft.ts';
import { defaultRaftSettings, type RaftSettings } from '../../../src/node/raft/settings.ts';
import type { Done, ReplicaEvent, ReplicaPorts } from '../../../src/node/replica/ports.ts';
import { Replica } from '../../../src/node/replica/replica.ts';
import type { SnapshotLimits } from '../../../src/node/replica/snapshots.ts';
import { Pacer } from '../../../src/node/runtime/pacer/pacer.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { poolWithLimits } from '../server/memory-pool.ts';
import { bootstrapWrite, RaftDisk } from './raft-disk.ts';

const manyEntries = Number.MAX_SAFE_INTEGER;

/** A replica whose clock, event loop and disk are advanced manually by the test. */
export class ReplicaHarness {
  readonly disk = new RaftDisk();
  readonly snapshots = new Map<number, readonly Uint8Array[]>();
  readonly sent: RaftMessage[] = [];
  readonly failures: unknown[] = [];
  readonly events: ReplicaEvent[] = [];
  readonly restored: number[] = [];
  keptSnapshot = 0;
  readonly changes: RevisionChange[] = [];
  readonly replica: Replica;
  now = 0;
  /** The wall-clock time at the start. */
  wallOriginMs = 1_000_000;
  /** Time that only the monotonic clock misses. */
  suspendedMs = 0;
  peersReadBatches = true;
  /** Hook that controls when a snapshot save completes. */
  onSaving = (end: () => void): unknown => this.#deferred.push(end);
  /** Hook that controls when a snapshot load completes. */
  onLoading = (end: () => void): unknown => end();
  /** Overrides the memory footprint reported for a loaded snapshot. */
  snapshotFootprint: Footprint | undefined;
  #deferred: (() => void)[] = [];
  #timers: { readonly dueAt: number; readonly work: () => void }[] = [];
  #writing: { readonly write: Write; readonly done: Done<void> } | undefined;

  constructor(
    voters: readonly string[],
    {
      clusterVersion = 1,
      holdsVersion = false,
      settings = defaultRaftSettings,
      ...snapshotLimits
    }: Partial<SnapshotLimits> & {
      readonly clusterVersion?: number;
      readonly holdsVersion?: boolean;
      readonly settings?: RaftSettings;
    } = {},
  ) {
    const servers = voters.map(
      (id, position): Server => ({ id, address: `host:${position + 1}`, suffrage: 'voter' }),
    );
    this.disk.apply(bootstrapWrite({ servers }));
    this.replica = new Replica({
      id: 'n1',
      raft: new Raft({
        id: 'n1',
        address: 'host:1',
        settings,
        random: () => 0.5,
        clusterVersion,
        holdsVersion,
        durable: this.disk,
        now: 0,
      }),
      store: new Store(),
      memory: poolWithLimits({ log: settings.logBytesMax }, { calls: 2 ** 28 }),
      snapshotLimits: {
        logBytesMin: manyEntries,
        logBytesMax: manyEntries,
        logEntriesMax: manyEntries,
        ...snapshotLimits,
      },
      ports: this.#ports(),
    });
  }

  get write(): Write | undefined {
    return this.#writing?.write;
  }

  /** Runs one event loop iteration, executing all work deferred so far. */
  turn(): void {
    const deferred = this.#deferred;
    this.#deferred = [];
    for (const work of deferred) work();
  }

  tick(ms = 20): void {
    this.pass(ms);
    this.replica.tick();
  }

  pass(ms: number): void {
    this.now += ms;
    const due = this.#timers.filter(({ dueAt }) => dueAt <= this.now);
    this.#timers = this.#timers.filter(({ dueAt }) => dueAt > this.now);
    for (const { work } of due) work();
  }

  finishWrite(): void {
    const writing = this.#writing;
    if (writing === undefined) throw new Error('no write is under way');
    this.#writing = undefined;
    this.disk.apply(writing.write);
    writing.done(undefined, undefined);
  }

  failWrite(): void {
    this.#writing?.done(new MokvError('DISK', 'the disk is full'), undefined);
  }

  /** Runs the event loop and completes writes until the replica is idle. */
  settle(): void {
    for (let rounds = 0; this.#deferred.length > 0 || this.#writing !== undefined; rounds += 1) {
      if (rounds > 1000) throw new Error('the loop does not come to rest');
      this.turn();
      if (this.#writing !== undefined) this.finishWrite();
    }
  }

  /** Wins an election: the other nodes grant every vote. */
  lead(): void {
    for (let ticks = 0; this.replica.status().role !== 'leader'; ticks += 1) {
      if (ticks > 200) throw new Error('it was not elected');
      this.tick();
      this.settle();
      for (const message of this.sent.splice(0)) this.#grant(message);
      this.settle();
    }
  }

  #grant(message: RaftMessage): void {
    if (message.type !== 'preVote' && message.type !== 'requestVote') return;
    const { rpcId, to, toAddress, from, fromAddress, term } = message;
    const back = {
      rpcId,
      from: to,
      fromAddress: toAddress,
      to: from,
      toAddress: fromAddress,
      term,
    };
    this.replica.receive({ ...back, type: `${message.type}Response`, granted: true });
  }

  #ports(): ReplicaPorts {
    return {
      now: () => this.now,
      pacer: new Pacer(() => this.now),
      steadyNow: () => this.now + this.suspendedMs,
      wallClock: () => this.wallOriginMs + this.now + this.suspendedMs,
      defer: (work) => this.#deferred.push(work),
      later: (delayMs, work) => this.#timers.push({ dueAt: this.now + delayMs, work }),
      send: (message) => this.sent.push(message),
      readsBatches: () => this.peersReadBatches,
      fail: (error) => this.failures.push(error),
      observer: {
        raftEvent: (event) => this.events.push(event),
        writeDurable: () => undefined,
        snapshotSaved: () => undefined,
        snapshotRestored: ({ index }) => this.restored.push(index),
        changed: (changes) => this.changes.push(...changes),
        storeReplaced: () => undefined,
      },
      disk: {
        write: (write, done) => {
          this.#writing = { write, done };
        },
        saveSnapshot: (meta, chunks, done) => {
          this.saveSnapshot(
            meta,
            Array.from(chunks, (chunk) => Buffer.from(chunk)),
          );
          this.onSaving(() => done(undefined, undefined));
        },
        keepSnapshot: (index) => {
          this.keptSnapshot = index;
        },
        loadSnapshot: (meta, done, reserve) => {
          if (!this.snapshots.has(meta.index)) {
            this.onLoading(() => done(new Error('the snapshot is gone'), undefined));
            return;
          }
          const reader = new SnapshotReader(meta.index);
          for (const chunk of this.snapshots.get(meta.index) ?? []) reader.push(chunk);
          this.#deferred.push(() =>
            reserve(this.snapshotFootprint ?? reader.footprint, (error) =>
              this.onLoading(() => done(error, error ? undefined : reader.finish())),
            ),
          );
        },
      },
    };
  }

  saveSnapshot(meta: SnapshotMeta, chunks: readonly Uint8Array[]): void {
    this.snapshots.set(meta.index, chunks);
    this.disk.snapshot = meta;
  }
}
