import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import type { Rng } from '../rng.ts';
import type {
  CrashPoint,
  DiskFailure,
  Fault,
  MembershipChange,
  PartitionShape,
  Victim,
} from './fault.ts';

/** A generator for one kind of fault. `everyMs` is the mean interval between faults at full intensity. */
interface FaultClass {
  readonly everyMs: number;
  draw(rng: Rng): Fault;
}

/** The kinds of faults that each seed turns on or off (swarm testing). */
export const faultClasses = {
  partition: { everyMs: 6000, draw: partition },
  shortPartition: { everyMs: 1500, draw: shortPartition },
  isolateLeader: { everyMs: 5000, draw: (rng) => cut('isolateLeader', rng) },
  flapping: {
    everyMs: 15_000,
    draw: (rng) => ({
      ...cut(rng.pick(shapes), rng),
      type: 'flapping',
      periodMs: rng.magnitude(10, 500),
    }),
  },
  swizzle: {
    everyMs: 15_000,
    draw: (rng) => ({ type: 'swizzle', place: rng.random(), forMs: rng.magnitude(500, 6000) }),
  },
  clog: {
    everyMs: 3000,
    draw: (rng) => ({
      type: 'clog',
      from: rng.random(),
      to: rng.random(),
      forMs: rng.magnitude(50, 5000),
    }),
  },
  breaks: { everyMs: 8000, draw: (rng) => bad({ breakChance: rng.magnitude(0.005, 0.3) }, rng) },
  stalls: { everyMs: 8000, draw: (rng) => bad({ stallChance: rng.magnitude(0.005, 0.2) }, rng) },
  truncation: {
    everyMs: 10_000,
    draw: (rng) => bad({ truncateChance: rng.magnitude(0.005, 0.2) }, rng),
  },
  replay: { everyMs: 8000, draw: (rng) => bad({ replayChance: rng.magnitude(0.01, 0.5) }, rng) },
  delay: {
    everyMs: 8000,
    draw: (rng) =>
      bad(
        {
          delayMeanMs: rng.magnitude(2, 100),
          delayPeakMs: rng.magnitude(50, 2000),
          delayPeakChance: rng.magnitude(0.001, 0.1),
        },
        rng,
      ),
  },
  dropConnections: {
    everyMs: 4000,
    draw: (rng) => ({ type: 'dropConnections', victim: anyone(rng) }),
  },
  crash: {
    everyMs: 5000,
    draw: (rng) => ({ type: 'crash', victim: anyone(rng), downMs: down(rng) }),
  },
  crashLeader: {
    everyMs: 6000,
    draw: (rng) => ({ type: 'crash', victim: leader(rng), downMs: down(rng) }),
  },
  fastLeaderCrash: {
    everyMs: 1500,
    draw: (rng) => ({ type: 'crash', victim: leader(rng), downMs: rng.magnitude(1, 200) }),
  },
  crashLoop: {
    everyMs: 20_000,
    draw: (rng) => ({
      type: 'crashLoop',
      victim: anyone(rng),
      times: rng.integer(2, 8),
      upMs: rng.magnitude(5, 1500),
    }),
  },
  crashAll: { everyMs: 20_000, draw: (rng) => ({ type: 'crashAll', downMs: down(rng) }) },
  crashAt: { everyMs: 3000, draw: (rng) => crashAt(rng.pick(crashPoints), rng) },
  crashInSync: { everyMs: 1500, draw: (rng) => crashAt('whileSyncingLog', rng) },
  pause: { everyMs: 6000, draw: (rng) => pause(anyone(rng), rng) },
  pauseLeader: { everyMs: 6000, draw: (rng) => pause(leader(rng), rng) },
  stutter: {
    everyMs: 15_000,
    draw: (rng) => ({
      type: 'stutter',
      victim: anyone(rng),
      forMs: rng.magnitude(500, 10_000),
      stallMs: rng.magnitude(5, 400),
    }),
  },
  lateTimers: {
    everyMs: 10_000,
    draw: (rng) => ({
      type: 'lateTimers',
      victim: anyone(rng),
      lateMs: rng.magnitude(20, 5000),
      forMs: rng.magnitude(500, 10_000),
    }),
  },
  clockRate: {
    everyMs: 10_000,
    draw: (rng) => ({
      type: 'clockRate',
      victim: anyone(rng),
      rate: rng.magnitude(0.5, 2),
      forMs: rng.magnitude(1000, 30_000),
    }),
  },
  wallJump: {
    everyMs: 10_000,
    draw: (rng) => ({
      type: 'wallJump',
      victim: anyone(rng),
      byMs: rng.between(-288_000, 288_000),
    }),
  },
  slowDisk: { everyMs: 8000, draw: (rng) => slowDisk(rng.magnitude(500, 10_000), rng) },
  stalledDisk: { everyMs: 12_000, draw: (rng) => stalledDisk(rng.magnitude(200, 15_000), rng) },
  dropLarge: { everyMs: 8000, draw: (rng) => dropLarge(rng.magnitude(200, 15_000), rng) },
  noSpace: { everyMs: 12_000, draw: (rng) => diskError('noSpace', rng) },
  readWriteError: { everyMs: 12_000, draw: (rng) => diskError('readWriteError', rng) },
  syncError: { everyMs: 12_000, draw: (rng) => diskError('syncError', rng) },
  rot: {
    everyMs: 10_000,
    draw: (rng) => ({
      type: 'rot',
      victim: anyone(rng),
      what: rng.pick(['segment', 'segment', 'database', 'snapshot', 'highWaterMark']),
      how: rng.pick(['flip', 'cut', 'remove']),
      isNewest: rng.chance(0.6),
      place: rng.random(),
    }),
  },
  renewLog: { everyMs: 1500, draw: (rng) => ({ type: 'renewLog', victim: anyone(rng) }) },
  loseDisk: { everyMs: 25_000, draw: (rng) => ({ type: 'loseDisk', victim: anyone(rng) }) },
  wipeDisk: { everyMs: 10_000, draw: (rng) => ({ type: 'wipeDisk', victim: anyone(rng) }) },
  membership: {
    everyMs: 4000,
    draw: (rng) => ({ type: 'membership', change: rng.pick(changes), place: rng.random() }),
  },
  returnRemoved: {
    everyMs: 8000,
    draw: (rng) => ({
      type: 'returnRemoved',
      place: rng.random(),
      forMs: rng.magnitude(1000, 20_000),
    }),
  },
  transfer: {
    everyMs: 4000,
    draw: (rng) => ({
      type: 'transfer',
      to: rng.pick(['any', 'any', 'lagging', 'nonvoter']),
      place: rng.random(),
    }),
  },
  burst: {
    everyMs: 5000,
    draw: (rng) => ({ type: 'burst', writes: rng.integer(5, 100), place: rng.random() }),
  },
  foundAgain: {
    everyMs: 12_000,
    draw: (rng) => ({
      type: 'foundAgain',
      victim: anyone(rng),
      forMs: rng.magnitude(100, 10_000),
    }),
  },
  copyDisk: {
    everyMs: 8000,
    draw: (rng) => ({
      type: 'copyDisk',
      victim: anyone(rng),
      forMs: rng.magnitude(500, 20_000),
    }),
  },
  recover: {
    everyMs: 12_000,
    draw: (rng) => ({
      type: 'recover',
      victim: anyone(rng),
      forMs: rng.magnitude(500, 20_000),
    }),
  },
  move: {
    everyMs: 6000,
    draw: (rng) => ({ type: 'move', victim: anyone(rng), downMs: down(rng) }),
  },
  moveAll: {
    everyMs: 15_000,
    draw: (rng) => ({ type: 'moveAll', downMs: down(rng), exchangeAddresses: rng.chance(0.3) }),
  },
  install: {
    everyMs: 2000,
    draw: (rng) => ({
      type: 'install',
      victim: anyone(rng),
      clusterVersion: rng.chance(0.8) ? clusterVersions.current : clusterVersions.first,
    }),
  },
  earlierDisk: {
    everyMs: 2000,
    draw: (rng) => ({
      type: 'earlierDisk',
      victim: anyone(rng),
      forMs: rng.magnitude(500, 10_000),
      isPowerCut: rng.chance(0.5),
    }),
  },
  reimage: {
    everyMs: 5000,
    draw: (rng) => ({
      type: 'reimage',
      victim: anyone(rng),
      crashesLeader: rng.chance(0.5),
      afterMs: rng.magnitude(10, 3000),
    }),
  },
  missingVolume: {
    everyMs: 15_000,
    draw: (rng) => ({
      type: 'missingVolume',
      victim: anyone(rng),
      forMs: rng.magnitude(500, 10_000),
      downMs: rng.magnitude(100, 10_000),
    }),
  },
  gossip: {
    everyMs: 4000,
    draw: (rng) => ({
      type: 'gossip',
      victim: leaderOrFollower(rng),
      spread: rng.pick(['one', 'one', 'some', 'all']),
      how: rng.pick(['frozen', 'frozen', 'alone', 'allFailed']),
      forMs: rng.magnitude(500, 20_000),
    }),
  },
  drain: {
    everyMs: 5000,
    draw: (rng) => ({
      type: 'drain',
      victim: leaderOrFollower(rng),
      spread: rng.pick(['one', 'one', 'some', 'all']),
      drained: rng.chance(0.75),
    }),
  },
} as const satisfies Record<string, FaultClass>;

