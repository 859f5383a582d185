import { describe, expect, it } from 'vitest';
import { seededRandom, testSeed } from '../../../../test/support/seeded-random.ts';
import { byteStringOf, byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { pack } from '../tree/packed-item.ts';
import { Events, type PackedEvent } from './events.ts';
import { noHistory, RecentChanges, type RevisionChange } from './history.ts';

describe('recent changes', () => {
  it('include every change after their start revision', () => {
    const changes = new RecentChanges(noHistory(7));
    expect([...changes.since(8)]).toEqual([]);
    for (const revision of [8, 9, 10]) changes.add(change(revision, 1));
    expect(changes.compactedRevision).toBe(7);
    expect(revisionsOf(changes, 1)).toEqual([8, 9, 10]);
    expect(revisionsOf(changes, 9)).toEqual([9, 10]);
    expect(revisionsOf(changes, 11)).toEqual([]);
  });

  it('cover the last 100,000 revisions', () => {
    const changes = new RecentChanges(noHistory(7));
    for (let revision = 8; revision <= 250_007; revision += 1) changes.add(change(revision, 1));
    expect(changes.compactedRevision).toBe(150_007);
    const revisions = revisionsOf(changes, 0);
    expect([revisions.length, revisions[0], revisions.at(-1)]).toEqual([100_000, 150_008, 250_007]);
    expect(revisions).toEqual(revisions.toSorted((one, other) => one - other));
  });

  it('cover fewer revisions when each changes many keys, even small keys', () => {
    const changes = new RecentChanges(noHistory(0));
    const events = new Events(new Array(4000).fill(change(1, 0).events.parts[0]));
    for (let revision = 1; revision <= 100; revision += 1) changes.add({ revision, events });
    expect(revisionsOf(changes, 0)).toHaveLength(83);
  });

  it('hold at most 64 MiB, including previous values', () => {
    const changes = new RecentChanges(noHistory(0));
    for (let revision = 1; revision <= 65; revision += 1) {
      changes.add(change(revision, 512 * 1024 - 1 - 200, 512 * 1024));
    }
    expect(revisionsOf(changes, 0)).toEqual(Array.from({ length: 64 }, (_, at) => at + 2));
    expect(changes.compactedRevision).toBe(1);
  });

  it('are returned unchanged at any size, including from a view created before their eviction', () => {
    const random = seededRandom(testSeed + 1);
    const bytes = () => Math.floor(random() < 0.9 ? random() * 300 : 1900 + random() * 300);
    const partOf = (revision: number): PackedEvent => {
      const [event] = change(revision, bytes(), bytes()).events.parts as [PackedEvent];
      if (random() < 0.2) return { ...event, item: undefined, expired: random() < 0.5 };
      return random() < 0.2 ? { ...event, previous: undefined } : event;
    };
    // One revision has more than a page can hold.
    const added = Array.from({ length: 600 }, (_, at) => {
      const length = at === 300 ? 3000 : Math.floor(random() * 3);
      return Array.from({ length }, () => partOf(at + 1));
    });
    const changes = new RecentChanges(noHistory(0));
    for (const [at, parts] of added.entries()) {
      changes.add({ revision: at + 1, events: new Events(parts) });
    }
    const state = changes.state(100);
    changes.compact(500);
    expect([...changes.since(0)].map(({ events }) => events.parts)).toEqual(added.slice(499));
    const kept = added.slice(100);
    expect(kept.map((_, at) => state.eventsAt(101 + at).parts)).toEqual(kept);
    expect(state.events).toBe(kept.flat().length);
  });

  it('evict even the latest change if it exceeds the size limit', () => {
    const changes = new RecentChanges(noHistory(0));
    changes.add(change(1, 10));
    changes.add(change(2, 64 * 1024 * 1024));
    expect([changes.compactedRevision, revisionsOf(changes, 0)]).toEqual([2, []]);
    changes.add(change(3, 10));
    expect([changes.compactedRevision, revisionsOf(changes, 0)]).toEqual([2, [3]]);
  });
});

/** A change to a one-byte key. */
function change(revision: number, bytes: number, previousBytes?: number): RevisionChange {
  const key = byteStringOfText('k');
  const previous =
    previousBytes === undefined ? undefined : pack(key, itemOf(revision, previousBytes));
  const item = pack(key, itemOf(revision, bytes));
  return { revision, events: new Events([{ item, previous, expired: false }]) };
}

function itemOf(revision: number, bytes: number) {
  const value = byteStringOf(Buffer.alloc(bytes));
  return {
    value,
    createRevision: revision,
    modRevision: revision,
    version: 1,
    expiresAtMs: 0,
    leaseId: 0,
  };
}

function revisionsOf(changes: RecentChanges, from: number): number[] {
  return [...changes.since(from)].map(({ revision }) => revision);
}
