import { describe, expect, it } from 'vitest';
import { newStore, restoreOf, resultOf } from '../../../../test/support/kv/past-model.ts';
import { raiseVersion } from '../../../../test/support/kv/store-model.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { seededRandom, testSeed } from '../../../../test/support/seeded-random.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { PastTime } from '../../../shared/time/past-time.ts';
import { rangeOfPrefix } from '../../kv/key-range.ts';
import { SnapshotReader } from '../../kv/snapshot/snapshot-reader.ts';
import { encodeSnapshot } from '../../kv/snapshot/snapshot-writer.ts';
import { decodeAuthor, type Stamp } from '../../kv/stamp.ts';
import type { Store } from '../../kv/store.ts';
import { timelineLimits } from '../../kv/time/timeline.ts';
import { BatchClock } from '../../replica/expiry.ts';
import { internal } from '../actor.ts';
import type { Listing } from './listing.ts';
import { revisionAt } from './revision-at.ts';

const hourMs = 3_600_000;
const key = byteStringOfText('app/key');
const prefix = byteStringOfText('app/');

/** A leader whose wall clock is `errorMs` ahead of the true time. */
class Leader {
  readonly node = new FakeNode();
  store: Store;
  trueMs = 1_800_000_000_000;
  #errorMs = 0;
  #clock = new BatchClock();
  readonly #values = new Map<number, string>();

  constructor(version?: number, errorMs = 0) {
    this.store = newStore(version);
    this.node.restore(this.store);
    this.jump(errorMs);
    this.node.apply({ type: 'setRetention', prefix, versions: 1000, deletedMs: 0 });
  }

  wait(ms: number): void {
    this.trueMs += ms;
    const wallMs = this.trueMs + this.#errorMs;
    this.node.elapsedMs += ms;
    this.node.timeMs = this.#clock.timeMs({ storeMs: this.store.timeMs, wallMs, now: this.trueMs });
    this.node.aheadMs = this.node.timeMs - wallMs;
  }

  jump(errorMs: number): void {
    this.#errorMs = errorMs;
    this.wait(0);
  }

  restart(errorMs: number): void {
    const reader = new SnapshotReader(this.store.appliedIndex);
    for (const chunk of encodeSnapshot(this.store.state())) reader.push(chunk);
    this.store = reader.finish();
    this.node.restore(this.store);
    this.store.advanceTo(this.store.appliedIndex + 1);
    this.node.elapsedMs = 0;
    this.#clock = new BatchClock();
    this.jump(errorMs);
  }

  /** Takes four seconds, and returns a true time at which the key had the value. */
  write(value: string, name: string = key): number {
    this.wait(1000);
    this.node.put(name, value);
    this.#values.set(this.store.revision, `${this.store.get(key)?.value}`);
    this.wait(3000);
    return this.trueMs - 1500;
  }

  compact(): void {
    for (const value of '12') this.write(value, 'other');
    this.node.apply({ type: 'compact', revision: this.store.revision });
  }

  /** The value at a time, the candidates if it is ambiguous, or an error code. */
  read(time: number | PastTime, callerMs = this.trueMs): Promise<string | string[]> {
    const pacer = { run: async (steps: Iterator<void>) => resultOf(steps) };
    const listing = {
      view: this.store.view(),
      permission: { ...internal, range: rangeOfPrefix(prefix) },
      pacer,
    };
    const past = typeof time === 'number' ? { timeMs: time } : time;
    const valueAt = (revision: number | string) => this.#values.get(Number(revision)) ?? 'restored';
    return revisionAt(this.node, listing as Listing, past, callerMs).then(
      valueAt,
      ({ code, metadata }: MokvError) => metadata.revisions?.split(',').map(valueAt) ?? code,
    );
  }
}