export type FaultClassName = keyof typeof faultClasses;

export const faultClassNames = Object.keys(faultClasses) as readonly FaultClassName[];

/** Generates a fault for a liveness trial. It persists until the cluster is healed. */
export function persistentFault(rng: Rng): Fault {
  const forMs = Number.MAX_SAFE_INTEGER;
  if (rng.chance(0.15)) return { type: 'crash', victim: leaderOrFollower(rng), downMs: forMs };
  if (rng.chance(0.25)) return { ...cut(rng.pick(shapes), rng), forMs };
  return rng.pick([slowDisk, slowDisk, stalledDisk, dropLarge])(forMs, rng);
}

const shapes: readonly PartitionShape[] = [
  'halves',
  'oneWay',
  'isolateOne',
  'isolateLeader',
  'deaf',
  'mute',
  'ring',
  'bridge',
];

const crashPoints: readonly CrashPoint[] = [
  'beforeWrite',
  'afterWriteBeforeResponse',
  'afterSend',
  'snapshotSaved',
  'snapshotReceived',
  'whileSyncingSnapshot',
  'whileStarting',
];

const changes: readonly MembershipChange[] = [
  'addNonvoter',
  'addVoter',
  'addByCommand',
  'invite',
  'invite',
  'leave',
  'promote',
  'demote',
  'remove',
  'removeLeader',
  'replace',
  'demoteLeader',
];

