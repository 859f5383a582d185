import { afterEach, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { applyBatches, raiseVersion } from '../../../test/support/kv/store-model.ts';
import { byteStringOfText } from '../../shared/byte-string.ts';
import { loadConfig } from '../config/load-config.ts';
import type { Command } from '../kv/commands/command.ts';
import { Store } from '../kv/store.ts';
import { followMemberMemory, type MemberMemoryOptions, memoryTagOf } from './member-memory.ts';

const MiB = 1024 * 1024;

afterEach(() => void vi.useRealTimers());

/** The leader `n0` of members with these flags; undefined is a member that tells nothing. */
async function leaderOf(...all: (Record<string, string> | undefined)[]) {
  const members = await Promise.all(
    all.map(async (flags, place) => {
      const loaded =
        flags && (await loadConfig({ flags, env: {}, home: '/h', cwd: '/w', hostname: 'n' }));
      const tags = new Map(loaded ? [['memory', memoryTagOf(loaded.config)]] : []);
      return { id: `n${place}`, name: `n${place}`, status: 'alive', tags };
    }),
  );
  const store = raiseVersion(new Store());
  const quota: MemberMemoryOptions['quota'] = { others: [] };
  const replica = {
    summary: store,
    status: () => ({ role: 'leader', configuration: { servers: members } }),
    propose: (command: Command, done: () => void) => {
      applyBatches(store, [[command]]);
      done();
    },
  };
  vi.useFakeTimers();
  followMemberMemory({
    id: 'n0',
    pool: { members: () => members },
    replica,
    quota,
    log: new CapturedLog(),
  } as unknown as MemberMemoryOptions);
  const settled = () => {
    vi.advanceTimersByTime(5000);
    return [store.limits.historyBytes / MiB, store.limits.sessionsBytes / MiB];
  };
  return { members, store, quota, settled };
}

const larger = { 'history-bytes-max': '100MiB' };

it.each([
  [
    'shrink for one member',
    [{}, { 'history-bytes-max': '8MiB', 'sessions-bytes-max': '9MiB' }],
    [8, 9],
  ],
  ['grow for all', [larger, larger], [100, 128]],
  ['do not grow for one', [larger, {}], [64, 128]],
  ['do not grow beside a member that tells nothing', [larger, undefined], [64, 128]],
])('history and sessions %s', async (_, flags, limits) => {
  expect((await leaderOf(...flags)).settled()).toEqual(limits);
});

it('leaves sessions their default until they outgrow the room of a small member', async () => {
  const { store, settled } = await leaderOf({}, { 'memory-max': '512MiB' });
  expect(settled()).toEqual([64, 128]);
  const set = {
    type: 'set',
    key: byteStringOfText('k'),
    value: Buffer.alloc(MiB),
    returnPrevious: true,
  } as const;
  for (let n = 0; n < 18; n += 1) {
    applyBatches(store, [
      [{ ...set, request: { client: byteStringOfText(`u\0${n}`), sequence: 1, firstOpen: 1 } }],
    ]);
  }
  expect([settled(), settled()]).toEqual([
    [64, 16],
    [64, 16],
  ]);
});

it('counts a member once it has joined, and until it leaves', async () => {
  const { members, quota, settled } = await leaderOf({}, { 'memory-max': '256MiB' });
  const small = members[1] as (typeof members)[0];
  const budgets = () => settled() && quota.others.map(({ bytes }) => bytes / MiB);
  small.tags.set('join', 'token');
  expect(budgets()).toEqual([]);
  small.tags.delete('join');
  expect(budgets()).toEqual([32]);
  small.status = 'left';
  expect(budgets()).toEqual([]);
});
