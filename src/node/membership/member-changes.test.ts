import { setImmediate } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { leaderStatus, poolMember } from '../../../test/support/raft/leader-status.ts';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { withdrawn } from '../../../test/support/server/fake-ports.ts';
import { byteStringOfText as bytes } from '../../shared/keys/byte-string.ts';
import type { Member } from '../gossip/core/output.ts';
import type { ConfigurationChange } from '../raft/membership/membership.ts';
import type { ProbedPeer } from '../replica/transport/probe-peer.ts';
import { type Actor, internal } from '../server/actor.ts';
import { MemberChanges } from './member-changes.ts';

const other = 'fedcba9876543210';

describe('the leader of a cluster with an ID', () => {
  let harness: ReplicaHarness;

  beforeEach(() => {
    harness = new ReplicaHarness(['n1'], { clusterVersion: 2 });
    const run = (isDone: () => boolean) => {
      for (let turns = 0; !isDone(); turns += 1) {
        if (turns > 1000) throw new Error('the cluster gets no id');
        harness.tick();
        harness.settle();
      }
    };
    run(() => harness.replica.status().role === 'leader');
    harness.replica.propose({ type: 'set', key: bytes('a'), value: Buffer.from('1') }, () => {});
    run(() => harness.replica.clusterId !== undefined);
  });

  it.each<[string, ProbedPeer, string]>([
    [
      'from another cluster',
      { speaksMokv: true, clusterId: other, clusterVersion: 2 },
      `n2 belongs to cluster ${other}, not to `,
    ],
    [
      'that runs an older version',
      { speaksMokv: true, clusterId: undefined, clusterVersion: 1 },
      'n2 runs an older version: it supports cluster version 1, but this cluster requires 2',
    ],
    [
      'that runs mökv',
      { speaksMokv: false, clusterId: undefined, clusterVersion: 1 },
      "n2 is a Go mökv node and cannot read this cluster's log",
    ],
  ])('rejects a node %s', async (_, found, message) => {
    const added = membershipThatFinds(found).add(internal, newMember);
    await expect(added).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
      message: expect.stringContaining(message),
    });
    expect(members()).toEqual(['n1']);
  });

  it('admits a node without a cluster, and a returning member', async () => {
    for (const clusterId of [undefined, harness.replica.clusterId]) {
      const found = { speaksMokv: true, clusterId, clusterVersion: 2 };
      const proved = await membershipThatFinds(found).verify(newMember);
      expect(proved).toMatchObject(found);
    }
  });

  it('fails after the timeout if nothing responds at the address', async () => {
    const membership = new MemberChanges(harness.replica, () =>
      Promise.reject(new Error('refused')),
    );
    await expect(membership.add(internal, newMember, 1)).rejects.toMatchObject({
      message: 'cannot find n2 at host:2: refused',
      metadata: { reason: 'absent-member' },
    });
  });

  it('aborts the promotion of a server that is removed while catching up', async () => {
    const { replica } = harness;
    commitChange(harness, { type: 'addNonvoter', id: 'n2', address: 'host:2' });
    const promoted = new MemberChanges(replica, () => Promise.reject()).promote(internal, 'n2');
    commitChange(harness, { type: 'removeServer', id: 'n2' });
    await expect(promoted).rejects.toMatchObject({ code: 'NOT_FOUND' });
    expect(members()).toEqual(['n1']);
  });

  it('aborts a promotion whose caller loses access while the server catches up', async () => {
    commitChange(harness, { type: 'addNonvoter', id: 'n2', address: 'host:2' });
    const caller = { ...internal };
    const promoted = new MemberChanges(harness.replica, () => Promise.reject()).promote(
      caller,
      'n2',
    );
    Object.assign(caller, withdrawn);
    await expect(promoted).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });

  it.each<[string, (changes: MemberChanges, caller: Actor) => Promise<unknown>]>([
    [
      'add',
      (changes, caller) => changes.add(caller, { ...newMember, id: 'n3', address: 'host:3' }),
    ],
    ['demote', (changes, caller) => changes.demote(caller, 'n2')],
    ['remove', (changes, caller) => changes.remove(caller, 'n2')],
  ])('does not %s a server for a caller who loses access meanwhile', async (_, change) => {
    const { replica } = harness;
    commitChange(harness, {
      type: 'addNonvoter',
      id: 'n2',
      address: 'host:2',
      isStaging: true,
    });
    const { configurationIndex } = replica.status();
    const caller = { ...internal };
    const found = { speaksMokv: true, clusterId: undefined, clusterVersion: 2 };
    const changed = change(membershipThatFinds(found), caller);
    Object.assign(caller, withdrawn);
    await expect(changed).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(replica.status().configurationIndex).toBe(configurationIndex);
  });

  it('aborts the promotion of a new node that has stopped', async () => {
    const { replica } = harness;
    commitChange(harness, { type: 'addNonvoter', id: 'n2', address: 'host:2' });
    const stopped = { name: 'n2', status: 'failed', tags: new Map([['memory', 'new']]) };
    const membership = new MemberChanges(
      replica,
      () => Promise.reject(),
      () => [stopped as unknown as Member],
    );
    await expect(membership.promote(internal, 'n2')).rejects.toThrow(
      'stopped responding before it had caught up',
    );
  });

  it('explains how to remove the only voter', async () => {
    commitChange(harness, { type: 'addNonvoter', id: 'n2', address: 'host:2' });
    await expect(
      new MemberChanges(harness.replica, () => Promise.reject()).remove(internal, 'n1'),
    ).rejects.toMatchObject({
      message: 'the cluster would lose quorum without n1: it is the only voter',
      hint: expect.stringContaining('mokv member promote n2'),
    });
  });

  const newMember = { id: 'n2', address: 'host:2', nonVoter: true };

  function membershipThatFinds(found: ProbedPeer): MemberChanges {
    return new MemberChanges(harness.replica, async () => found);
  }

  function members(): readonly string[] {
    return harness.replica.status().configuration.servers.map(({ id }) => id);
  }
});

