import { describe, expect, it } from 'vitest';
import { Journal, type JournalEvent } from './journal.ts';

describe('a journal', () => {
  it('gives every event a cursor and a time', () => {
    let now = 100;
    const journal = new Journal(() => now);
    journal.record({ code: 'started', node: 'n1', build: '1.0' });
    now = 200;
    journal.record({ code: 'campaigning', node: 'n1', term: 2, cause: 'no heartbeat' });
    expect(journal.after(0)).toEqual([
      {
        cursor: 1,
        timeMs: 100,
        type: 'start',
        text: 'n1 started, mokv 1.0',
        fields: { code: 'started', node: 'n1', build: '1.0' },
      },
      {
        cursor: 2,
        timeMs: 200,
        type: 'election',
        text: 'n1 stands for election in term 2',
        fields: { code: 'campaigning', node: 'n1', term: '2' },
        cause: 'no heartbeat',
      },
    ]);
    expect(journal.after(1).map(({ cursor }) => cursor)).toEqual([2]);
    expect(journal.after(2)).toEqual([]);
  });

  it('notifies listeners until they unsubscribe', () => {
    const journal = new Journal(() => 1);
    const seen: JournalEvent[] = [];
    const stop = journal.follow((event) => seen.push(event));
    journal.record({ code: 'backup-failed', message: 'one' });
    stop();
    journal.record({ code: 'backup-failed', message: 'two' });
    expect(seen.map(({ text }) => text)).toEqual(['one']);
  });

  it('forgets the oldest events and keeps 10,000', () => {
    const journal = new Journal(() => 1);
    for (let count = 0; count < 25_000; count += 1) journal.record({ code: 'reloaded' });
    const cursors = journal.after(0).map(({ cursor }) => cursor);
    expect([cursors.length, cursors[0], cursors.at(-1)]).toEqual([10_000, 15_001, 25_000]);
  });
});
