import { beforeEach, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from '../kv/commands/command.ts';

let harness: ReplicaHarness;

beforeEach(() => {
  harness = new ReplicaHarness(['n1', 'n2', 'n3']);
  harness.lead();
  harness.tick(200);
  commit();
});

const setOf = (bytes: number): Command => ({
  type: 'set',
  key: byteStringOfText('k'),
  value: Buffer.alloc(bytes),
});

function propose(count: number, command = setOf(1)): void {
  for (let at = 0; at < count; at += 1) harness.replica.propose(command, () => {});
  harness.turn();
}

/** Finishes the leader's writes, and lets both followers accept every entry. */
function commit(afterMs = 0): void {
  harness.settle();
  harness.pass(afterMs);
  do {
    acknowledge();
    harness.settle();
  } while (harness.sent.length > 0);
}

function acknowledge(): void {
  for (const message of harness.sent.splice(0)) {
    if (message.type !== 'appendEntries') continue;
    const { rpcId, term, to: from, toAddress: fromAddress, prevLogIndex: lastLogIndex } = message;
    const envelope = { rpcId, term, from, fromAddress, to: 'n1', toAddress: 'host:1' };
    const result = { success: true, noRetryBackoff: false, lastLogIndex };
    harness.replica.receive({ ...envelope, ...result, type: 'appendEntriesResponse' });
  }
  harness.turn();
}

function commitBatches(count: number, afterMs: number): void {
  for (let at = 0; at < count; at += 1) {
    propose(2);
    commit(afterMs);
  }
}

/** Whether these commands wait behind an uncommitted entry that has `before` commands. */
function isHeld({ before = 2, count = 1, command = setOf(1) } = {}): boolean {
  propose(before);
  harness.finishWrite();
  propose(count, command);
  return harness.write === undefined;
}

it('holds a small batch until the previous entry commits', () => {
  commitBatches(1, 0);
  expect(isHeld()).toBe(true);
  propose(2);
  acknowledge();
  harness.turn();
  expect(harness.write?.entries).toHaveLength(1);
  commit();
  expect([harness.replica.store.revision, harness.failures]).toEqual([7, []]);
});

it('holds it for at most 5 ms', () => {
  commitBatches(1, 0);
  expect(isHeld()).toBe(true);
  harness.pass(4);
  propose(1);
  expect(harness.write).toBeUndefined();
  harness.pass(1);
  harness.turn();
  expect(harness.write?.entries).toHaveLength(1);
});

it.each([
  ['a write that follows a lone write', { before: 1 }],
  ['a lease renewal', { command: { type: 'keepLease', leaseId: 1 } }],
  ['many commands', { count: 64 }],
  ['a large value', { command: setOf(64 * 1024) }],
] as const)('does not hold %s', (_, batch) => {
  commitBatches(1, 0);
  expect(isHeld(batch)).toBe(false);
});

it('never holds a write if the peers are 40 ms away', () => {
  for (let round = 0; round < 20; round += 1) {
    expect(isHeld()).toBe(false);
    commit(40);
  }
});

it.each([
  [15, true],
  [16, false],
])('after %i slow commits in a row, holding is %s until the next fast one', (count, holds) => {
  commitBatches(1, 0);
  commitBatches(count, 3);
  expect(isHeld()).toBe(holds);
  commit();
  expect(isHeld()).toBe(true);
});
