import { beforeEach, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import type { Entry } from '../raft/entry.ts';
import { bootstrapEntry } from '../raft/membership/bootstrap.ts';
import type { AppendEntries } from '../raft/messages.ts';

let harness: ReplicaHarness;

beforeEach(() => {
  harness = new ReplicaHarness(['n1', 'n2', 'n3']);
});

function receive(fields: Partial<AppendEntries>): void {
  const envelope = { from: 'n2', fromAddress: 'host:2', to: 'n1', toAddress: 'host:1', term: 2 };
  const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, heartbeat: false };
  harness.replica.receive({ ...envelope, ...empty, type: 'appendEntries', rpcId: 7, ...fields });
  harness.settle();
}

function configuration(index: number, size: number): Entry {
  const servers = Array.from(
    { length: size },
    (_, at) => ({ id: `n${at + 1}`, address: `host:${at + 1}`, suffrage: 'voter' }) as const,
  );
  return { ...bootstrapEntry({ servers }, 2), index };
}

/** The index and size of each reported configuration. */
function reported(): number[][] {
  expect(harness.failures).toEqual([]);
  return harness.events
    .filter((event) => event.type === 'configurationCommitted')
    .map((event) => [event.configurationIndex, event.configuration.servers.length]);
}

it('reports a configuration once it is committed, and not the entry that it overwrote', () => {
  receive({ entries: [configuration(1, 3)] });
  receive({ heartbeat: true, commitBound: 1 });
  expect(reported()).toEqual([]);
  receive({ prevLogIndex: 1, prevLogTerm: 2, entries: [configuration(2, 4)], leaderCommit: 1 });
  expect(reported()).toEqual([[1, 3]]);
  receive({ prevLogIndex: 2, prevLogTerm: 2, leaderCommit: 2 });
  expect(reported()).toEqual([
    [1, 3],
    [2, 4],
  ]);
});

it('reports only the last of the configurations that it replays at startup', () => {
  receive({ heartbeat: true, commitBound: 3 });
  receive({ entries: [configuration(1, 3)], leaderCommit: 1 });
  receive({ prevLogIndex: 1, prevLogTerm: 2, entries: [configuration(2, 4)], leaderCommit: 2 });
  receive({ prevLogIndex: 2, prevLogTerm: 2, entries: [configuration(3, 3)], leaderCommit: 3 });
  expect(reported()).toEqual([[3, 3]]);
});
