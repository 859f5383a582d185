import { expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { noRules } from '../../shared/guards/guard.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from '../kv/commands/command.ts';

const set: Command = { type: 'set', key: byteStringOfText('a'), value: Buffer.alloc(0) };

/** Records how many guards the store has when each set is checked. */
function checkedHarness(voters: readonly string[], verdict?: Error) {
  const harness = new ReplicaHarness(voters, { clusterVersion: clusterVersions.current });
  const seen: number[] = [];
  harness.replica.writeCheck = {
    begin: ({ store }) => ({
      mustWait: undefined,
      admit: (proposal) => {
        if (proposal.command.type !== 'set') return proposal;
        seen.push(store.subjects.trust.guards.size);
        return verdict ? void proposal.done(verdict, undefined) : proposal;
      },
    }),
  };
  harness.lead();
  return { harness, seen };
}

it('checks a write after the change of guards that is in flight, without waiting for a tick', () => {
  const { harness, seen } = checkedHarness(['n1']);
  const trust = { guards: [{ ...noRules, name: 'p/', quotaBytes: 1 }] };
  const change = { version: 0, name: '', subject: undefined, loginKey: '', trust };
  harness.replica.propose({ type: 'setSubject', ...change }, () => {});
  harness.replica.propose(set, () => {});
  harness.settle();
  expect(seen).toEqual([1]);
  expect(harness.replica.store.keys).toBe(1);
});

it('does not check or propose a write until a new leader has applied its first entry', () => {
  const { harness, seen } = checkedHarness(['n1', 'n2', 'n3']);
  const { lastIndex } = harness.replica.status();
  harness.replica.propose(set, () => {});
  harness.settle();
  expect([seen, harness.replica.status().lastIndex]).toEqual([[], lastIndex]);
});

it('goes on to the next writes after a round in which all were refused', () => {
  const { harness, seen } = checkedHarness(['n1'], new Error('refused'));
  const large = { ...set, value: Buffer.alloc(1024 * 1024) };
  for (let count = 0; count < 6; count += 1) harness.replica.propose(large, () => {});
  harness.settle();
  expect(seen).toHaveLength(6);
});
