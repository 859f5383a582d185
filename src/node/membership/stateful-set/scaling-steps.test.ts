import { describe, expect, it } from 'vitest';
import {
  clusterId,
  leaderStatus,
  poolMember,
} from '../../../../test/support/raft/leader-status.ts';
import { missingFounders, scalingSteps, type View } from './scaling-steps.ts';

const three = ['kv-0', 'kv-1', 'kv-2'];
const five = [...three, 'kv-3', 'kv-4'];
const down = { lastContactMs: undefined };
const withData = { cluster: clusterId };
const empty = { join: 'token' };

function steps(replicas: number, view: Partial<View> & Pick<View, 'status'>): string[] {
  const self = view.status.leader?.id ?? '';
  const all = scalingSteps(
    { self, members: [], stopping: [], ...view },
    { name: 'kv', replicas, pods: replicas },
  );
  return all.map(({ type, id }) => `${type} ${id}`);
}

describe('scaling down', () => {
  it.each([
    [
      'removes pods beyond the replica count',
      3,
      leaderStatus('kv-0', five),
      ['remove kv-3', 'remove kv-4'],
    ],
    ['removes nothing at 0 replicas', 0, leaderStatus('kv-0', three), []],
    [
      'keeps members that do not belong to the StatefulSet',
      1,
      leaderStatus('kv-0', ['kv-0', 'kv-01', 'kv-b-2']),
      [],
    ],
    [
      'removes a pod that is down before one needed for quorum',
      1,
      leaderStatus('kv-0', three, { 'kv-2': down }),
      ['remove kv-2'],
    ],
    [
      'removes nothing while the remaining pod is down',
      1,
      leaderStatus('kv-1', three, { 'kv-0': down }),
      [],
    ],
    [
      'removes nothing if the remaining pod has lost its disk',
      1,
      leaderStatus('kv-1', three, { 'kv-0': { acceptsHeartbeats: false } }),
      [],
    ],
    ['removes followers before the leader', 1, leaderStatus('kv-1', three), ['remove kv-2']],
    [
      'transfers leadership before removing the leader',
      1,
      leaderStatus('kv-1', ['kv-0', 'kv-1']),
      ['handOver kv-1'],
    ],
    [
      'removes nothing during another membership change',
      3,
      { ...leaderStatus('kv-0', five), configurationIndex: 10 },
      [],
    ],
  ])('%s', (_, replicas, status, expected) => {
    expect(steps(replicas, { status })).toEqual(expected);
  });

  it('does not count a voter with a stop permit as healthy', () => {
    const status = leaderStatus('kv-0', five, { 'kv-1': down });
    expect(steps(3, { status })).toHaveLength(2);
    expect(steps(3, { status, stopping: ['kv-2'] })).toEqual([]);
  });

  it('prunes a failed pod from the gossip pool only if it was scaled down', () => {
    const members = ['kv-2', 'kv-3'].map((name) => poolMember(name, withData, 'failed'));
    expect(steps(3, { status: leaderStatus('kv-0', three), members })).toEqual(['forget kv-3']);
  });
});

describe('scaling up', () => {
  const status = leaderStatus('kv-0', ['kv-0']);

  it.each([
    ['adds a pod that still has its old volume', poolMember('kv-1', withData), ['add kv-1']],
    [
      'skips an empty pod, which sends its own join request',
      poolMember('kv-1', { ...withData, ...empty }),
      [],
    ],
    ['skips a pod with data from another cluster', poolMember('kv-1', { cluster: 'other' }), []],
    ['skips a pod that is down', poolMember('kv-1', withData, 'failed'), []],
    ['skips a pod beyond the replica count', poolMember('kv-3', withData), []],
    ['skips a node outside the StatefulSet', poolMember('n1', withData), []],
  ])('%s', (_, member, expected) => {
    expect(steps(3, { status, members: [member] })).toEqual(expected);
  });

  it('does not add a pod that an operator has removed', () => {
    const members = [poolMember('kv-1', withData)];
    expect(steps(3, { status: { ...status, expelled: new Set(['kv-1']) }, members })).toEqual([]);
  });
});

it.each([
  [
    'does not wait when all pods are present and empty',
    { replicas: 3, pods: 3 },
    [poolMember('kv-1', empty), poolMember('kv-2', empty)],
    [],
  ],
  [
    'waits for the last pod even if a majority is present',
    { replicas: 3, pods: 3 },
    [poolMember('kv-1', empty)],
    ['kv-2'],
  ],
  [
    'waits for an empty pod that has failed',
    { replicas: 2, pods: 2 },
    [poolMember('kv-1', empty, 'failed')],
    ['kv-1'],
  ],
  ['waits for a scaled-down pod that is still terminating', { replicas: 1, pods: 2 }, [], ['kv-1']],
  ['does not wait when it is the only pod', { replicas: 1, pods: 1 }, [], []],
  [
    'waits for the existing cluster when another pod has data',
    { replicas: 2, pods: 2 },
    [poolMember('kv-1', withData, 'failed')],
    undefined,
  ],
  ['waits indefinitely when the StatefulSet is deleted', { replicas: 0, pods: 0 }, [], undefined],
])('an empty first pod %s', (_, scale, members, missing) => {
  expect(missingFounders({ self: 'kv-0', members }, { name: 'kv', ...scale })).toEqual(missing);
});
