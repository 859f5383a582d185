import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { inheritTrust, type Trust, withoutMembership } from '../../../src/node/kv/trust.ts';
import {
  memberFileNames,
  readMemberFiles,
} from '../../../src/node/membership/invitations/member-files.ts';
import { initNode } from '../../../src/node/start/init-node.ts';
import { install } from '../../../src/node/start/joining/install.ts';
import { ignoreMokvError } from '../../../src/shared/errors.ts';
import { CapturedLog } from '../../support/captured-log.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { interceptFileChanges } from './crash-points.ts';
import type { Fleet } from './fleet.ts';
import { ModelCluster, ModelMachine } from './model-cluster.ts';
import { changeKey, doctor, reach, rotate, setPolicy } from './model-commands.ts';

const limits = {
  /** More than the lifetime of a node certificate. */
  jumpForwardMs: 400 * 86_400_000,
  /** From the latest time so far. Less than certificates are backdated by, beyond which a node refuses to start. */
  jumpBackMs: 30 * 60_000,
  /** To publish a digest, adopt it, and install it. */
  ticksToSettle: 3,
} as const;

/** Three machines with real files and the real code that changes them, but no processes, network or waiting. */
export async function createModelFleet(seed: number): Promise<Fleet<ModelMachine>> {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-history-'));
  const cluster = new ModelCluster(seededRandom(-seed));
  const machines: ModelMachine[] = [];
  const undo = interceptFileChanges((path) =>
    machines.find(({ certDir }) => path.startsWith(`${certDir}/`))?.beforeWrite(),
  );
  const createMachine = (name: string): ModelMachine => {
    const machine = new ModelMachine(name, join(directory, `${machines.length}`));
    machines.push(machine);
    return machine;
  };
  const fleet = toFleet(cluster, createMachine, async () => {
    for (const machine of machines) machine.stop();
    undo();
    vi.useRealTimers();
    await rm(directory, { recursive: true });
  });
  const first = Object.assign(createMachine('n1'), { makesBackups: true });
  await initNode(await first.load(), new CapturedLog());
  cluster.members.push(first);
  await cluster.start(first);
  for (const name of ['n2', 'n3']) await fleet.invite(name);
  await fleet.pause();
  return fleet;
}

function toFleet(
  cluster: ModelCluster,
  createMachine: (name: string) => ModelMachine,
  dispose: () => Promise<void>,
): Fleet<ModelMachine> {
  let backup: Trust | undefined;
  let latestMs = 0;
  const attempt = async <Result>(command: () => Promise<Result>): Promise<Result | undefined> => {
    await cluster.reconnect();
    return command().catch(ignoreMokvError);
  };
  const succeeds = async (command: () => Promise<unknown>): Promise<boolean> =>
    (await attempt(() => command().then(() => true))) ?? false;
  return {
    get members() {
      return cluster.members;
    },
    async invite(name) {
      const files = await attempt(() => redeem(cluster));
      if (files !== undefined) await admit(cluster, createMachine(name), files);
      return files !== undefined;
    },
    remove: (member) =>
      succeeds(async () => {
        cluster.commit(undefined);
        member.stop();
        cluster.members = cluster.members.filter((one) => one !== member);
      }),
    stop: async (member) => member.stop(),
    start: (member) => cluster.start(member),
    crashAfter: async (member, writes = Number.POSITIVE_INFINITY) => {
      member.writesLeft = writes;
    },
    transferLeadership: (member) => cluster.reconnect(member),
    setPolicy: async (via, policy) =>
      (await attempt(() => setPolicy(cluster, via, policy))) ?? 'failed',
    reload: (member) => reach(member).authorization.reload(),
    changeKey: async (via, operation, key) =>
      (await attempt(() => changeKey(cluster, via, operation, key))) ?? 'failed',
    rotate: (via, step) => succeeds(() => rotate(cluster, via, step)),
    saveBackup: async () => {
      backup = withoutMembership(cluster.subjects.trust);
    },
    restoreBackup: () =>
      attempt(async () => {
        if (backup && cluster.leader)
          cluster.restore(inheritTrust({ trust: backup, clusterId: '' }, true));
      }),
    jumpClock: async (_, share) => {
      latestMs = Math.max(latestMs, Date.now());
      vi.setSystemTime(latestMs + share * (share > 0 ? limits.jumpForwardMs : limits.jumpBackMs));
    },
    pause: () => cluster.tick(),
    async settle(check) {
      for (let ticks = 0; ticks < limits.ticksToSettle; ticks += 1) await cluster.tick();
      await check();
    },
    connected: () => cluster.reconnect().then(() => cluster.connected),
    doctor: (on) => doctor(cluster, on),
    [Symbol.asyncDispose]: dispose,
  };
}

/** Resolves with the base64 contents of the files that the leader hands out, by name. */
async function redeem(cluster: ModelCluster): Promise<Record<string, string>> {
  const leader = reach(cluster.leader);
  const sources = { ...leader, config: leader.loaded.config, configuration: {} };
  const response = await readMemberFiles(sources, leader.shared);
  cluster.commit(undefined);
  const named = Object.entries(memberFileNames).map(
    ([field, name]) => [name, response[field as keyof typeof memberFileNames]] as const,
  );
  return Object.fromEntries(
    [...named, ...Object.entries(response.rotationFiles ?? {})].flatMap(([name, bytes]) =>
      bytes ? [[name, Buffer.from(bytes).toString('base64')]] : [],
    ),
  );
}

async function admit(cluster: ModelCluster, machine: ModelMachine, files: Record<string, string>) {
  const settings = { 'node-name': machine.name };
  await install(machine.certDir, {
    clusterId: '',
    aside: { label: '', files: [] },
    files,
    managed: { settings, members: ['127.0.0.1:9'], invitation: '01', invitedBy: [] },
  });
  cluster.members = [...cluster.members.filter(({ name }) => name !== machine.name), machine];
  await cluster.start(machine);
}
