import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '../../../src/shared/errors.ts';
import type { SystemName } from '../load/plan.ts';
import type { BenchSettings } from '../settings.ts';
import { etcdContender } from '../systems/etcd-system.ts';
import { type MokvOptions, mokvContender } from '../systems/mokv-system.ts';
import { natsContender } from '../systems/nats-system.ts';
import { floorContender, redisContender } from '../systems/redis-system.ts';
import {
  type Contender,
  type Shape,
  type System,
  shapeText,
  stopSystem,
} from '../systems/system.ts';

export interface BenchRun {
  readonly settings: BenchSettings;
  readonly directory: string;
  /** Collects problems to include in the report. */
  readonly remarks?: string[];
  progress(line: string): void;
}

const finders: Record<SystemName, (options: MokvOptions) => Promise<Contender>> = {
  mokv: async (options) => mokvContender(options),
  etcd: etcdContender,
  NATS: natsContender,
  Redis: redisContender,
  floor: async () => floorContender,
};

/** Returns the systems that are installed or can be built. */
export async function contendersOf(
  run: Pick<BenchRun, 'remarks' | 'progress'> & { readonly settings: MokvOptions },
  names: readonly SystemName[],
): Promise<Contender[]> {
  const contenders: Contender[] = [];
  for (const name of names) {
    await tryOrRemark(run, `skipped ${name}`, async () => {
      contenders.push(await finders[name](run.settings));
    });
  }
  return contenders;
}

/** Starts a cluster of each system, calls `use` with those that started, and then removes them. */
export async function withSystems<Result>(
  run: BenchRun,
  contenders: readonly Contender[],
  shape: Shape,
  use: (systems: readonly System[]) => Promise<Result>,
): Promise<Result> {
  const directory = join(run.directory, 'systems');
  const systems: System[] = [];
  try {
    for (const { name, start } of contenders) {
      await tryOrRemark(run, `${name} did not start on ${shapeText(shape)}`, async () => {
        systems.push(await start({ ...shape, directory: join(directory, name) }));
      });
    }
    return await use(systems);
  } finally {
    const signal = run.settings.profileDirectory === undefined ? 'SIGKILL' : 'SIGTERM';
    await Promise.all(systems.map((system) => stopSystem(system, signal)));
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Runs `work` and records a failure as a remark instead of throwing. @returns whether it succeeded. */
export async function tryOrRemark(
  run: Pick<BenchRun, 'remarks' | 'progress'>,
  consequence: string,
  work: () => Promise<void>,
): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    const reason = messageOf(error).replace(/spawn\w* (\S+) ENOENT/, '$1 not found on PATH');
    run.progress(`${consequence}: ${reason}`);
    run.remarks?.push(`${consequence}: ${reason.split('\n')[0]}`);
    return false;
  }
}
