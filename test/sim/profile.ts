import {
  defaultRaftSettings,
  type RaftSettings,
  withLogBytes,
} from '../../src/node/raft/settings.ts';
import { clusterVersions } from '../../src/shared/cluster/cluster-identity.ts';
import type { ScheduledFault } from './faults/fault.ts';
import {
  type FaultClassName,
  faultClasses,
  faultClassNames,
  persistentFault,
} from './faults/fault-classes.ts';
import { createRng, type Rng } from './rng.ts';

/** The parameters of a run, derived from its seed. */
export interface Profile {
  readonly seed: number;
  readonly voters: number;
  readonly nonvoters: number;
  /** Whether all initial servers bootstrap together. Otherwise, one bootstraps and the rest join. */
  readonly bootstrapAll: boolean;
  readonly removeDeadAfterMs: number | undefined;
  /** Whether machines get a `leader-priority`. */
  readonly hasPriorities: boolean;
  /** Whether machines may get `hold-version` with each binary, until the faults end. */
  readonly hasHolds: boolean;
  readonly settings: RaftSettings;
  readonly snapshotEntriesMax: number;
  /** Whether memory is too tight for two stores, so a node must drop its store before loading a snapshot. */
  readonly holdsOneStore: boolean;
  /** The limit on memory pinned by views. A low limit pauses applying during snapshots. */
  readonly pinnedBytesMax: number;
  readonly tickMs: number;
  /** Mean message latency and mean sync time in the absence of faults. */
  readonly latencyMeanMs: number;
  readonly syncMeanMs: number;
  readonly segmentBytes: number;
  /** Whether each entry holds a single command, as required while a mökv node is in the cluster. */
  readonly singleCommands: boolean;
  /** The cluster version that all servers initially support. */
  readonly clusterVersion: number;
  readonly workload: WorkloadProfile;
  readonly sessions: SessionProfile;
  /** How often each kind of fault happens, relative to its full rate. 0 turns it off. */
  readonly intensity: ReadonlyMap<FaultClassName, number>;
  /** The duration of the safety phase, during which random faults are injected. */
  readonly safetyMs: number;
  /** The number of liveness trials, each of which injects persistent faults into the healed cluster. */
  readonly trials: number;
}

export interface WorkloadProfile {
  readonly clients: number;
  readonly keys: number;
  readonly thinkMeanMs: number;
  readonly timeoutMs: number;
  readonly reads: number;
  readonly deletes: number;
  readonly valueBytesMax: number;
}

/** Specialized clients that run alongside the basic workload. */
interface SessionProfile {
  /** Clients that retry requests with the same request ID. */
  readonly retrying: number;
  /** Whether retrying clients write some keys with a TTL or lease. */
  readonly expiring: boolean;
  readonly staleReaders: number;
  readonly watchers: number;
  /** Clients that write thousands of keys. */
  readonly bulk: number;
  /** Clients that fill watch queues and compact the history. As many others write chains. */
  readonly history: number;
  /** Clients that write to guarded keys, while another one changes the guards. */
  readonly guarded: number;
}

