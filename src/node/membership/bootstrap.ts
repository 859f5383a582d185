import { scaled } from '../../shared/cluster/election-timeout.ts';
import { majorityOf } from '../../shared/cluster/majority.ts';
import { formatHostPort, isLoopback } from '../../shared/net/host-port.ts';
import { sha256Of } from '../../shared/sha256.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import {
  type Configuration,
  faultOfConfiguration,
  type Server,
} from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from '../runtime/logger.ts';
import { foundersTagOf, gossipTags, knowsCluster } from './reconcile-steps.ts';

/** All but `pollMs` grow with the election timeout. */
const limits = {
  /**
   * A leader that has this node as a member contacts it at least once a second. So a node that lost its disk is
   * contacted by its cluster within this time, and does not bootstrap a second one.
   */
  hearingMs: 1200,
  /** A majority waits this long for the other founders: one of them may have a cluster, and be about to answer. */
  missingFounderMs: 2000,
  pollMs: 100,
  /** A cluster that works adds a node well within this time. */
  addedMs: 5000,
} as const;

export interface BootstrapOptions {
  readonly config: Pick<
    NodeConfig,
    | 'nodeName'
    | 'advertised'
    | 'bootstrap'
    | 'founders'
    | 'startJoinAddresses'
    | 'statefulSet'
    | 'electionTimeoutMs'
  >;
  /** No cluster can have this node as a member, because its certificates were made by this start. */
  readonly isUnknown: boolean;
  readonly replica: Pick<Replica, 'bootstrap' | 'status'>;
  members(): readonly Member[];
  readonly log: Logger;
}

/**
 * Bootstraps a cluster on an empty node if the configuration says so and no node in the pool knows an older cluster.
 * The ports of the node must be open. @returns a function that stops waiting.
 */
export function startBootstrap(options: BootstrapOptions): () => void {
  const { config, isUnknown, replica } = options;
  const { nodeName, founders } = config;
  if (replica.status().term > 0) return () => undefined;
  if (config.bootstrap) {
    const waitMs = isUnknown ? 0 : scaled(limits.hearingMs, config);
    const timer = setTimeout(() => bootstrapWith([nodeName], options), waitMs);
    return () => clearTimeout(timer);
  }
  if (!founders.includes(nodeName)) return awaitCluster(options);
  let awaited = logMissing(options, '');
  const warnedOf = new Set<string>();
  let waitedMs = 0;
  const timer = setInterval(() => {
    warnOfOtherFounders(options, warnedOf);
    if (!isTime(options)) {
      awaited = logMissing(options, awaited);
      waitedMs = 0;
      return;
    }
    waitedMs += limits.pollMs;
    const isPatient = waitedMs < scaled(limits.missingFounderMs, config);
    if (isPatient && missingFounders(options).length > 0) return;
    clearInterval(timer);
    bootstrapWith(founders, options);
  }, limits.pollMs);
  return () => clearInterval(timer);
}

/** Warns of why no cluster adds this node, once for each reason. A pod of a StatefulSet says that itself. */
function awaitCluster(options: BootstrapOptions): () => void {
  const { config, replica, log } = options;
  if (config.statefulSet !== undefined) return () => undefined;
  let warned: string | undefined;
  const timer = setInterval(
    () => {
      if (replica.status().term > 0) return clearInterval(timer);
      const { reason, hint } = whyNotAdded(options);
      if (reason !== warned) log.warn({ reason, hint }, 'waits for a cluster to add this node');
      warned = reason;
    },
    scaled(limits.addedMs, config),
  );
  return () => clearInterval(timer);
}

