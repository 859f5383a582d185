import { setMaxListeners } from 'node:events';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { messageOf } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import { seedsOf } from '../config/node-config.ts';
import { probeSeeds, type SeedReport } from '../gossip/probe-seed.ts';
import { gossipTags } from '../gossip/tags.ts';
import { isBootstrapPending } from '../membership/bootstrap.ts';
import { BlockedGossip } from '../membership/join-checks/blocked-gossip.ts';
import { diagnoseJoin, diagnosePeer } from '../membership/join-checks/diagnose-join.ts';
import { SecondClusterGuard } from '../membership/join-checks/second-cluster.ts';
import type { JoinProblem } from '../membership/join-checks/seed-problems.ts';
import { readRestoredClusterId } from '../membership/restored-node.ts';
import type { Peer } from '../replica/transport/dial-peer.ts';
import { Interval, withoutOverlap } from '../runtime/interval.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import type { NodeParts } from './node-parts.ts';

/** All values scale with the election timeout. */
const limits = {
  /** A healthy cluster adds a joining node much sooner than this. */
  intervalMs: 5000,
  probeMs: 2000,
} as const;

type ProbeSeeds = (seeds: readonly HostPort[]) => Promise<SeedReport[]>;

/**
 * Starts the checks for mistakes in addresses, ports and join settings. Must run before the node opens its ports, and
 * rejects with CONFIG if the node would serve a second cluster. StatefulSet pods manage their own membership.
 */
export async function startJoinChecks(
  shutdown: Shutdown,
  parts: NodeParts,
): Promise<SecondClusterGuard | undefined> {
  const { config, replica, gossip, readiness } = parts;
  if (config.statefulSet !== undefined) return undefined;
  const stopping = new AbortController();
  const { signal } = stopping;
  // Each seed's probe listens to the signal.
  setMaxListeners(0, signal);
  shutdown.add(() => stopping.abort());
  const probe: ProbeSeeds = (seeds) =>
    probeSeeds(seeds, {
      bound: config.bindAddress,
      advertised: config.advertised.gossip,
      keyFile: config.gossipKeyFile,
      timeoutMs: scaleTimeout(limits.probeMs, config),
      signal,
    });
  const view = {
    ...parts,
    raft: () => replica.status(),
    members: () => gossip.knownMembers,
    probeSeeds: probe,
  };
  const guard = new SecondClusterGuard({ ...view, isRecovered: await isRecovered(parts) });
  await guard.checkStart();
  const blocked = new BlockedGossip(view);
  shutdown.add(gossip.listen((event) => blocked.onEvent(event)));
  shutdown.add(readiness.onChange(() => reportProblem(parts, undefined)));
  const checkJoin = async (): Promise<void> => {
    const problem = await findJoinProblem(parts, probe);
    if (!signal.aborted) reportProblem(parts, readiness.hasCaughtUp ? undefined : problem);
  };
  for (const check of [checkJoin, () => guard.checkRunning(), () => blocked.check()])
    shutdown.add(repeatCheck(check, parts));
  return guard;
}

/** Runs a check periodically, without overlap. @returns a function that stops it. */
function repeatCheck(check: () => Promise<void>, { config, log }: NodeParts): () => void {
  const run = (): Promise<void> =>
    check().catch((error: unknown) => log.debug({ reason: messageOf(error) }, 'join check failed'));
  const timer = new Interval(withoutOverlap(run), scaleTimeout(limits.intervalMs, config));
  return () => timer.close();
}

/**
 * Recovery and restore write a snapshot that starts a new configuration. Later snapshots leave only the other signs.
 */
async function isRecovered({ config, node, replica }: NodeParts): Promise<boolean> {
  const { snapshotIndex, configurationIndex, cluster } = replica.status();
  if (snapshotIndex === configurationIndex) return true;
  if (node.summary.subjects.trust.formerClusterIds.length > 0) return true;
  return cluster !== undefined && cluster.id === (await readRestoredClusterId(config.dataDir));
}

async function findJoinProblem(
  parts: NodeParts,
  probe: ProbeSeeds,
): Promise<JoinProblem | undefined> {
  const { config, replica, transport, gossip, readiness, seenCluster } = parts;
  const status = replica.status();
  if (readiness.hasCaughtUp || status.role === 'leader') return undefined;
  const probePeer = (peer: Peer) => transport.probe(peer, Math.max(status.term, 1));
  // The leader can reach this node, but reads and forwarded writes also need the other direction.
  if (status.leader !== undefined) return diagnosePeer(status.leader, probePeer);
  if (!isBootstrapPending(status)) return undefined;
  const isClusterUp = gossip.knownMembers.some(
    (one) => one.status === 'alive' && one.tags.has(gossipTags.cluster),
  );
  if (config.bootstrap || (seenCluster.problem && !isClusterUp)) return seenCluster.problem;
  const reports = await probe(seedsOf(config));
  const problem = await diagnoseJoin({ config, reports, members: gossip.knownMembers, probePeer });
  return replica.leader === undefined ? problem : undefined;
}

function reportProblem(
  { log, alarms, readiness, replica }: NodeParts,
  problem: JoinProblem | undefined,
): void {
  if (problem && replica.leader === undefined && problem.reason !== readiness.joinProblem)
    log.warn(problem, 'waits for a cluster to add this node');
  readiness.joinProblem = problem?.reason;
  alarms.set('cannot-join', problem ? [{ message: problem.reason, remedy: problem.hint }] : []);
}
