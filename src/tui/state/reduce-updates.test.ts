import { describe, expect, it } from 'vitest';
import type { EventRow } from '../lists/events.ts';
import { mergeEvents } from './reduce-updates.ts';

function told(teller: string, timeMs: number, text: string, cause?: string): EventRow {
  return { id: `${teller} ${timeMs}`, timeMs, seenBy: [teller], type: 'leader', text, cause };
}

function shortOf(events: readonly EventRow[]): readonly string[] {
  return events.map(({ timeMs, text, seenBy }) => `${timeMs} ${text} ${seenBy.join('+')}`);
}

describe('mergeEvents', () => {
  it('merges near-simultaneous reports from several nodes, keeping the cause and the earliest time', () => {
    const merged = mergeEvents(
      [told('n2', 1000, 'n1 leads')],
      [told('n3', 5000, 'n1 leads'), told('n1', 900, 'n1 leads', 'a majority')],
    );
    expect(shortOf(merged)).toEqual(['900 n1 leads n1+n2+n3']);
    expect(merged[0]?.cause).toBe('a majority');
  });

  it('does not merge later reports, repeats from one node, or different texts', () => {
    const merged = mergeEvents(
      [told('n1', 1000, 'n1 leads')],
      [told('n1', 1001, 'n1 leads'), told('n2', 20_000, 'n1 leads'), told('n2', 1002, 'n2 leads')],
    );
    expect(shortOf(merged)).toEqual([
      '1000 n1 leads n1',
      '1001 n1 leads n1',
      '1002 n2 leads n2',
      '20000 n1 leads n2',
    ]);
  });

  it("gives the same result for any order of the nodes' streams", () => {
    const [late, early, earliest] = [
      [told('n1', 24_000, 'n2 leads')],
      [told('n2', 1001, 'n2 leads')],
      [told('n3', 1000, 'n2 leads')],
    ];
    const expected = ['1000 n2 leads n3+n2', '24000 n2 leads n1'];
    expect(shortOf([late, early, earliest].reduce<readonly EventRow[]>(mergeEvents, []))).toEqual(
      expected,
    );
    expect(shortOf([earliest, early, late].reduce<readonly EventRow[]>(mergeEvents, []))).toEqual(
      expected,
    );
  });

  it('deduplicates a redelivered event', () => {
    const event = told('n1', 1000, 'n1 leads');
    expect(mergeEvents([event], [event])).toEqual([event]);
  });

  it('drops slow-write notices before a failover', () => {
    const slow = Array.from({ length: 1500 }, (_, at) => ({
      ...told('n1', at + 1, `${at} ms`),
      type: 'slow',
    }));
    const merged = mergeEvents([told('n1', 0, 'n1 leads')], slow);
    expect([merged.length, merged[0]?.text]).toEqual([1000, 'n1 leads']);
  });

  it('remembers the newest 1,000', () => {
    const events = Array.from({ length: 1500 }, (_, at) => told('n1', at, `event ${at}`));
    const merged = mergeEvents(events.slice(0, 800), events.slice(800));
    expect([merged.length, merged[0]?.text, merged.at(-1)?.text]).toEqual([
      1000,
      'event 500',
      'event 1499',
    ]);
  });
});

it('keeps a join after the failure that it resolves', () => {
  const events = [
    ['n3', 'member-join'],
    ['n1', 'member-failed'],
    ['n1', 'member-join'],
  ].map(([node = '', type = ''], timeMs) => ({
    id: `${timeMs}`,
    timeMs,
    seenBy: [node],
    type,
    text: 'n2',
    cause: undefined,
    fields: { node: 'n2' },
  }));
  expect(mergeEvents([], events)).toEqual(events);
});