it("a leader accepts no new address from a member's replaced data directory", async () => {
  const self = { id: 'n1', address: 'host:1', suffrage: 'voter' } as const;
  const configuration = { servers: [self, { ...self, id: 'n2', directoryId: 'new' }] };
  const replica = { status: () => ({ role: 'leader', configuration }), settings: {} };
  const verify = (directoryId: string | undefined) => {
    const found = { speaksMokv: true, clusterId: undefined, clusterVersion: 13, directoryId };
    const membership = new MemberChanges(replica as never, async () => found);
    return membership.verify({ id: 'n2', address: 'host:9' });
  };
  await expect(verify('old')).rejects.toMatchObject({
    message: 'the node at host:9 runs on a data directory of n2 that has been replaced',
    hint: expect.stringContaining('--set-aside old'),
  });
  await expect(verify('new')).resolves.toMatchObject({ address: 'host:9' });
  await expect(verify(undefined)).resolves.toMatchObject({ address: 'host:9' });
});

it('a leader rejects an older node while a higher cluster version is being committed', async () => {
  const harness = new ReplicaHarness(['n1'], { clusterVersion: 2 });
  const { replica } = harness;
  harness.lead();
  replica.propose({ type: 'set', key: bytes('a'), value: Buffer.from('1') }, () => {});
  harness.turn();
  const older = { id: 'n2', address: 'host:2', speaksMokv: true, clusterVersion: 1 };
  const added = new MemberChanges(replica, async () => ({ ...older, clusterId: undefined })).add(
    internal,
    {
      ...older,
      nonVoter: true,
    },
  );
  // The probe passes, and the change waits for the version.
  await setImmediate();
  harness.settle();
  await expect(added).rejects.toThrow('n2 runs an older version');
  expect(replica.isMember('n2')).toBe(false);
});

