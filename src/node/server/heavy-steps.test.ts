import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { heavyStep } from './heavy-steps.ts';

describe('heavy steps', () => {
  const taken: string[] = [];

  /** The work is done a few promises later, as that of a handler is. */
  async function step(caller: string, name: string, costMs: number): Promise<void> {
    await heavyStep(caller);
    for (let count = 0; count < 5; count += 1) await Promise.resolve();
    vi.advanceTimersByTime(costMs);
    taken.push(name);
  }

  beforeEach(() => {
    taken.length = 0;
    vi.useFakeTimers({ toFake: ['performance'] });
  });

  afterEach(() => {
    vi.useRealTimers();
  });

  it('are taken before the next turn of the event loop while they are short', async () => {
    const turn = nextTurn().then(() => taken.push('turn'));
    await Promise.all([turn, step('a', '1', 0.5), step('a', '2', 0.5), step('a', '3', 0.5)]);
    expect(taken).toEqual(['1', '2', '3', 'turn']);
  });

  it('keep their order, and let the event loop and other callers in between', async () => {
    const long = ['1', '2', '3'].map((name) => step('b', name, 10));
    await nextTurn();
    await step('c', 'other', 10);
    await Promise.all(long);
    expect(taken).toEqual(['1', '2', 'other', '3']);
  });
});
