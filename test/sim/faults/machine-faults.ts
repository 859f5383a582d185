import { internal } from '../../../src/node/server/actor.ts';
import type { ClusterObserver } from '../checkers/cluster-observer.ts';
import { corruptFile } from '../machine/data-directory.ts';
import type { Machine } from '../machine/machine.ts';
import type { World } from '../world.ts';
import type { Fault } from './fault.ts';
import type { Operator } from './operator.ts';
import type { Outsiders } from './outsiders.ts';

/** The faults that affect one machine. */
export type MachineFault = Exclude<
  Extract<Fault, { readonly victim: unknown }>,
  { readonly type: 'dropConnections' | 'dropLarge' | 'earlierDisk' }
>;

export interface MachineFaultContext {
  readonly machine: Machine;
  readonly machines: readonly Machine[];
  readonly world: World;
  readonly watch: ClusterObserver;
  readonly operator: Operator;
  readonly outsiders: Outsiders;
  /** Whether the cluster has been healed, in which case repeating faults must stop. */
  isOver(): boolean;
}

export function injectMachineFault(fault: MachineFault, context: MachineFaultContext): void {
  const { machine, world } = context;
  const { now } = world.scheduler;
  switch (fault.type) {
    case 'crash':
      machine.crash(fault.downMs);
      break;
    case 'crashAt':
      machine.armCrash(fault.point, fault.downMs);
      if (fault.point === 'whileStarting') machine.crash(0);
      break;
    case 'crashLoop':
      crashAgain(fault, fault.times, context);
      break;
    case 'pause':
      pause(fault.forMs, context);
      break;
    case 'stutter':
      stutter(fault, now + fault.forMs, context);
      break;
    case 'lateTimers':
      machine.delayTimers(fault.lateMs, fault.forMs);
      break;
    case 'clockRate':
      machine.clock.setRate(fault.rate);
      world.scheduler.after(fault.forMs, () => machine.clock.setRate(1));
      break;
    case 'wallJump':
      machine.clock.jump(fault.byMs);
      break;
    case 'move':
      machine.move(world.newAddress(), fault.downMs);
      break;
    case 'install':
      machine.install(fault.clusterVersion);
      break;
    case 'renewLog':
      machine.process?.run(() => machine.process?.disk.renewLog());
      break;
    case 'copyDisk':
      context.outsiders.copy(machine, fault.forMs);
      break;
    case 'recover':
      context.outsiders.recover(machine, fault.forMs);
      break;
    case 'foundAgain':
      if (context.operator.mayLoseData(machine)) context.outsiders.foundAgain(machine, fault.forMs);
      break;
    case 'gossip':
      world.gossip.distort(machine, fault.how, fault.forMs);
      break;
    case 'drain':
      drain(machine, fault.drained);
      break;
    default:
      injectDiskFault(fault, context);
  }
}

type DiskFault = Extract<
  MachineFault,
  {
    readonly type:
      | 'slowDisk'
      | 'stalledDisk'
      | 'diskError'
      | 'rot'
      | 'loseDisk'
      | 'wipeDisk'
      | 'reimage'
      | 'missingVolume';
  }
>;

function injectDiskFault(fault: DiskFault, context: MachineFaultContext): void {
  const { machine, world } = context;
  const { faults } = machine;
  const { now } = world.scheduler;
  switch (fault.type) {
    case 'slowDisk':
      faults.slowMs = fault.syncMs;
      faults.slowUntil = now + fault.forMs;
      break;
    case 'stalledDisk':
      faults.stalledUntil = now + fault.forMs;
      break;
    case 'diskError':
      faults.failure = fault;
      break;
    case 'rot':
      rot(fault, context);
      break;
    case 'loseDisk':
      if (context.operator.mayLoseData(machine)) machine.loseDisk();
      break;
    case 'wipeDisk':
      if (context.operator.mayLoseData(machine)) machine.wipe();
      break;
    case 'reimage':
      reimage(fault, context);
      break;
    case 'missingVolume':
      if (!context.operator.mayLoseData(machine)) break;
      machine.startWithoutVolume(fault.forMs, fault.downMs);
      faults.stalledUntil = now + fault.forMs;
  }
}

function drain({ process }: Machine, drained: boolean): void {
  if (process === undefined || process.isPaused) return;
  const work = async () => process.membership?.administration.drain(internal, drained);
  process.call(work, () => {});
}

function reimage(fault: Fault & { type: 'reimage' }, context: MachineFaultContext): void {
  const { machine, machines, operator, world, watch } = context;
  const { scheduler } = world;
  if (!operator.mayLoseData(machine) || !machine.reimage()) return;
  Object.assign(machine.faults, {
    slowMs: fault.afterMs / 10,
    slowUntil: scheduler.now + fault.afterMs,
  });
  scheduler.after(fault.afterMs, () => {
    if (context.isOver()) return;
    // A restart in the middle of catching up also leaves an image with a partial log.
    const victim = fault.crashesLeader ? watch.leaderOf()?.machine : machine;
    machines.find((one) => one === victim)?.crash(fault.afterMs);
  });
}

/**
 * Corrupts a file and restarts the node. The storage is closed cleanly first, because corruption beyond the high-water
 * mark is indistinguishable from a write torn by a crash.
 */
function rot(fault: Fault & { type: 'rot' }, { machine, operator }: MachineFaultContext): void {
  if (!machine.isUp || !operator.mayLoseData(machine)) return;
  machine.crash(0);
  machine.openStopped(
    async () => {},
    () => {
      machine.isCorrupted = true;
      corruptFile(machine.root, fault);
      machine.start();
    },
  );
}

function crashAgain(
  fault: Fault & { type: 'crashLoop' },
  times: number,
  context: MachineFaultContext,
): void {
  const { machine, world } = context;
  if (times === 0 || context.isOver()) return;
  machine.crash(1);
  world.scheduler.after(fault.upMs, () => crashAgain(fault, times - 1, context));
}

function pause(forMs: number, { machine, world, watch }: MachineFaultContext): void {
  const { process } = machine;
  if (process === undefined) return;
  process.pause();
  world.scheduler.after(forMs, () => {
    if (watch.leads(process)) world.marks.hit('pausedLeaderResumed');
    process.resume();
  });
}

function stutter(
  fault: Fault & { type: 'stutter' },
  untilMs: number,
  context: MachineFaultContext,
): void {
  const { scheduler } = context.world;
  if (scheduler.now >= untilMs || context.isOver()) return;
  pause(fault.stallMs, context);
  scheduler.after(fault.stallMs * 2, () => stutter(fault, untilMs, context));
}
