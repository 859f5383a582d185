import { afterEach, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { applyBatches, raiseVersion } from '../../../test/support/kv/store-model.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { loadConfig } from '../config/load-config.ts';
import type { Command } from '../kv/commands/command.ts';
import { Store } from '../kv/store.ts';
import { computeMemberBudget } from '../runtime/memory/member-budget.ts';
import { MemoryPool } from '../runtime/memory/pool.ts';
import { StoreQuota } from '../runtime/memory/store-quota.ts';
import type { PoolChange } from '../server/administration/gossip-service.ts';
import { encodeMemoryTag, type MemberMemoryOptions, trackMemberMemory } from './member-memory.ts';

const MiB = 1024 * 1024;

afterEach(() => void vi.useRealTimers());

/** Creates leader `n0` and members with these flags. Undefined means a member without a memory tag. */
async function leaderOf(...all: (Record<string, string> | undefined)[]) {
  const members = await Promise.all(
    all.map(async (flags, place) => {
      const name = `n${place}`;
      const where = { env: {}, home: '/h', cwd: '/w', hostname: name };
      const { config } = await loadConfig({ flags: flags ?? {}, ...where });
      const memory = new MemoryPool(config.memory, config.stateLimits);
      const budget = () => computeMemberBudget(name, memory, config.memory);
      const tag = () => encodeMemoryTag(config, budget(), undefined);
      const tags = new Map(flags ? [['memory', tag()]] : []);
      return { id: name, name, status: 'alive', tags, config, memory, budget, tag };
    }),
  );
  const [leader] = members as [(typeof members)[0]];
  const setTag = vi.fn((name: string, value: string) => leader.tags.set(name, value));
  const store = raiseVersion(new Store());
  const quota = new StoreQuota(() => store, leader.budget(), leader.config.storeBytesMax);
  const replica = {
    summary: store,
    memory: leader.memory,
    status: () => ({ role: 'leader', configuration: { servers: members } }),
    propose: (command: Command, done: () => void) => {
      applyBatches(store, [[command]]);
      done();
    },
  };
  const subscribe = vi.fn<MemberMemoryOptions['gossip']['subscribe']>();
  vi.useFakeTimers();
  trackMemberMemory({
    config: leader.config,
    gossip: { setTag, subscribe },
    pool: { members: () => members },
    replica,
    quota,
    admission: { exemption: undefined, update: () => undefined },
    log: new CapturedLog(),
  } as unknown as MemberMemoryOptions);
  const settled = () => {
    vi.advanceTimersByTime(5000);
    return [store.limits.historyBytes / MiB, store.limits.sessionsBytes / MiB];
  };
  return { members, leader, setTag, subscribe, store, quota, settled };
}

const larger = { 'history-bytes-max': '100MiB' };

it.each([
  [
    'shrink if one member lowers them',
    [{}, { 'history-bytes-max': '8MiB', 'sessions-bytes-max': '9MiB' }],
    [8, 9],
  ],
  ['grow if all members raise them', [larger, larger], [100, 128]],
  ['do not grow if only one member raises them', [larger, {}], [64, 128]],
  ['do not grow if a member advertises no limits', [larger, undefined], [64, 128]],
])('history and session limits %s', async (_, flags, limits) => {
  expect((await leaderOf(...flags)).settled()).toEqual(limits);
});

it('keeps the default session limit until sessions outgrow a small member', async () => {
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

it('counts a member until it leaves', async () => {
  const { members, quota, settled } = await leaderOf({}, { 'memory-max': '256MiB' });
  const small = members[1] as (typeof members)[0];
  const budgets = () => settled() && quota.others.map(({ present }) => present.storeBytes / MiB);
  expect(budgets()).toEqual([32]);
  small.status = 'left';
  expect(budgets()).toEqual([]);
});

it.each(['new', 'temporary'])(
  'a %s member neither lowers a limit nor holds one back',
  async (tag) => {
    const { members, quota, settled } = await leaderOf(larger, {
      'memory-max': '256MiB',
      'history-bytes-max': '8MiB',
      'sessions-bytes-max': '9MiB',
    });
    expect(settled()).toEqual([8, 9]);
    members[1]?.tags.set('memory', tag);
    expect(settled()[0]).toBe(100);
    expect(settled()[1]).toBeGreaterThan(9);
    expect(quota.others).toEqual([]);
  },
);

const gibibyte = { 'memory-max': '1GiB' };

it('advertises a lower budget while clients borrow memory, but not for a few connections', async () => {
  const { leader, setTag, quota, settled } = await leaderOf(gibibyte);
  const advertisedWith = (clientBytes: number) => {
    leader.memory.used.clients = clientBytes;
    settled();
    return Number.parseInt(leader.tags.get('memory') ?? '', 10);
  };
  const max = advertisedWith(MiB);
  expect(setTag).not.toHaveBeenCalled();
  const lowered = advertisedWith(300 * MiB);
  expect(lowered).toBe(quota.own.present.storeBytes);
  expect(lowered).toBeGreaterThanOrEqual(leader.memory.limitOf('store'));
  expect(lowered).toBeLessThan(leader.memory.limitOf('store') + 8 * MiB);
  expect(advertisedWith(MiB)).toBe(max);
  expect(setTag).toHaveBeenCalledTimes(2);
});

it('counts a member that is down without its clients', async () => {
  const { members, quota, settled } = await leaderOf(gibibyte, gibibyte);
  const busy = members[1] as (typeof members)[0];
  const idle = busy.budget();
  busy.memory.used.clients = 300 * MiB;
  busy.tags.set('memory', busy.tag());
  expect(settled() && quota.others).toEqual([busy.budget()]);
  expect(quota.others).not.toEqual([idle]);
  busy.status = 'failed';
  expect(settled() && quota.others).toEqual([idle]);
});

it('logs the ceiling of the smallest member once the store has a retention rule', async () => {
  const { store, settled } = await leaderOf(gibibyte, { 'memory-max': '256MiB' });
  expect(settled() && store.limits.ceiling).toBeUndefined();
  const prefix = byteStringOfText('');
  applyBatches(store, [[{ type: 'setRetention', prefix, versions: 2, deletedMs: 0 }]]);
  expect(settled() && store.limits.ceiling).toMatchObject({ bytes: 40 * MiB, storeBytes: 0 });
});

const limitOf = (size: string) => ({ ...gibibyte, 'store-bytes-max': size });

it.each([
  ['is inherited', [gibibyte, limitOf('4MiB'), limitOf('4MiB')], 4, 'n1, n2'],
  ['is the lowest', [limitOf('8MiB'), limitOf('6MiB'), limitOf('4MiB')], 4, 'n2'],
  ['is not lifted by 0', [limitOf('0'), limitOf('4MiB'), limitOf('0')], 4, 'n1'],
  ['is kept beside an unset one', [limitOf('4MiB'), gibibyte], 4, 'n0'],
  ['is the same everywhere', [limitOf('4MiB'), limitOf('4MiB')], 4, 'every node'],
])('store-bytes-max %s, even before the first poll', async (_, flags, size, where) => {
  const { quota } = await leaderOf(...flags);
  expect(quota.bytesMax).toBe(size * MiB);
  expect(quota.fix).toBe(`delete keys or leases, or raise store-bytes-max on ${where}`);
});

it.each([
  ['has failed', { status: 'failed' }],
  ['has left', { status: 'left' }],
  ['is a temporary replica', { tags: new Map([['memory', 'temporary']]) }],
])('the store-bytes-max of a member that %s does not count', async (_, change) => {
  const { members, subscribe, quota } = await leaderOf(limitOf('0'), limitOf('4MiB'));
  expect(quota.bytesMax).toBe(4 * MiB);
  Object.assign(members[1] ?? {}, change);
  subscribe.mock.calls[0]?.[0].received({} as PoolChange);
  expect(quota.bytesMax).toBe(0);
});