function whyNotAdded(options: BootstrapOptions): Record<'reason' | 'hint', string> {
  const { nodeName, advertised, startJoinAddresses: seeds } = options.config;
  if (isClusterKnown(options)) {
    return {
      reason: 'the gossip pool has a cluster, but no leader has called',
      hint: `the cluster needs a quorum, and a way to ${formatHostPort(advertised.rpc)}; 'mokv doctor' and the log of its leader tell more`,
    };
  }
  if (options.members().some(({ name, status }) => name !== nodeName && status === 'alive')) {
    return {
      reason: 'no node of the gossip pool has a cluster',
      hint: 'a new cluster needs the same founders on each of its first nodes, and a majority of them running',
    };
  }
  const { gossip } = advertised;
  const others = seeds.filter(
    ({ host, port }) => port !== gossip.port || !(host === gossip.host || isLoopback(host)),
  );
  const reason =
    others.length > 0
      ? `it has found no other node at ${others.map(formatHostPort).join(', ')}`
      : `start-join-addrs names ${seeds.length > 0 ? 'only this node itself' : 'no node'}`;
  return {
    reason,
    hint: 'start-join-addrs takes the bind-addr of a member; a first node starts without it, or with founders',
  };
}

/** Identifies a list of founders, whatever its order. Only nodes with the same list bootstrap a cluster together. */
export function foundersTag(founders: readonly string[]): string {
  return sha256Of(founders.toSorted().join('\n')).slice(0, 12);
}

function warnOfOtherFounders(
  { config, members, log }: BootstrapOptions,
  warnedOf: Set<string>,
): void {
  const own = foundersTag(config.founders);
  for (const member of members()) {
    const { name } = member;
    if ((foundersTagOf(member) ?? own) === own || warnedOf.has(name)) continue;
    warnedOf.add(name);
    log.warn(
      { member: name },
      'it has other founders in its configuration, and founds nothing here',
    );
  }
}

/** Whether a majority of the founders is in the pool and no node there has ever known a cluster. */
function isTime(options: BootstrapOptions): boolean {
  const { founders } = options.config;
  const present = founders.length - missingFounders(options).length;
  return !isClusterKnown(options) && present >= majorityOf(founders.length);
}

function isClusterKnown({ config, members }: BootstrapOptions): boolean {
  return members().some((member) => member.name !== config.nodeName && knowsCluster(member));
}

function missingFounders({ config: { nodeName, founders }, members }: BootstrapOptions): string[] {
  const own = foundersTag(founders);
  const isPresent = (founder: string) =>
    members().some((one) => one.name === founder && foundersTagOf(one) === own);
  return founders.filter((founder) => founder !== nodeName && !isPresent(founder));
}

/** Logs for whom the node waits, unless that is still `logged`. Returns their names. */
function logMissing(options: BootstrapOptions, logged: string): string {
  const { founders } = options.config;
  const missing = missingFounders(options);
  if (missing.join() === logged || isClusterKnown(options)) return logged;
  const needed = majorityOf(founders.length) - (founders.length - missing.length);
  options.log.info({ needed, missing }, 'waits for a majority of the founders');
  return missing.join();
}

export function bootstrapWith(founders: readonly string[], options: BootstrapOptions): void {
  const { config, replica, log } = options;
  if (replica.status().term > 0) {
    log.info({}, 'a cluster counts on this node: it founds none');
    return;
  }
  const configuration = configurationOf(founders, options);
  const fault = faultOfConfiguration(configuration);
  if (fault !== undefined) log.error({ founders, fault }, 'no cluster can be founded');
  else if (replica.bootstrap(configuration)) {
    log.info({ founders, address: formatHostPort(config.advertised.rpc) }, 'cluster founded');
  }
}

/**
 * A founder that is not in the pool yet gets its name as its address. The leader corrects the address when the node has
 * arrived, and demotes it until it has caught up.
 */
function configurationOf(
  founders: readonly string[],
  { config, members }: BootstrapOptions,
): Configuration {
  const known = new Map(members().map(({ name, tags }) => [name, tags.get(gossipTags.rpcAddress)]));
  known.set(config.nodeName, formatHostPort(config.advertised.rpc));
  const servers = founders.map((id): Server => {
    const address = known.get(id) ?? formatHostPort({ host: id, port: config.advertised.rpc.port });
    return { id, address, suffrage: 'voter' };
  });
  return { servers };
}

/** Whether nothing is committed yet and the log holds only the bootstrap entries of this node. */
export function isBootstrapPending({ commitIndex, lastIndex, snapshotIndex }: RaftStatus): boolean {
  return commitIndex === 0 && lastIndex <= 2 && snapshotIndex === 0;
}
