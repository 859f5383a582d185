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
  it('merges near-simultaneous reports from several nodes, keeping the cause', () => {
    const merged = mergeEvents(
      [told('n2', 1000, 'n1 leads')],
      [told('n3', 5000, 'n1 leads'), told('n1', 900, 'n1 leads', 'a majority')],
    );
    expect(shortOf(merged)).toEqual(['1000 n1 leads n2+n1+n3']);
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
