import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { MokvError } from '../../shared/errors.ts';
import {
  formatHostPort,
  type HostPort,
  isLoopback,
  isWildcardAddress,
} from '../../shared/net/host-port.ts';
import { configKeys } from '../config/config-keys.ts';
import { type NodeConfig, seedsOf } from '../config/node-config.ts';
import type { GossipEvent } from '../gossip/core/output.ts';
import { type GossipNode, startGossipNode } from '../gossip/gossip-node.ts';
import { readKeyFile } from '../gossip/key-file.ts';
import { formatSettingsTag } from '../maintenance/backup/coverage.ts';
import { bootstrapWith, foundingTagOf, startBootstrap } from '../membership/bootstrap.ts';
import { watchForDuplicate } from '../membership/duplicate-node.ts';
import {
  keepFoundingRecord,
  lostDataError,
  readFoundingRecord,
} from '../membership/founding-record.ts';
import { encodeMemoryTag, trackMemberMemory } from '../membership/member-memory.ts';
import { buildGossipTags } from '../membership/own-tags.ts';
import { isRemoved } from '../membership/planner.ts';
import { MembershipReconciler } from '../membership/reconciler.ts';
import { reconnectPool } from '../membership/reconnect-pool.ts';
import { Pod } from '../membership/stateful-set/pod.ts';
import { scaleReader } from '../membership/stateful-set/stateful-set.ts';
import type { Journal } from '../observability/journal.ts';
import { serverOf, votersOf } from '../raft/membership/configuration.ts';
import type { Logger } from '../runtime/logger.ts';
import { poll } from '../runtime/poll.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { internal } from '../server/actor.ts';
import type { PoolChange } from '../server/administration/gossip-service.ts';
import type { NodeParts } from './node-parts.ts';

const limits = {
  /** How long a leaving node waits until the leader has removed it from the configuration. */
  removalMs: 5000,
  joinTokenBytes: 6,
} as const;

/**
 * Joins the gossip pool and starts its dependents: membership reconciliation, duplicate detection and cluster
 * bootstrap. Resolves with the `Pod` if the node runs in a StatefulSet.
 */
export async function startGossip(
  shutdown: Shutdown,
  parts: NodeParts,
  foreignSeeds: readonly HostPort[] = [],
): Promise<Pod | undefined> {
  const { config, log, journal, replica, gossip, onFailure } = parts;
  const id = config.nodeName;
  logAdvertised(config, log);
  const rpcAddress = formatHostPort(config.advertised.rpc);
  const clientAddress = formatHostPort(config.advertised.clients);
  const raft = () => replica.status();
  const status = raft();
  const joinToken = status.isBlank ? randomBytes(limits.joinTokenBytes).toString('hex') : undefined;
  const tags = {
    clientAddress: clientAddress === rpcAddress ? undefined : clientAddress,
    rpcAddress,
    joinToken,
    nonVoter: config.nonVoter,
    founding: () => foundingTagOf(parts),
    isDiskFull: () => parts.alarms.raised.some(({ kind }) => kind === 'disk-full'),
    clusterId: status.cluster?.id,
    memory: encodeMemoryTag(config, parts.node.quota.own, parts.admission.exemption),
    backupSettings: formatSettingsTag(
      (key) => parts.configuration[key] !== configKeys[key].default,
    ),
  };
  let pod: Pod | undefined;
  const pool = await startGossipNode({
    bindAddress: config.bindAddress,
    advertisedAddress: config.advertised.gossip,
    name: id,
    tags: buildGossipTags(tags, []),
    keyFile: config.gossipKeyFile,
    seeds: seedsOf(config).filter((seed) => !foreignSeeds.includes(seed)),
    probeIntervalMs: config.electionTimeoutMs,
    snapshotFile: join(config.dataDir, 'gossip.snapshot'),
    log,
    onEvent: (event) => {
      gossip.onEvent(event);
      pod?.onEvent(event);
      stopOnNameConflict(event, id, onFailure);
    },
    onContact: (contact) => gossip.onContact(contact),
    onFailure,
  });
  shutdown.addWriter(() => pool.stop());
  const reconciler = new MembershipReconciler({
    ...parts,
    id,
    tags,
    pool,
    raft,
    pendingVoters: parts.membership.pendingVoters,
    removeDeadAfterMs: config.removeDeadAfterMs,
  });
  shutdown.add(() => reconciler.close());
  shutdown.add(reconnectPool({ ...parts, id, raft, pool }));
  gossip.open({
    pool,
    leave: () => leave(pool, parts),
    isRemoved: (name) => isRemoved(replica.status(), name),
  });
  shutdown.add(() => gossip.close());
  shutdown.add(trackMemberMemory({ ...parts, pool, quota: parts.node.quota }));
  gossip.subscribe({
    received: (change) => recordPoolChange(journal, change),
    ended: () => undefined,
  });
  if (config.leaveOnTerminate) shutdown.add(() => gossip.leave());
  const members = () => pool.members();
  shutdown.add(watchForDuplicate({ ...parts, id, address: rpcAddress, members }));
  if (status.term === 0 && (await readFoundingRecord(config)) !== undefined) {
    const { message: reason, hint } = lostDataError(config);
    log.warn({ reason, hint }, 'waits for the existing cluster');
  } else shutdown.add(startBootstrap({ ...parts, members }));
  shutdown.addWriter(keepFoundingRecord(config, raft, parts.readiness));
  pod = await startPod(shutdown, pool, parts);
  return pod;
}

