import { serverOf, votersOf } from '../../src/node/raft/membership/configuration.ts';
import type { ClusterObserver } from './checkers/cluster-observer.ts';
import { Liveness, type Situation } from './checkers/liveness.ts';
import { Violation } from './checkers/violation.ts';
import { LivenessWriter } from './clients/liveness-writer.ts';
import type { Machine } from './machine/machine.ts';
import type { Rng } from './rng.ts';
import type { RunningProcess, World } from './world.ts';

const limits = {
  /** A trial runs for at least this many election timeouts, and until each writer has completed `successes` writes. */
  electionTimeouts: 12,
  successes: 4,
  pollsPerTimeout: 4,
  electionTimeoutsToSettle: 30,
} as const;

export interface TrialOptions {
  readonly world: World;
  readonly watch: ClusterObserver;
  readonly machines: readonly Machine[];
  readonly rng: Rng;
}

/**
 * I19: waits until the healed cluster is healthy and returns its leader. Issues writes because a node keeps its disk
 * latency estimate from the previous trial until it writes again.
 */
export async function settle(options: TrialOptions): Promise<RunningProcess> {
  const { scheduler, profile } = options.world;
  const { electionTimeoutMs } = profile.settings;
  const endMs = scheduler.now + limits.electionTimeoutsToSettle * electionTimeoutMs;
  const writer = new LivenessWriter(options, 2);
  while (scheduler.now < endMs) {
    await scheduler.runUntil(scheduler.now + electionTimeoutMs / limits.pollsPerTimeout);
    writer.retry();
    const leader = options.watch.leaderOf();
    if (writer.successes === 2 && leader !== undefined && areCaughtUp(leader, options))
      return leader;
  }
  throw new Violation(
    'I19',
    `the cluster is still unhealthy after faults were cleared and ${writer.successes} writes succeeded`,
  );
}

/** Whether every member with an intact disk has acknowledged and applied the leader's entire log. */
function areCaughtUp(leader: RunningProcess, { machines }: TrialOptions): boolean {
  const { lastIndex, peers, configuration } = leader.replica.status();
  return machines.every(({ id, condition, process }) => {
    if (condition === 'corrupted' || serverOf(configuration, id) === undefined) return true;
    const isMatched = peers.every((peer) => peer.id !== id || peer.matchIndex === lastIndex);
    return isMatched && process?.replica.summary.appliedIndex === lastIndex;
  });
}

/** Writes to a cluster under persistent faults and checks `Liveness`. `leader` was the leader before the faults. */
export async function runTrial(options: TrialOptions, leader: RunningProcess): Promise<void> {
  const { world, watch, rng } = options;
  const { scheduler, profile, marks } = world;
  const { electionTimeoutMs, uncommittedBytesMax } = profile.settings;
  const liveness = new Liveness(situationOf(options, leader), profile);
  // With a low limit on uncommitted bytes, the leader would legitimately reject a second writer.
  const count = uncommittedBytesMax < 100_000 ? 1 : rng.integer(1, 3);
  const writers = Array.from({ length: count }, () => new LivenessWriter(options));
  const endMs = scheduler.now + limits.electionTimeouts * electionTimeoutMs;
  const needsMoreWrites = ({ successes }: LivenessWriter) =>
    liveness.canCommit && successes < limits.successes;
  while (scheduler.now < endMs || writers.some(needsMoreWrites)) {
    await scheduler.runUntil(scheduler.now + electionTimeoutMs / limits.pollsPerTimeout);
    for (const writer of writers) {
      checkWriter(writer, liveness, watch);
      writer.retry();
    }
  }
  for (const writer of writers) writer.stop();
  if (!liveness.canCommit) marks.hit('trialWithoutMajority');
  else if (liveness.isLeaderUnaffected) marks.hit('trialSparedLeader');
  else if (liveness.areEquallySlow) marks.hit('trialOfEquallySlowDisks');
  else if (watch.leaderOf() !== leader) marks.hit('trialReplacedLeader');
}

function checkWriter(writer: LivenessWriter, liveness: Liveness, watch: ClusterObserver): void {
  for (const wait of writer.waits) liveness.waited(wait);
  const { servedBy } = writer;
  if (servedBy?.isDrained === false && servedBy !== watch.leaderOf())
    liveness.leaderChanged(servedBy.machine.id);
}

function situationOf({ world, watch, machines }: TrialOptions, leader: RunningProcess): Situation {
  const { scheduler, network } = world;
  const voters = votersOf(watch.committedLog.latestConfiguration ?? { servers: [] });
  const up = machines.filter(
    (machine) => machine.isUp && !machine.isBlank && voters.some(({ id }) => id === machine.id),
  );
  return {
    voters: voters.length,
    leader: leader.isDrained ? undefined : leader.machine.id,
    hasSlowMember: machines.some(
      ({ isUp, faults }) =>
        isUp && scheduler.now < faults.slowUntil && scheduler.now >= faults.stalledUntil,
    ),
    up: up.map(({ id, number, faults }) => {
      const slowMs = scheduler.now < faults.slowUntil ? faults.slowMs : 0;
      const reached = up.filter((to) =>
        network.links.passes(number, to.number, Number.POSITIVE_INFINITY),
      );
      return {
        id,
        slowMs: scheduler.now < faults.stalledUntil ? Number.POSITIVE_INFINITY : slowMs,
        reaches: new Set(reached.map((to) => to.id)),
      };
    }),
  };
}
