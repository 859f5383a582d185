import { describe, expect, it } from 'vitest';
import { applyAt, newStore, restoreOf } from '../../../test/support/kv/past-model.ts';
import { raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { isLongRun } from '../../../test/support/run-length.ts';
import { seededRandom, testSeed } from '../../../test/support/seeded-random.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText as bytes } from '../../shared/keys/byte-string.ts';
import type { CommandOutcome } from './commands/command.ts';
import type { Store } from './store.ts';

const [key, client] = [bytes('count'), bytes('ann\0order')];
const increment = { type: 'set', key, value: Buffer.of(), increment: 1n } as const;

/** The library sends a `firstOpen` with the IDs that it generates. An ID that a user chose has none. */
function send(store: Store, sequence: number, firstOpen = 0): CommandOutcome | undefined {
  return applyAt(store, 0, { ...increment, request: { client, sequence, firstOpen } }).outcomes[0];
}

function sendAll(store: Store, first: number, last: number): void {
  for (let sequence = first; sequence <= last; sequence += 1) send(store, sequence);
}

describe('a request ID with a number', () => {
  it('is applied exactly once, even after a full session of higher sequence numbers', () => {
    const store = newStore();
    sendAll(store, 5001, 6100);
    const first = send(store, 5000);
    expect(first).toMatchObject({ counter: '1101' });
    expect(send(restartOf(store), 5000)).toEqual(first);
    expect(restartOf(store).outcomeOf({ client, sequence: 5000 })).toEqual(first);
  });

  it('shares one bounded session with the rest of a gapless series', () => {
    const store = newStore();
    sendAll(store, 1, 1100);
    expect([...store.sessions()].map(({ requests }) => requests.length)).toEqual([1024]);
    expect(send(store, 1)).toEqual({ type: 'requestForgotten' });
  });

  it('keeps the old rule in cluster version 10, and still deduplicates after the switch', () => {
    const store = newStore(clusterVersions.wallClock);
    sendAll(store, 5001, 6100);
    const late = send(store, 7000);
    expect(send(store, 5000)).toEqual({ type: 'requestForgotten' });
    raiseVersion(store);
    sendAll(store, 7001, 8100);
    expect([send(store, 7000), store.outcomeOf({ client, sequence: 7000 })]).toEqual([late, late]);
    expect(send(store, 5001)).toEqual({ type: 'requestForgotten' });
    expect(send(store, 6500)).toMatchObject({ counter: '2202' });
  });

  it.each([
    [3, 0],
    [0, 3],
  ])('is one ID for the library and a manual retry: firstOpen %d, then %d', (one, other) => {
    const store = newStore();
    const first = send(store, 7, one);
    send(store, 8, 3);
    expect(send(restartOf(store), 7, other)).toEqual(first);
  });

  const seeds = isLongRun ? [1, 2, 3, 4] : [3];

  it.each(seeds)('applies exactly once in any order, across restarts, seed %d', (seed) => {
    const random = seededRandom(testSeed + seed);
    const answers = new Map<number, CommandOutcome | undefined>();
    let store = newStore();
    let next = 1;
    for (let step = 0; step < 2500; step += 1) {
      if (random() < 0.002) store = restartOf(store);
      const isInOrder = step < 400 * seed || random() < 0.3;
      const sequence = isInOrder ? next++ : 1 + Math.floor(random() * 3000);
      const outcome = send(store, sequence);
      if (!answers.has(sequence)) {
        answers.set(sequence, outcome);
        expect(outcome).toMatchObject({ counter: `${answers.size}` });
      } else if (outcome?.type !== 'requestForgotten')
        expect(outcome).toEqual(answers.get(sequence));
    }
    expect(store.get(key)?.value).toBe(`${answers.size}`);
  });
});

describe('a request ID from before a restore', () => {
  const stale = { type: 'requestBeforeRestore' };

  function restoredStore(version?: number): Store {
    const store = newStore(version);
    send(store, 1, 1);
    const backup = restoreOf(store.view());
    send(store, 2, 1);
    send(store, 41);
    applyAt(store, 0, ...backup);
    return store;
  }

  it('is neither applied nor acknowledged again, also after a restart', () => {
    for (const store of [restoredStore(), restartOf(restoredStore())]) {
      for (const sequence of [1, 2, 41]) {
        expect([send(store, sequence), store.outcomeOf({ client, sequence })]).toEqual([
          stale,
          stale,
        ]);
      }
      expect(store.get(key)?.value).toBe('1');
    }
  });

  it('does not affect the new writes of its session, until the next restore', () => {
    let store = restoredStore();
    const first = send(store, 3, 2);
    expect(first).toMatchObject({ counter: '2' });
    store = restartOf(store);
    expect([send(store, 2, 2), send(store, 3, 2)]).toEqual([stale, first]);
    applyAt(store, 0, ...restoreOf(store.view()));
    expect(send(store, 3, 2)).toEqual(stale);
  });

  it('gets its original response in cluster version 10', () => {
    expect(send(restoredStore(clusterVersions.wallClock), 2)).toMatchObject({ counter: '2' });
  });
});
