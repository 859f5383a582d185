import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { fixedBudget } from '../../../test/support/server/quota.ts';
import { loadConfig } from '../config/load-config.ts';
import type { Member } from '../gossip/core/output.ts';
import type { StoreSummary } from '../kv/store-summary.ts';
import type { DurableState } from '../raft/persistence.ts';
import type { RaftStatus } from '../raft/status.ts';
import { StoreQuota } from '../runtime/memory/store-quota.ts';
import { Admission } from './admission.ts';

const MiB = 1024 * 1024;
let home: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-admission-'));
});

afterEach(() => rm(home, { recursive: true }));

/** Starts a node with a budget of 32 MiB. `term` is 0 for an empty disk. */
async function start({
  term = 0,
  blank = false,
  isTemporary = false,
  otherMiB = 500,
  setting = -1,
  seeds = 'n1:8401',
} = {}) {
  const flags = { 'data-dir': home, 'memory-max': '256MiB', 'start-join-addrs': seeds };
  const { config } = await loadConfig({ flags, env: {}, home, cwd: home, hostname: 'n2' });
  const onFailure = vi.fn();
  const setConditions = vi.fn();
  const withdraw = vi.fn(async () => undefined);
  const admission = new Admission(
    {
      config,
      isTemporary,
      gossip: { withdraw, knownMembers: [{ name: 'n1' } as Member] },
      onFailure,
    },
    { hardState: { term, blank } } as DurableState,
  );
  const budget = (name: string, size: number) =>
    fixedBudget(name, { bytes: size * MiB, heapBytes: MiB });
  const update = (storeMiB: number, status: Partial<RaftStatus> = {}) => {
    const bytes = storeMiB * MiB;
    const store = { bytes, footprint: { bytes, heapBytes: 1 } };
    const quota = new StoreQuota(() => store, budget('n2', 32), setting < 0 ? undefined : setting);
    quota.others = [budget('n1', otherMiB)];
    const caughtUp = {
      isBlank: false,
      lagMs: 0,
      leader: { id: 'n1' },
      configuration: { servers: [] },
    };
    const raft = () => ({ ...caughtUp, ...status }) as RaftStatus;
    admission.update({ status: raft, summary: store as StoreSummary, setConditions }, quota);
  };
  return { admission, update, onFailure, withdraw, setConditions };
}

const behind = { lagMs: undefined };

it('a node is new, also after a restart, until it has caught up', async () => {
  const first = await start();
  first.update(40, behind);
  expect(first.onFailure).not.toHaveBeenCalled();
  expect(first.setConditions).toHaveBeenLastCalledWith({ isAdmitted: false });
  const second = await start({ term: 1, blank: true });
  expect(second.admission.exemption).toBe('new');
  second.update(10);
  expect(second.admission.exemption).toBeUndefined();
  expect(second.setConditions).toHaveBeenLastCalledWith({ isAdmitted: true });
  const third = await start({ term: 1 });
  third.update(40);
  expect(third.admission.exemption).toBeUndefined();
  expect(third.onFailure).not.toHaveBeenCalled();
});

it.each([
  [40, {}, "the store holds 40.0 MiB, but this node's 256.0 MiB of memory supports only 32.0 MiB"],
  [200, behind, 'the data needs more than 284.0 MiB of memory, but this node has only 256.0 MiB'],
])('a new node stops with a store of %i MiB', async (storeMiB, status, message) => {
  const { admission, update, onFailure, withdraw } = await start();
  update(storeMiB, status);
  expect(onFailure.mock.calls).toMatchObject([[{ code: 'CONFIG', message }]]);
  expect(admission.exemption).toBe('new');
  expect(withdraw).not.toHaveBeenCalled();
});

const voter = {
  configuration: { servers: [{ id: 'n2', address: '', suffrage: 'voter' }] },
} as const;

it.each([
  ['it is about as large as the smallest member', { otherMiB: 33 }, {}],
  ['store-bytes-max is set', { setting: 0 }, {}],
  ['it already votes', {}, voter],
])('a new node accepts a store above its budget if %s', async (_, options, status) => {
  const { admission, update, onFailure } = await start(options);
  update(40, status);
  expect(admission.exemption).toBeUndefined();
  expect(onFailure).not.toHaveBeenCalled();
});

it('a node stays new until gossip has delivered the budget of its leader', async () => {
  const { admission, update } = await start();
  update(1, { leader: { id: 'n3', address: 'n3:1' } });
  expect(admission.exemption).toBe('new');
});

it('a node does not wait for gossip forever, or at all without seeds', async () => {
  const status = { leader: { id: 'n3', address: 'n3:1' } };
  const [seeded, alone] = [await start(), await start({ seeds: '' })];
  alone.update(1, status);
  expect(alone.admission.isPending).toBe(false);
  seeded.update(1, status);
  using _ = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_001);
  seeded.update(1, status);
  expect(seeded.admission.isPending).toBe(false);
});

it('a voter that has lost its disk is new', async () => {
  const { admission, update } = await start();
  update(1, { ...voter, ...behind, isBlank: true });
  expect(admission.exemption).toBe('new');
});

it('a temporary replica never counts, and leaves when the store outgrows it', async () => {
  const { admission, update, onFailure, withdraw } = await start({ isTemporary: true });
  update(10);
  expect(admission).toMatchObject({ exemption: 'temporary', isPending: false });
  expect(withdraw).not.toHaveBeenCalled();
  update(40);
  expect(withdraw).toHaveBeenCalled();
  await until('the failure', () => onFailure.mock.calls[0]);
});
