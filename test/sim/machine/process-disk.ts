import { SnapshotReader } from '../../../src/node/kv/snapshot/snapshot-reader.ts';
import type { Store } from '../../../src/node/kv/store.ts';
import type { SnapshotMeta } from '../../../src/node/raft/entry.ts';
import type { Write } from '../../../src/node/raft/persistence.ts';
import type { Done, ReplicaDisk, Reserve } from '../../../src/node/replica/ports.ts';
import type { Pacer } from '../../../src/node/runtime/pacer/pacer.ts';
import { replicaDisk, saveSnapshot } from '../../../src/node/start/replica-disk.ts';
import type { Storage } from '../../../src/node/storage/storage.ts';
import type { RunningProcess, SnapshotReceivingDisk, World } from '../world.ts';

const limits = {
  encodeMeanMs: 60,
  loadMeanMs: 5,
  /** Long enough for reads, elections and more snapshots to arrive while a node has dropped its store. */
  withoutStoreMeanMs: 150,
} as const;

/** Wraps a process's production storage to report I/O to the checkers and to inject crashes. */
export class ProcessDisk implements SnapshotReceivingDisk {
  readonly #process: RunningProcess;
  readonly #world: World;
  readonly #storage: Storage;
  readonly #disk: ReplicaDisk;
  #isRenewing = false;
  #writingSinceMs: number | undefined;
  #lastWriteMs = 0;

  constructor(process: RunningProcess, storage: Storage, pacer: Pacer, world: World) {
    this.#process = process;
    this.#world = world;
    this.#storage = storage;
    this.#disk = replicaDisk(storage, pacer);
  }

  get writeMs(): number {
    const nowMs = this.#process.machine.clock.now();
    return Math.max(this.#lastWriteMs, nowMs - (this.#writingSinceMs ?? nowMs));
  }

  write(write: Write, done: Done<void>): void {
    const { machine } = this.#process;
    const { watch } = this.#world;
    if (!this.#process.isAlive || machine.reached('beforeWrite')) return;
    watch.writeStarted(this.#process, write);
    const sinceMs = machine.clock.now();
    this.#writingSinceMs = sinceMs;
    this.#call<void>(
      (written) => this.#disk.write(write, written),
      (error) => {
        this.#lastWriteMs = machine.clock.now() - sinceMs;
        this.#writingSinceMs = undefined;
        if (error === undefined) watch.writeDurable(machine, write);
        if (!machine.reached('afterWriteBeforeResponse')) done(error, undefined);
      },
    );
  }

  saveSnapshot(
    meta: SnapshotMeta,
    chunks: Iterable<Uint8Array>,
    done: Done<void>,
    isUrgent: () => boolean,
  ): void {
    const { scheduler, rng, profile } = this.#world;
    const save = () => this.#save(meta, chunks, done, isUrgent);
    // Delay the save to keep pages pinned, since a small store encodes in one step. Trials must not see these pauses.
    if (profile.pinnedBytesMax >= 1e9 || scheduler.now >= profile.safetyMs) save();
    else scheduler.after(rng.disk.exponential(limits.encodeMeanMs), () => this.#process.run(save));
  }

  #save(
    meta: SnapshotMeta,
    chunks: Iterable<Uint8Array>,
    done: Done<void>,
    isUrgent: () => boolean,
  ): void {
    const payload: Buffer[] = [];
    this.#call<void>(
      (saved) => this.#disk.saveSnapshot(meta, copiedTo(payload, chunks), saved, isUrgent),
      (error) => {
        if (error === undefined) {
          if (this.#process.replica.views.pausedMs > 0) this.#world.marks.hit('applyingPaused');
          this.#world.watch.snapshotWritten(this.#process, meta, storeOf(meta, payload));
        }
        if (!this.#process.machine.reached('snapshotSaved')) done(error, undefined);
      },
    );
  }

  keepSnapshot(index: number): void {
    this.#disk.keepSnapshot(index);
  }

  loadSnapshot(meta: SnapshotMeta, done: Done<Store>, reserve: Reserve): void {
    const { scheduler, rng, watch, profile, marks } = this.#world;
    const process = this.#process;
    const reserveInLoop: Reserve = (needed, proceed) => {
      const bytes = profile.holdsOneStore ? process.replica.memory.bytes : needed.bytes;
      process.run(() =>
        reserve({ ...needed, bytes }, (error) => {
          const { hasStore } = process.replica;
          if (!hasStore) marks.hit('storeDroppedForSnapshot');
          const delayMs = hasStore ? 0 : rng.disk.exponential(limits.withoutStoreMeanMs);
          scheduler.after(delayMs, () => process.enter(() => proceed(error, undefined)));
        }),
      );
    };
    this.#call<Store>(
      (loaded) => this.#disk.loadSnapshot(meta, loaded, reserveInLoop),
      (error, store) => {
        if (store !== undefined) watch.snapshotLoaded(this.#process, meta, store);
        scheduler.after(rng.disk.exponential(limits.loadMeanMs), () => {
          this.#process.run(() => done(error, store));
        });
      },
    );
  }

  readSnapshot(meta: SnapshotMeta, done: Done<Buffer>): void {
    this.#process.call(async () => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of this.#storage.readSnapshot(meta)) chunks.push(chunk);
      return Buffer.concat(chunks);
    }, done);
  }

  receiveSnapshot(meta: SnapshotMeta, payload: Buffer, done: Done<void>): void {
    const verifier = new SnapshotReader(meta.index, 'verify');
    verifier.push(payload);
    verifier.checkEnd();
    this.#process.call(
      () => saveSnapshot(this.#storage, { ...meta, eraseThrough: meta.index }, [payload]),
      (error) => {
        if (!this.#process.machine.reached('snapshotReceived')) done(error, undefined);
      },
    );
  }

  /** Replaces the log files, as src/node/maintenance/verification/file-scrub.ts does when it finds corruption. */
  renewLog(): void {
    const process = this.#process;
    if (this.#isRenewing || !process.replica.hasStore) return;
    this.#isRenewing = true;
    process.replica.takeSnapshot((_, index) => {
      if (index === undefined) this.#isRenewing = false;
      else {
        process.call(
          () => this.#storage.renewLog(index),
          (error) => {
            this.#isRenewing = false;
            if (error === undefined) this.#world.marks.hit('logRenewed');
            else process.machine.failed(process, error);
          },
        );
      }
    });
  }

  #call<Result>(start: (done: Done<Result>) => void, done: Done<Result>): void {
    const work = () =>
      new Promise<Result | undefined>((resolve, reject) => {
        start((error, result) => (error === undefined ? resolve(result) : reject(error)));
      });
    this.#process.call(work, done);
  }
}

function* copiedTo(copies: Buffer[], chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const chunk of chunks) {
    copies.push(Buffer.from(chunk));
    yield chunk;
  }
}

function storeOf({ index }: SnapshotMeta, chunks: readonly Buffer[]): Store {
  const reader = new SnapshotReader(index);
  for (const chunk of chunks) reader.push(chunk);
  return reader.finish();
}