export function profileOf(seed: number, minutes: number): Profile {
  const rng = createRng(seed, 'profile');
  const tickMs = rng.magnitude(15, 50);
  const latencyMeanMs = rng.chance(0.3) ? rng.magnitude(1, 30) : 0.5;
  const singleCommands = rng.chance(0.15);
  const preVote = createRng(seed, 'preVote').chance(0.9);
  const sessions = sessionsOf(seed, singleCommands);
  const profile: Profile = {
    seed,
    voters: rng.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5]),
    nonvoters: rng.chance(0.2) ? 1 : 0,
    bootstrapAll: rng.chance(0.5),
    removeDeadAfterMs: createRng(seed, 'dead').chance(0.2) ? 4000 : undefined,
    hasPriorities: createRng(seed, 'priorities').chance(0.25),
    hasHolds: createRng(seed, 'holds').chance(0.2),
    settings: withLogBytes(
      { ...settingsOf(rng, { tickMs, latencyMeanMs, singleCommands }), preVote },
      createRng(seed, 'log').pick([100_000, 1e9, 1e9]),
    ),
    holdsOneStore: createRng(seed, 'memory').chance(0.5),
    snapshotEntriesMax: Math.round(rng.magnitude(snapshotEntriesMin(sessions), 500)),
    pinnedBytesMax: createRng(seed, 'pinned').pick([500, 5000, 1e9, 1e9, 1e9]),
    tickMs,
    latencyMeanMs,
    syncMeanMs: rng.chance(0.3) ? rng.magnitude(1, 80) : 0.4,
    segmentBytes: Math.round(createRng(seed, 'segments').magnitude(1000, 100_000)),
    singleCommands,
    clusterVersion: createRng(seed, 'versions').pick([
      clusterVersions.first,
      clusterVersions.current,
    ]),
    workload: workloadOf(createRng(seed, 'workload profile')),
    sessions,
    intensity: swarmOf(createRng(seed, 'swarm')),
    safetyMs: minutes * 60_000,
    // Trials need pre-vote, as in production. Without it, a fast candidate never waits for a voter with a slow disk.
    trials: preVote ? Math.ceil(minutes * 8) : 0,
  };
  const usesEarlySnapshots = sessions.watchers > 0 && createRng(seed, 'snapshots').chance(0.3);
  return usesEarlySnapshots ? withEarlySnapshots(profile) : profile;
}

/** Returns the profile of the founding phase, if the seed has several founders. Its workload is light. */
export function foundingProfileOf(profile: Profile): Profile | undefined {
  if (!profile.bootstrapAll || profile.voters < 2 || !profile.settings.preVote) return undefined;
  return {
    ...profile,
    nonvoters: 0,
    removeDeadAfterMs: undefined,
    clusterVersion: clusterVersions.current,
    workload: { ...profile.workload, clients: 2, thinkMeanMs: 200 },
    sessions: {
      retrying: 0,
      expiring: false,
      staleReaders: 0,
      watchers: 0,
      bulk: 0,
      history: 0,
      guarded: 0,
    },
  };
}

/**
 * Makes snapshot installs more likely to happen early. A watch survives an install only if the snapshot includes
 * history and arrives before the node becomes stale.
 */
function withEarlySnapshots(profile: Profile): Profile {
  const { settings, sessions, snapshotEntriesMax, intensity } = profile;
  return {
    ...profile,
    settings: { ...settings, trailingEntries: 0 },
    snapshotEntriesMax: Math.min(snapshotEntriesMax, Math.max(snapshotEntriesMin(sessions), 30)),
    clusterVersion: clusterVersions.current,
    intensity: new Map([...intensity, ['shortPartition', 2]]),
  };
}

/**
 * Limits snapshot frequency for large stores and histories, where one snapshot costs as much as hundreds of entries.
 */
function snapshotEntriesMin({ bulk, history }: SessionProfile): number {
  return bulk + history > 0 ? 150 : 5;
}

/** Returns the time and kind of every fault. Each kind has its own stream of random numbers. */
export function scheduleOf(profile: Profile): readonly ScheduledFault[] {
  const drawn = faultClassNames.flatMap((name) => faultsOf(name, profile));
  const trials = Array.from({ length: profile.trials }, (_, trial) => trialOf(trial, profile));
  const all = [...drawn.sort((a, b) => a.timeMs - b.timeMs), ...trials.flat()];
  return all.map((scheduled, id) => ({ ...scheduled, id }));
}

/** Generates one to three faults for a trial, staggered so that they can interrupt recovery from the previous one. */
function trialOf(trial: number, { seed, settings }: Profile): readonly ScheduledFault[] {
  const faultClass = `trial ${trial}`;
  const rng = createRng(seed, faultClass);
  return Array.from({ length: rng.pick([1, 1, 2, 2, 3]) }, (_, position) => {
    const timeMs = position * rng.magnitude(0.01, 4) * settings.electionTimeoutMs;
    return { id: 0, faultClass, trial, timeMs, fault: persistentFault(rng) };
  });
}

