import { cp, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, expect, it } from 'vitest';
import {
  allowSegments,
  entriesBetween,
  entry,
  hardState,
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
  snapshotMeta,
  Writer,
} from '../../../test/support/data-directory.ts';
import { scaledRuns } from '../../../test/support/run-length.ts';
import type { DurableState } from '../raft/persistence.ts';

afterEach(removeDataDirectories);

type Step =
  | { readonly type: 'append'; readonly count: number }
  | { readonly type: 'replace'; readonly back: number; readonly count: number }
  | { readonly type: 'vote'; readonly candidate: string }
  | { readonly type: 'compact'; readonly back: number; readonly trailing: number }
  | { readonly type: 'install'; readonly ahead: number }
  | { readonly type: 'restart' }
  | { readonly type: 'upgrade' };

const counts = fc.integer({ min: 0, max: 8 });
const steps: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ type: fc.constant('append' as const), count: counts }),
  fc.record({ type: fc.constant('replace' as const), back: counts, count: counts }),
  fc.record({ type: fc.constant('vote' as const), candidate: fc.constantFrom('n1', 'n2') }),
  fc.record({ type: fc.constant('compact' as const), back: counts, trailing: counts }),
  fc.record({ type: fc.constant('install' as const), ahead: counts }),
  fc.record({ type: fc.constant('restart' as const) }),
);

const someSteps = fc.array(steps, { maxLength: 20, size: 'max' });

it('matches an in-memory log after any writes and restarts, with and without segments', async () => {
  await fc.assert(
    fc.property(someSteps, someSteps, async (before, after) => {
      const dir = await newDataDirectory();
      const writer = new Writer((await openNode(dir)).storage);
      await writer.write({ hardState: hardState(1) });
      const run = new Run(dir, writer);
      const sequence: Step[] = [...before, { type: 'upgrade' }, ...after, { type: 'restart' }];
      for (const step of sequence) await run.take(step);
      await run.close();
    }),
    { numRuns: scaledRuns(15) },
  );
});

it('loads entries that retain no more memory than their records', async () => {
  const dir = await newDataDirectory();
  const { storage } = await openNode(dir);
  await new Writer(storage).write({ hardState: hardState(1), entries: entriesBetween(1, 10, 1) });
  await storage.close();
  const { entries } = await readDurableState(dir);
  expect(entries).toHaveLength(10);
  for (const { data } of entries) expect(data.buffer.byteLength).toBeLessThan(100);
});

/** Changes a storage together with a model, which holds the state that a start must find. */
class Run {
  readonly #dir: string;
  #writer: Writer;
  #state: DurableState = { hardState: hardState(1), snapshot: undefined, entries: [] };
  #lastIndex = 0;

  constructor(dir: string, writer: Writer) {
    this.#dir = dir;
    this.#writer = writer;
  }

  async take(step: Step): Promise<void> {
    const term = this.#state.hardState.term;
    switch (step.type) {
      case 'append':
        return this.#append(
          this.#state.entries,
          entriesBetween(this.#lastIndex + 1, this.#lastIndex + step.count, term),
        );
      case 'replace':
        return this.#replace(step.back, step.count);
      case 'vote':
        this.#state = { ...this.#state, hardState: hardState(term + 1, step.candidate) };
        return this.#writer.write({ hardState: this.#state.hardState });
      case 'compact':
        return this.#compact(this.#lastIndex - step.back, step.trailing);
      case 'install':
        return this.#install(this.#lastIndex + step.ahead + 1);
      case 'restart':
      case 'upgrade':
        return this.#restart(step.type === 'upgrade');
    }
  }

  close(): Promise<void> {
    return this.#writer.storage.close();
  }