async function startPod(
  shutdown: Shutdown,
  pool: GossipNode,
  parts: NodeParts,
): Promise<Pod | undefined> {
  const { config, log, replica, gossip, onFailure } = parts;
  const { nodeName: id, statefulSet } = config;
  if (statefulSet === undefined) return undefined;
  // Imported lazily, since only StatefulSet pods need an HTTPS client.
  const { inClusterApi } = await import('../../shared/net/kubernetes-api.ts');
  const pod = new Pod({
    ...parts,
    id,
    statefulSet,
    pool,
    readScale: scaleReader(inClusterApi(), statefulSet, log),
    raft: () => replica.status(),
    bootstrap: () => bootstrapWith([id], { ...parts, members: () => pool.members() }),
    leave: () => gossip.withdraw(),
  });
  pod.run().catch(onFailure);
  shutdown.add(() => pod.close());
  return pod;
}

/** Checks the gossip key up front, so that a node that cannot gossip does not bootstrap a cluster. */
export async function checkGossipKey({ gossipKeyFile }: NodeConfig): Promise<void> {
  if (gossipKeyFile === undefined) return;
  await readKeyFile(gossipKeyFile).catch(throwWithKeyHint);
}

function throwWithKeyHint(error: unknown): never {
  if (!(error instanceof MokvError) || error.hint !== undefined) throw error;
  throw new MokvError(error.code, `gossip key: ${error.message}`, {
    hint:
      'copy the key file from another member, or for a new cluster run: mokv cert init; ' +
      'if the cluster does not encrypt gossip, pass --insecure-gossip',
    cause: error,
  });
}

/**
 * Leaves the cluster permanently by transferring leadership and leaving the gossip pool. The leader then removes this
 * node from the configuration, unless that would lose quorum.
 */
async function leave(
  pool: GossipNode,
  { config, log, replica, membership }: NodeParts,
): Promise<void> {
  const { role, configuration } = replica.status();
  const isAlone = votersOf(configuration).every(({ id }) => id === config.nodeName);
  if (role === 'leader' && !isAlone) await membership.transferLeadership(internal, undefined);
  await pool.leave();
  if (isAlone) return;
  const isMember = () => serverOf(replica.status().configuration, config.nodeName) !== undefined;
  await poll(scaleTimeout(limits.removalMs, replica.settings), () => !isMember() || undefined);
  if (isMember()) log.warn({}, 'left the pool, but the cluster still counts on this node');
}

/** Stops the node if it lost a gossip name conflict vote (serf-wire §6.7). */
function stopOnNameConflict(
  event: GossipEvent,
  id: string,
  onFailure: (error: unknown) => void,
): void {
  if (event.type !== 'nameLost') return;
  onFailure(
    new MokvError('CONFIG', `another node in the gossip pool is named ${id}`, {
      hint: "'mokv gossip members' shows its address; if it has replaced this node, keep this one stopped, and otherwise stop the duplicate: each node needs its own --node-name and --data-dir",
    }),
  );
}

/** Logs the advertised addresses when bind-addr is a wildcard. */
function logAdvertised({ bindAddress, advertised }: NodeConfig, log: Logger): void {
  if (!isWildcardAddress(bindAddress.host)) return;
  const { gossip, rpc, clients } = advertised;
  const facts = {
    gossip: formatHostPort(gossip),
    rpc: formatHostPort(rpc),
    clients: formatHostPort(clients),
  };
  if (isLoopback(gossip.host)) {
    log.warn(facts, 'only this machine can reach the node: advertise-addr names another address');
  } else log.info(facts, 'listens at every address, and tells the others these');
}

/** Records gossip joins, failures and leaves in the journal. */
function recordPoolChange(journal: Journal, change: PoolChange): void {
  if (change.type === 'user' || change.type === 'update') return;
  const { name, address, status } = change.member;
  if (change.type === 'reap' && status === 'left') return;
  journal.record({ code: eventCodes[change.type], node: name, address });
}

const eventCodes = {
  join: 'gossip-joined',
  failed: 'gossip-failed',
  leave: 'gossip-left',
  reap: 'gossip-left',
} as const;
