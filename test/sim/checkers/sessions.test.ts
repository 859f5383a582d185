import { describe, expect, it } from 'vitest';
import { mokv } from '../../../src/api/gen/messages.js';
import type { CommandOutcome, LoggedCommand } from '../../../src/node/kv/commands/command.ts';
import { Events } from '../../../src/node/kv/history/events.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import { pack } from '../../../src/node/kv/tree/packed-item.ts';
import { type Entry, entryTypes, noBytes } from '../../../src/node/raft/entry.ts';
import { byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { ChangeStream } from './change-stream.ts';
import { ExactlyOnceChecker } from './exactly-once.ts';
import { StaleReads } from './stale-reads.ts';
import { StateHistory } from './state-history.ts';

const key = byteStringOfText('k');
const client = byteStringOfText('r0');

function itemOf(text: string, modRevision: number) {
  const value = byteStringOfText(text);
  return { value, createRevision: 1, modRevision, version: 1, expiresAtMs: 0, leaseId: 0 };
}

function changeOf(revision: number, text = `v${revision}`): RevisionChange {
  const item = itemOf(text, revision);
  const event = { item: pack(key, item), previous: undefined, expired: false };
  return { revision, events: new Events([event]) };
}

function entryAt(index: number, term = 1): Entry {
  const { command } = entryTypes;
  const bytes = { data: noBytes, extensions: noBytes, appendedAt: noBytes };
  return { index, term, type: command, ...bytes };
}

function setOf(sequence: number, firstOpen = 0): LoggedCommand {
  const value = Buffer.from('v');
  return { type: 'set', key, value, request: { client, sequence, firstOpen, commandHash: 1 } };
}

function wrote(revision: number): CommandOutcome {
  return { type: 'set', revision, created: false };
}

describe('ExactlyOnceChecker (I22)', () => {
  type Step = readonly [LoggedCommand, CommandOutcome, ...RevisionChange[]];
  const log = (...steps: readonly Step[]): ExactlyOnceChecker => {
    const requests = new ExactlyOnceChecker();
    steps.forEach(([command, outcome, ...changes], position) => {
      const entry = entryAt(position + 1, position + 1);
      requests.applied(entry, { commands: [command], outcomes: [outcome], changes });
    });
    return requests;
  };
  const first: Step = [setOf(1), wrote(1), changeOf(1)];

  it('accepts a retry that returns the original outcome', () => {
    const requests = log(first, [setOf(2), wrote(2), changeOf(2)], [setOf(1), wrote(1)]);
    expect(requests.duplicateAt(2)).toBeUndefined();
    expect(requests.duplicateAt(3)).toEqual({ firstIndex: 1, isOfNewerTerm: true });
    const key = { client, sequence: 1, firstOpen: 0 };
    expect(() => requests.answered('n1', key, wrote(1))).not.toThrow();
    expect(() => requests.answered('n1', key, wrote(2))).toThrow(
      /I22: n1 responded to request r0:1/,
    );
  });

  it('detects a retry that is applied twice or returns a different outcome', () => {
    const twice = 'I22: request r0:1 was applied twice, at indexes 1 and 2';
    expect(() => log(first, [setOf(1), wrote(2), changeOf(2)])).toThrow(twice);
    expect(() => log(first, [setOf(1), wrote(7)])).toThrow('I22: request r0:1 first returned');
  });

  it('detects an applied request below firstOpen, or a forgotten request above it', () => {
    const second: Step = [setOf(2, 2), wrote(2), changeOf(2)];
    const forgotten: CommandOutcome = { type: 'requestForgotten' };
    expect(() => log(first, second, [setOf(1), forgotten])).not.toThrow();
    expect(() => log(first, second, [setOf(1), wrote(1)])).toThrow(
      'I22: request r0:1 is already closed',
    );
    expect(() => log(first, [setOf(2), forgotten])).toThrow('I22: request r0:2 is new');
  });

  it('detects changes not caused by any command in the entry', () => {
    const problem = 'I22: entry 1 made 2 changes, but its commands account for 1';
    expect(() => log([setOf(1), wrote(1), changeOf(1), changeOf(2)])).toThrow(problem);
  });
});

function historyOfThree(): StateHistory {
  const history = new StateHistory();
  history.applied(1, []);
  history.applied(2, [changeOf(1)]);
  history.applied(3, [changeOf(2), changeOf(3)]);
  return history;
}

describe('StaleReads (I16)', () => {
  const good = { appliedIndex: 2, revision: 1, key: 'k', item: itemOf('v1', 1) };
  const read = { ...good, ageMs: 20, silenceMs: 20, floor: 2 };

  it('accepts committed states with an accurate age', () => {
    const reads = new StaleReads('n1', historyOfThree());
    expect(() => reads.answered(read)).not.toThrow();
    const later = { ...read, appliedIndex: 3, revision: 3, item: itemOf('v3', 3) };
    expect(() => reads.answered(later)).not.toThrow();
    expect(() => reads.answered(read)).toThrow(
      'I16: stale read of k on n1 at index 2 regressed from index 3',
    );
  });

  it.each([
    ['the node had already caught up to index 3', { floor: 3 }],
    ['revision 2, expected 1', { revision: 2 }],
    ['revision 2, expected 1', { item: itemOf('v1', 2) }],
    ['revision undefined, expected 1', { item: undefined }],
    ['reported age is 19 ms, but the last leader contact was 20 ms ago', { ageMs: 19 }],
  ])('notices: %s', (problem, change) => {
    const reads = new StaleReads('n1', historyOfThree());
    expect(() => reads.answered({ ...read, ...change })).toThrow(problem);
  });
});

describe('ChangeStream (I17)', () => {
  const { Kind } = mokv.v1.WatchResponse;
  const streamAfter = (revision: number, has = () => true): ChangeStream => {
    const wanted = { has, keysOnly: false, previous: false };
    return new ChangeStream('watcher 0', historyOfThree(), wanted, revision);
  };
  const response = (kind: number, revision: number, more: mokv.v1.IWatchResponse = {}) =>
    new mokv.v1.WatchResponse({ kind, revision, ...more });
  const eventsOf = (modRevision: number, text = `v${modRevision}`) => [
    new mokv.v1.WatchEvent({ item: { key, value: Buffer.from(text), modRevision } }),
  ];
  const changes = (revision: number, more: mokv.v1.IWatchResponse = {}) =>
    response(Kind.CHANGES, revision, { events: eventsOf(revision), ...more });

  it('accepts the initial keys, all later changes and matching progress', () => {
    const stream = streamAfter(1);
    stream.sent(response(Kind.CREATED, 1));
    stream.sent(response(Kind.INITIAL, 1, { events: eventsOf(1) }));
    stream.sent(response(Kind.INITIAL_END, 1));
    stream.sent(changes(2));
    stream.sent(response(Kind.PROGRESS, 2));
    expect(stream.dueRevision).toBe(3);
    stream.sent(changes(3));
    expect(stream.dueRevision).toBeUndefined();
  });

  it.each([
    ['received k at revision 1, expected k at revision 2', changes(1)],
    ['received k at revision 3, expected k at revision 2', changes(3)],
    [
      'received k at revision 2, but the event differs from the log',
      changes(2, { events: eventsOf(2, 'x') }),
    ],
    [
      'received changes up to revision 2 in a response for revision 3',
      changes(3, { events: eventsOf(2) }),
    ],
    ['received revision 2 wrongly marked partial', changes(2, { partial: true })],
    ['received invalid progress revision 2', response(Kind.PROGRESS, 2)],
    ['received invalid progress revision 0', response(Kind.PROGRESS, 0)],
    ['started after revision 2', response(Kind.CREATED, 2)],
    ['received initial keys that differ', response(Kind.INITIAL_END, 1)],
  ])('notices: %s', (problem, wrong) => {
    expect(() => streamAfter(1).sent(wrong)).toThrow(`I17: watcher 0, at revision 1, ${problem}`);
  });

  it('detects a key outside the watch filter', () => {
    expect(() => streamAfter(1, () => false).sent(changes(2))).toThrow('expected no event');
  });

  it('accepts COMPACTED only if the watch needs a revision that may have been compacted', () => {
    const [busy, quiet] = [streamAfter(1), streamAfter(1, () => false)];
    for (const stream of [busy, quiet]) stream.passed(2);
    expect(() => busy.compacted(2)).not.toThrow();
    expect(() => busy.compacted(1)).toThrow('a node that should have all changes after revision 1');
    expect(() => quiet.compacted(2)).toThrow(
      'a node that should have all changes after revision 2',
    );
  });
});
