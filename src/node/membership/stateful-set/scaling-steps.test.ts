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
    ['those beyond the replicas', 3, leaderStatus('kv-0', five), ['remove kv-3', 'remove kv-4']],
    ['nobody at 0 replicas', 0, leaderStatus('kv-0', three), []],
    [
      'no member that is no pod of the set',
      1,
      leaderStatus('kv-0', ['kv-0', 'kv-01', 'kv-b-2']),
      [],
    ],
    [
      'one that is down before one that is needed',
      1,
      leaderStatus('kv-0', three, { 'kv-2': down }),
      ['remove kv-2'],
    ],
    [
      'nobody while the pod that stays is down',
      1,
      leaderStatus('kv-1', three, { 'kv-0': down }),
      [],
    ],
    [
      'nobody while it has lost its disk',
      1,
      leaderStatus('kv-1', three, { 'kv-0': { acceptsHeartbeats: false } }),
      [],
    ],
    ['the others before the leader', 1, leaderStatus('kv-1', three), ['remove kv-2']],
    ['the leader by its successor', 1, leaderStatus('kv-1', ['kv-0', 'kv-1']), ['handOver kv-1']],
    [
      'nobody during another change',
      3,
      { ...leaderStatus('kv-0', five), configurationIndex: 10 },
      [],
    ],
  ])('removes %s', (_, replicas, status, expected) => {
    expect(steps(replicas, { status })).toEqual(expected);
  });

  it('does not count on a voter that was allowed to stop', () => {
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
    ['a pod with its old volume', poolMember('kv-1', withData), ['add kv-1']],
    ['no empty pod: that asks by itself', poolMember('kv-1', { ...withData, ...empty }), []],
    ['no pod with the data of another cluster', poolMember('kv-1', { cluster: 'other' }), []],
    ['no pod that is down', poolMember('kv-1', withData, 'failed'), []],
    ['no pod that is scaled away', poolMember('kv-3', withData), []],
    ['no other node', poolMember('n1', withData), []],
  ])('adds %s', (_, member, expected) => {
    expect(steps(3, { status, members: [member] })).toEqual(expected);
  });

  it('adds no pod that an operator has removed', () => {
    const members = [poolMember('kv-1', withData)];
    expect(steps(3, { status: { ...status, expelled: new Set(['kv-1']) }, members })).toEqual([]);
  });
});

it.each([
  [
    'nobody when all are there and empty',
    { replicas: 3, pods: 3 },
    [poolMember('kv-1', empty), poolMember('kv-2', empty)],
    [],
  ],
  [
    'the last one, although a majority is there',
    { replicas: 3, pods: 3 },
    [poolMember('kv-1', empty)],
    ['kv-2'],
  ],
  [
    'an empty one that has failed',
    { replicas: 2, pods: 2 },
    [poolMember('kv-1', empty, 'failed')],
    ['kv-1'],
  ],
  ['one that is scaled away and still stopping', { replicas: 1, pods: 2 }, [], ['kv-1']],
  ['nobody when it is alone', { replicas: 1, pods: 1 }, [], []],
  [
    'its cluster when one has data',
    { replicas: 2, pods: 2 },
    [poolMember('kv-1', withData, 'failed')],
    undefined,
  ],
  ['ever when the set is gone', { replicas: 0, pods: 0 }, [], undefined],
])('an empty first pod waits for %s', (_, scale, members, missing) => {
  expect(missingFounders({ self: 'kv-0', members }, { name: 'kv', ...scale })).toEqual(missing);
});
