import { describe, expect, it } from 'vitest';
import { EventBuffer } from './event-buffer.ts';

function buffer(): EventBuffer<string> {
  return new EventBuffer((a, b) => a === b);
}

describe('an event buffer', () => {
  it('detects a duplicate item at the same Lamport time', () => {
    const events = buffer();
    const outcomes = (['a', 'b', 'a'] as const).map((item) =>
      events.add(item, { ltime: 5, clock: 6, bytes: 1 }),
    );
    expect(outcomes).toEqual(['added', 'added', 'duplicate']);
    expect(events.add('a', { ltime: 6, clock: 7, bytes: 1 })).toBe('added');
  });

  it('ignores items more than 512 Lamport times behind the clock', () => {
    const events = buffer();
    expect(events.add('a', { ltime: 487, clock: 1000, bytes: 1 })).toBe('tooOld');
    expect(events.add('a', { ltime: 488, clock: 1000, bytes: 1 })).toBe('added');
  });

  it('ignores items older than `ignoreBefore`', () => {
    const events = buffer();
    events.ignoreBefore(10);
    expect(events.add('a', { ltime: 9, clock: 11, bytes: 1 })).toBe('tooOld');
    expect(events.add('a', { ltime: 10, clock: 11, bytes: 1 })).toBe('added');
  });

  it('accepts at most 64 items per Lamport time', () => {
    const events = buffer();
    const outcomes = Array.from({ length: 65 }, (_, index) =>
      events.add(String(index), { ltime: 1, clock: 2, bytes: 1 }),
    );
    expect(outcomes.filter((outcome) => outcome === 'added').length).toBe(64);
    expect(outcomes.at(-1)).toBe('full');
  });

  it('evicts the oldest items at its byte limit, and does not accept them again', () => {
    const events = buffer();
    const bytes = 900 * 1024;
    for (const ltime of [1, 2, 3]) events.add(`e${ltime}`, { ltime, clock: 4, bytes });
    expect(events.recent().map(({ items }) => items)).toEqual([['e2'], ['e3']]);
    expect(events.add('e1', { ltime: 1, clock: 4, bytes })).toBe('tooOld');
  });
});
