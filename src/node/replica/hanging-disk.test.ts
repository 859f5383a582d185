import { expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import type { MokvError } from '../../shared/errors.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';

it('a former leader with a hung disk does not block writers', () => {
  const harness = new ReplicaHarness(['n1', 'n2', 'n3']);
  const { replica } = harness;
  const codes: (string | undefined)[] = [];
  const set = (): void => {
    const command = { type: 'set', key: byteStringOfText('a'), value: Buffer.alloc(0) } as const;
    replica.propose(command, (error) => codes.push((error as MokvError | undefined)?.code));
    harness.turn();
  };
  harness.lead();
  set();
  set();
  expect(harness.write?.entries).toHaveLength(1);

  replica.receive({
    rpcId: 1,
    from: 'n2',
    fromAddress: 'host:2',
    to: 'n1',
    toAddress: 'host:1',
    type: 'appendEntries',
    term: replica.term + 1,
    heartbeat: true,
    commitBound: 9,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  });
  harness.turn();
  expect(harness.sent.at(-1)).toMatchObject({ success: true, writingMs: 1 });
  harness.tick();
  // The second command was never proposed. The first is in this node's log, and may be in n2's.
  expect(codes).toEqual(['NOT_LEADER', 'OUTCOME_UNKNOWN']);
});