describe.each([
  ['jump', 'the history'],
  ['jump', 'retained versions'],
  ['restart', 'the history'],
  ['restart', 'retained versions'],
] as const)('with a clock that changes by a %s, reading %s', (change, source) => {
  /** Writes two values by each clock, and returns their true times. */
  function play(errors: readonly number[]) {
    const leader = new Leader();
    const times = errors.flatMap((errorMs, at) => {
      leader[change](errorMs);
      return [leader.write(`${2 * at}`), leader.write(`${2 * at + 1}`)];
    });
    if (source === 'retained versions') leader.compact();
    return { leader, times };
  }

  it.each([2 * hourMs, -2 * hourMs, 500_000 * hourMs])(
    'times before and after an error of %d ms resolve',
    async (errorMs) => {
      const { leader, times } = play([0, errorMs, 0]);
      for (const at of [0, 4, 5]) {
        const timeMs = times[at] ?? 0;
        expect(await leader.read(timeMs)).toBe(`${at}`);
        expect(await leader.read({ agoMs: leader.trueMs - timeMs })).toBe(`${at}`);
      }
    },
  );

  it('a time that the clock showed twice is ambiguous, unless the range was the same', async () => {
    const { leader, times } = play([0, hourMs]);
    const timeMs = (times[3] ?? 0) + hourMs - 1500;
    leader[change](0);
    leader.write('unrelated', 'other');
    leader.wait(2 * hourMs);
    expect(await leader.read(timeMs)).toBe('3');
    expect(await leader.read(timeMs - 1000)).toEqual(['2', '3']);
  });

  it('ordinary skew makes no time ambiguous', async () => {
    const { leader, times } = play([0, 300, -300, 20, -5, 0]);
    for (const [at, timeMs] of times.entries()) expect(await leader.read(timeMs)).toBe(`${at}`);
  });

  it('every time is correct or rejected after random errors', async () => {
    const random = seededRandom(testSeed + 1);
    const error = () => (Math.floor(random() * 7) - 3) * (random() < 0.5 ? hourMs : 300_000);
    let resolved = 0;
    const runs = scaledRuns(60);
    for (let run = 0; run < runs; run += 1) {
      const errors = [0, error(), error(), error(), 0];
      const { leader, times } = play(errors);
      for (const [at, timeMs] of times.entries()) {
        const found = await leader.read(timeMs);
        expect(found, `${errors}`).toBeOneOf([`${at}`, expect.any(Array)]);
        if (found === `${at}`) resolved += 1;
      }
    }
    // Far below the average, so that it holds for any seed. It only rules out rejecting nearly everything.
    expect(resolved).toBeGreaterThan(runs);
  });

  it.each([2 * hourMs, -2 * hourMs])(
    'a leader that is still off by %d ms gives no wrong answer',
    async (errorMs) => {
      const { leader, times } = play([0, errorMs]);
      for (const [at, timeMs] of times.entries()) {
        for (const time of [timeMs, { agoMs: leader.trueMs - timeMs }]) {
          expect(await leader.read(time)).toBeOneOf([`${at}`, expect.any(Array)]);
        }
      }
    },
  );
});

it('timestamps follow a corrected clock, while a TTL keeps its length', () => {
  const leader = new Leader();
  leader.jump(hourMs);
  leader.write('ahead');
  leader.jump(0);
  leader.node.apply({ type: 'set', key, value: Buffer.alloc(0), ttlMs: 5000 });
  expect(decodeAuthor(leader.store.get(key)?.stamp as Stamp).timeMs).toBe(leader.trueMs);
  const existsAfter = (ms: number) => {
    leader.wait(ms);
    leader.node.apply({ type: 'expire', keysMax: 1 });
    return leader.store.get(key) !== undefined;
  };
  expect([existsAfter(4999), existsAfter(1)]).toEqual([true, false]);
});

it('a time that a running clock skipped is ambiguous', async () => {
  const leader = new Leader(clusterVersions.current, -hourMs);
  const timeMs = leader.write('a');
  leader.write('b');
  leader.jump(0);
  expect(await leader.read(timeMs)).toEqual(['a', 'b']);
});

it('a time during downtime is not ambiguous', async () => {
  const leader = new Leader();
  for (const value of 'ab') leader.write(value);
  leader.wait(hourMs);
  leader.restart(0);
  const timeMs = leader.trueMs - 1000;
  leader.write('c');
  expect(await leader.read(timeMs)).toBe('b');
});

it("a duration does not depend on the caller's clock", async () => {
  const leader = new Leader();
  for (const value of 'ab') leader.write(value);
  expect(await leader.read({ agoMs: 5000 }, leader.trueMs - hourMs)).toBe('a');
});

it('shifted timestamps of an older cluster version are ambiguous, and those after the upgrade are not', async () => {
  const leader = new Leader(clusterVersions.records);
  leader.write('ancient');
  leader.restart(2 * hourMs);
  leader.write('ahead');
  leader.restart(0);
  const shiftedMs = leader.write('shifted');
  leader.write('last');
  expect(leader.store.wallMs).toBe(leader.store.timeMs);
  expect(await leader.read(shiftedMs)).toContain('shifted');
  expect(await leader.read({ agoMs: 5000 })).toBe('shifted');
  raiseVersion(leader.store);
  const goodMs = leader.write('good');
  leader.write('bad');
  expect(await leader.read(shiftedMs)).toEqual(['ancient', 'shifted', 'last']);
  expect(await leader.read(goodMs)).toBe('good');
});

it('a restore hides earlier times, whatever the timestamps of its keys', async () => {
  const leader = new Leader();
  const beforeMs = leader.write('old');
  leader.jump(hourMs);
  leader.write('saved');
  leader.node.applyBatch(restoreOf(leader.store.view()));
  leader.jump(0);
  const afterMs = leader.write('good');
  leader.write('bad');
  leader.compact();
  expect(await leader.read(beforeMs - 2 * hourMs)).toBe('COMPACTED');
  expect(await leader.read(beforeMs)).toEqual(['restored']);
  expect(await leader.read(afterMs)).toBe('good');
});

it.each([
  [5000, 'first'],
  [-5000, 'COMPACTED'],
])('the timeline stays bounded after many jumps of %d ms', async (jumpMs, expected) => {
  const leader = new Leader();
  const firstMs = leader.write('first');
  leader.wait(hourMs);
  for (let jumps = 1; jumps <= 300; jumps += 1) {
    leader.jump(jumps * jumpMs);
    leader.write('later');
  }
  expect(leader.store.view().timeline.epochs).toHaveLength(timelineLimits.epochsMax);
  expect(await leader.read(firstMs, 0)).toBe(expected);
});