function partition(rng: Rng): Fault {
  return cut(rng.pick(shapes), rng);
}

function cut(shape: PartitionShape, rng: Rng): Fault & { type: 'partition' } {
  return { type: 'partition', shape, place: rng.random(), forMs: rng.magnitude(100, 15_000) };
}

function shortPartition(rng: Rng): Fault {
  return { ...cut(rng.pick(shapes), rng), forMs: rng.magnitude(20, 1500) };
}

function bad(quality: (Fault & { type: 'badNetwork' })['quality'], rng: Rng): Fault {
  return { type: 'badNetwork', quality, forMs: rng.magnitude(200, 20_000) };
}

function crashAt(point: CrashPoint, rng: Rng): Fault {
  return { type: 'crashAt', victim: anyone(rng), point, downMs: down(rng) };
}

function pause(victim: Victim, rng: Rng): Fault {
  return { type: 'pause', victim, forMs: rng.magnitude(10, 30_000) };
}

function diskError(error: DiskFailure['error'], rng: Rng): Fault {
  const of = rng.pick(['log', 'log', 'snapshot'] as const);
  return { type: 'diskError', victim: anyone(rng), error, of };
}

function slowDisk(forMs: number, rng: Rng): Fault {
  const syncMs = Math.min(rng.magnitude(20, 8000), 5000);
  const spread = rng.pick(['one', 'one', 'some', 'all', 'all'] as const);
  return { type: 'slowDisk', victim: leaderOrFollower(rng), spread, syncMs, forMs };
}

function stalledDisk(forMs: number, rng: Rng): Fault {
  const spread = rng.pick(['one', 'one', 'one', 'one', 'some', 'all'] as const);
  return { type: 'stalledDisk', victim: leaderOrFollower(rng), spread, forMs };
}

function dropLarge(forMs: number, rng: Rng): Fault {
  const other = rng.chance(0.6) ? 'all' : follower(rng);
  const direction = rng.pick(['out', 'out', 'in', 'both'] as const);
  return { type: 'dropLarge', victim: leaderOrFollower(rng), other, direction, forMs };
}

function down(rng: Rng): number {
  return rng.magnitude(1, 10_000);
}

function anyone(rng: Rng): Victim {
  if (rng.chance(0.25)) return leader(rng);
  if (rng.chance(0.2)) return { by: 'role', role: 'candidate', place: rng.random() };
  return { by: 'place', place: rng.random() };
}

function leaderOrFollower(rng: Rng): Victim {
  return rng.chance(0.6) ? leader(rng) : follower(rng);
}

function follower(rng: Rng): Victim {
  return { by: 'role', role: 'follower', place: rng.random() };
}

function leader(rng: Rng): Victim {
  return { by: 'role', role: 'leader', place: rng.random() };
}