it('a leader keeps a voter if the quorum would otherwise depend on an empty node', async () => {
  const { replica } = leaderWithEmptyNode(['n1', 'n2', 'n3']);
  expect(replica.status().peers.map((peer) => peer.lastContactMs)).toEqual([0, 0]);
  await expect(
    new MemberChanges(replica, () => Promise.reject()).remove(internal, 'n3'),
  ).rejects.toThrow('1 of 2 remaining voters can vote, but a quorum needs 2');
});

it('a leader rejects the second of two concurrent removals that are only safe alone', async () => {
  const harness = leaderWithEmptyNode(['n1', 'n2', 'n3', 'n4']);
  const membership = new MemberChanges(harness.replica, () => Promise.reject());
  let outcomes: PromiseSettledResult<void>[] | undefined;
  void Promise.allSettled([
    membership.remove(internal, 'n3'),
    membership.remove(internal, 'n4'),
  ]).then((all) => {
    outcomes = all;
  });
  await until('both calls to end', () => {
    respond(harness);
    return outcomes;
  });
  const message = expect.stringContaining('1 of 2 remaining voters can vote');
  expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { reason: { message } }]);
  expect(harness.replica.isMember('n4')).toBe(true);
});

it('a leader of a cluster without an ID does not pretend to demote a node that asks to vote', async () => {
  const harness = leaderWithEmptyNode(['n1']);
  commitChange(harness, {
    type: 'addNonvoter',
    id: 'n2',
    address: 'n2:1',
    isStaging: true,
  });
  const members = () => [poolMember('n2', { join: 'token' })];
  const membership = new MemberChanges(harness.replica, () => Promise.reject(), members);
  await expect(membership.demote(internal, 'n2')).rejects.toThrow('n2 is still joining');
});

it('a leader of a cluster with an ID demotes a wiped voter that asks to join', async () => {
  const n2 = {
    id: 'n2',
    address: 'n2:1',
    suffrage: 'nonvoter',
    isStaging: true,
  };
  const status = leaderStatus('n1', ['n1']);
  const changes: unknown[] = [];
  const replica = {
    settings: status,
    clusterId: other,
    status: () => ({
      ...status,
      configuration: { servers: [...status.configuration.servers, n2] },
    }),
    changeConfiguration: (change: unknown) => changes.push(change) && { type: 'proposed' },
    awaitApplied: (_: unknown, done: () => void) => done(),
  } as unknown as ReplicaHarness['replica'];
  const members = () => [poolMember('n2', { join: 'token' })];
  await new MemberChanges(replica, () => Promise.reject(), members).demote(internal, 'n2');
  expect(changes).toEqual([{ type: 'demoteVoter', id: 'n2' }]);
});

/** The first attempt starts the test of the voters' disks. */
function commitChange(harness: ReplicaHarness, change: ConfigurationChange): void {
  for (const type of ['quorumMissing', 'proposed']) {
    expect(harness.replica.changeConfiguration(change)).toMatchObject({ type });
    harness.settle();
  }
}

/** Returns a leader whose peers have all responded. n2 started with an empty disk, so it rejects every request. */
function leaderWithEmptyNode(voters: string[]): ReplicaHarness {
  const harness = new ReplicaHarness(voters);
  harness.lead();
  respond(harness);
  return harness;
}

function respond(harness: ReplicaHarness): void {
  harness.tick(100);
  for (const request of harness.sent.splice(0)) {
    if (request.type !== 'appendEntries') continue;
    const { rpcId, term, from, fromAddress, to, toAddress } = request;
    const envelope = {
      rpcId,
      term,
      from: to,
      fromAddress: toAddress,
      to: from,
      toAddress: fromAddress,
    };
    const result = { success: to !== 'n2', lastLogIndex: 0, noRetryBackoff: false };
    harness.replica.receive({ ...envelope, ...result, type: 'appendEntriesResponse' });
  }
  harness.settle();
}