function faultsOf(faultClass: FaultClassName, profile: Profile): readonly ScheduledFault[] {
  const intensity = profile.intensity.get(faultClass) ?? 0;
  if (intensity === 0) return [];
  const rng = createRng(profile.seed, `faults: ${faultClass}`);
  const { everyMs, draw } = faultClasses[faultClass];
  const faults: ScheduledFault[] = [];
  let timeMs = rng.exponential(everyMs / intensity);
  while (timeMs < profile.safetyMs) {
    faults.push({ id: 0, faultClass, timeMs, fault: draw(rng) });
    timeMs += rng.exponential(everyMs / intensity);
  }
  return faults;
}

/**
 * Picks Raft settings that are small enough to hit limits often but still workable: the leader lease outlasts slow
 * responses on a healthy network, and a lagging follower can catch up.
 */
function settingsOf(
  rng: Rng,
  {
    tickMs,
    latencyMeanMs,
    singleCommands,
  }: Pick<Profile, 'tickMs' | 'latencyMeanMs' | 'singleCommands'>,
): Omit<RaftSettings, 'preVote'> {
  const leaseMsMin = 3 * tickMs + 12 * latencyMeanMs;
  const electionTimeoutMs = Math.round(Math.max(rng.magnitude(150, 1000), leaseMsMin));
  return {
    ...defaultRaftSettings,
    electionTimeoutMs,
    priorityWaitMs: 3 * electionTimeoutMs,
    heartbeatIntervalMs: Math.round(electionTimeoutMs / rng.pick([5, 10])),
    leaderLeaseTimeoutMs: Math.round(Math.max(electionTimeoutMs / rng.pick([1, 2]), leaseMsMin)),
    rpcTimeoutMs: Math.round(electionTimeoutMs * rng.pick([1, 2, 4])),
    appendEntriesMax: rng.pick(singleCommands ? [16, 64] : [2, 3, 5, 16, 64]),
    appendBytesMax: rng.pick([4000, 16_000, 1024 * 1024]),
    inflightMax: rng.pick([1, 2, 2, 4]),
    trailingEntries: rng.pick([0, 1, 10, 50, 200]),
    uncommittedBytesMax: rng.pick([2000, 64 * 1024 * 1024]),
  };
}

function workloadOf(rng: Rng): WorkloadProfile {
  return {
    clients: rng.integer(2, 10),
    keys: rng.integer(1, 12),
    thinkMeanMs: rng.magnitude(10, 500),
    timeoutMs: rng.magnitude(200, 3000),
    reads: rng.between(0.2, 0.7),
    deletes: rng.chance(0.7) ? 0.1 : 0,
    // Some values exceed the append size limit, so each is replicated in its own request.
    valueBytesMax: rng.chance(0.1) ? rng.pick([2000, 6000, 20_000]) : 60,
  };
}

/** Picks the specialized clients. Some are disabled with mökv nodes, which support neither request IDs nor TTLs. */
function sessionsOf(seed: number, singleCommands: boolean): SessionProfile {
  const rng = createRng(seed, 'sessions');
  const retrying = rng.chance(0.4) ? rng.integer(1, 2) : 0;
  const expiring = rng.chance(0.4);
  const staleReaders = rng.chance(0.3) ? rng.integer(1, 2) : 0;
  const drawn = rng.chance(0.35) ? rng.integer(2, 6) : 0;
  const bulk = rng.chance(0.12) ? 1 : 0;
  // Always pair a bulk client with watchers, since nothing else produces large revisions.
  const watchers = Math.max(drawn, 3 * bulk);
  const history = watchers > 0 && rng.chance(0.5) ? 1 : 0;
  const guarded = createRng(seed, 'guards').pick([0, 0, 0, 0, 2, 3]);
  const sessions = { retrying, expiring, staleReaders, watchers, bulk, history, guarded };
  return singleCommands ? { ...sessions, retrying: 0, bulk: 0, history: 0, guarded: 0 } : sessions;
}

/**
 * Swarm testing: enabling every fault at once can mask bugs, so most seeds enable only a few kinds, at varying rates.
 */
function swarmOf(rng: Rng): ReadonlyMap<FaultClassName, number> {
  const share = rng.pick([0, 0.1, 0.2, 0.3, 0.5]);
  const intensity = new Map<FaultClassName, number>();
  for (const name of faultClassNames) {
    const isOn = rng.chance(share);
    const rate = rng.magnitude(0.2, 2);
    if (isOn) intensity.set(name, rate);
  }
  return intensity;
}