  async #append(
    kept: DurableState['entries'],
    added: ReturnType<typeof entriesBetween>,
  ): Promise<void> {
    const replacing =
      kept === this.#state.entries
        ? {}
        : { hardState: this.#state.hardState, truncateFrom: this.#lastIndex + 1 };
    this.#state = { ...this.#state, entries: [...kept, ...added] };
    this.#lastIndex += added.length;
    await this.#writer.write({ entries: added, ...replacing });
  }

  async #replace(back: number, count: number): Promise<void> {
    const covered = this.#state.snapshot?.index ?? 0;
    const from = Math.max(this.#lastIndex - back, covered) + 1;
    const kept = this.#state.entries.filter(({ index }) => index < from);
    const term = this.#state.hardState.term + 1;
    this.#state = { ...this.#state, hardState: hardState(term) };
    this.#lastIndex = from - 1;
    await this.#append(kept, entriesBetween(from, from + count - 1, term));
  }

  async #compact(index: number, trailing: number): Promise<void> {
    const covering = this.#state.entries.find((candidate) => candidate.index === index);
    if (covering === undefined || index <= (this.#state.snapshot?.index ?? 0)) return;
    const snapshot = snapshotMeta(index, covering.term);
    await this.#writer.saveSnapshot(snapshot, Buffer.from(`state at ${index}`));
    const compactTo = index - trailing;
    const entries = this.#state.entries.filter((kept) => kept.index > compactTo);
    this.#state = { ...this.#state, snapshot, entries };
    await this.#writer.write({ compactTo });
  }

  async #install(index: number): Promise<void> {
    const snapshot = snapshotMeta(index, this.#state.hardState.term);
    await this.#writer.saveSnapshot(snapshot, Buffer.from(`state at ${index}`));
    this.#state = { ...this.#state, snapshot, entries: [] };
    this.#lastIndex = index;
    await this.#writer.write({ hardState: this.#state.hardState, resetTo: snapshot });
  }

  async #restart(isUpgrade: boolean): Promise<void> {
    await this.#writer.storage.close();
    if (isUpgrade) await allowSegments(this.#dir);
    const { storage, durable } = await openNode(this.#dir);
    expect(durable).toEqual(this.#state);
    this.#writer = new Writer(storage);
  }
}

it.each(['LevelDB', 'segments'])(
  'recovers all acknowledged writes from a copy made while writing to %s',
  async (place) => {
    const dir = await newDataDirectory();
    if (place === 'segments') await allowSegments(dir);
    const { storage } = await openNode(dir);
    const writer = new Writer(storage);
    await writer.write({ hardState: hardState(1, 'n1') });
    const written = { count: 0, stop: false };
    const writing = (async () => {
      while (!written.stop) {
        await writer.write({ entries: [entry(written.count + 1, 1)] });
        written.count += 1;
      }
    })();
    let copies = 0;
    for (let seen = -1; copies < 10;) {
      if (written.count === seen) {
        await new Promise(setImmediate);
        continue;
      }
      seen = written.count;
      copies += 1;
      const crashed = await crashCopy(dir);
      const { entries, ...rest } = await readDurableState(crashed);
      expect(rest).toEqual({ hardState: hardState(1, 'n1'), snapshot: undefined });
      expect(entries).toEqual(entriesBetween(1, entries.length, 1));
      expect(entries.length).toBeGreaterThanOrEqual(seen);
    }
    written.stop = true;
    await writing;
    await storage.close();
  },
);

/** Simulates a crash by copying the mark first, then the log, and the file being appended to last. */
async function crashCopy(dir: string): Promise<string> {
  const copy = await newDataDirectory();
  await mkdir(join(copy, 'log'), { recursive: true });
  for (const name of ['node.json', 'high-water', 'snapshots']) {
    await cp(join(dir, name), join(copy, name), { recursive: true });
  }
  const files = await readdir(join(dir, 'log'));
  const isGrowing = (name: string): number => (/\.(log|entries)$/.test(name) ? 1 : 0);
  for (const name of files.sort((a, b) => isGrowing(a) - isGrowing(b))) {
    await cp(join(dir, 'log', name), join(copy, 'log', name));
  }
  return copy;
}
