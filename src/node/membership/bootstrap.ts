import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { foundsAlone, type NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { bootstrapEntriesMax } from '../raft/membership/bootstrap.ts';
import {
  type Configuration,
  findConfigurationError,
  type Server,
} from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from '../runtime/logger.ts';
import { foundersTagOf, hasClusterData } from './member-tags.ts';
import type { SeenCluster } from './seen-cluster.ts';

/** All values except `pollMs` scale with the election timeout. */
const limits = {
  /**
   * How long to wait before bootstrapping. If this node is an existing member that lost its disk, the leader will
   * contact it within a second, which prevents a second cluster from being created.
   */
  leaderContactMs: 1200,
  pollMs: 100,
} as const;

export interface BootstrapOptions {
  readonly config: Pick<
    NodeConfig,
    'nodeName' | 'advertised' | 'bootstrap' | 'founders' | 'statefulSet' | 'electionTimeoutMs'
  >;
  /** True if the node's certificates were just generated, so it cannot be a member of any existing cluster. */
  readonly hasNewIdentity: boolean;
  readonly replica: Pick<Replica, 'bootstrap' | 'status'>;
  readonly seenCluster: Pick<SeenCluster, 'id' | 'endFounding'>;
  members(): readonly Member[];
  readonly log: Logger;
}

/**
 * Bootstraps a cluster on an empty node if configured to, unless anything says that one exists. The node must already
 * be listening.
 * @returns a function that cancels the wait.
 */
export function startBootstrap(options: BootstrapOptions): () => void {
  const { config, hasNewIdentity, replica, seenCluster, log } = options;
  const { nodeName, statefulSet } = config;
  const founders = config.bootstrap ? [nodeName] : config.founders;
  // The first pod of a StatefulSet decides by itself when to bootstrap, but must also remember a cluster.
  const isFirstPod = statefulSet !== undefined && nodeName === `${statefulSet}-0`;
  if (!founders.includes(nodeName) && !isFirstPod) return () => undefined;
  const mayBeMember = foundsAlone(config) && !hasNewIdentity;
  let waitMs = mayBeMember ? scaleTimeout(limits.leaderContactMs, config) : 0;
  let awaited = '';
  const warned = new Set<string>();
  const poll = (): void => {
    const status = replica.status();
    if (!isBootstrapPending(status) || status.cluster !== undefined) return;
    // Keep watching after the bootstrap: a founder that never hears from a leader could be counted a second time.
    const seenId = findClusterId(options);
    if (seenId !== undefined) {
      seenCluster.endFounding(seenId, log);
      return;
    }
    timer = setTimeout(poll, limits.pollMs);
    if (waitMs > 0) waitMs -= limits.pollMs;
    else if (status.term > 0 || isFirstPod) return;
    else if (foundsAlone(config)) bootstrapWith(founders, options);
    else awaited = bootstrapIfComplete(options, awaited, warned);
  };
  let timer = setTimeout(poll, 0);
  return () => clearTimeout(timer);
}

function findClusterId({ seenCluster, members }: BootstrapOptions): string | undefined {
  const ids = members().map(({ tags }) => tags.get(gossipTags.cluster));
  return seenCluster.id ?? ids.find((id) => id !== undefined);
}

/**
 * Waits for all founding members, because any that is missing may have the cluster's data. Returns the names of the
 * missing ones, and logs them if they differ from `logged`.
 */
function bootstrapIfComplete(
  options: BootstrapOptions,
  logged: string,
  warned: Set<string>,
): string {
  warnOnFoundersMismatch(options, warned);
  if (isClusterKnown(options)) return logged;
  const missing = missingFounders(options);
  if (missing.length === 0) bootstrapWith(options.config.founders, options);
  else if (missing.join() !== logged) options.log.info({ missing }, 'waits for all founders');
  return missing.join();
}

/** Returns the `founding` tag, with which the other founding members count this node as present. */
export function foundingTagOf({
  config: { nodeName, founders },
  replica,
  seenCluster,
}: Pick<BootstrapOptions, 'config' | 'replica' | 'seenCluster'>): string | undefined {
  if (!founders.includes(nodeName) || seenCluster.id !== undefined) return undefined;
  return isBootstrapPending(replica.status()) ? foundersTag(founders) : undefined;
}

/** Order-independent hash of the `founders` list. Only nodes with the same list bootstrap together. */
export function foundersTag(founders: readonly string[]): string {
  return sha256Of(founders.toSorted().join('\n')).slice(0, 12);
}

function warnOnFoundersMismatch(
  { config, members, log }: BootstrapOptions,
  warned: Set<string>,
): void {
  const own = foundersTag(config.founders);
  for (const member of members()) {
    const { name } = member;
    if ((foundersTagOf(member) ?? own) === own || warned.has(name)) continue;
    warned.add(name);
    log.warn(
      { member: name },
      'it has other founders in its configuration, and founds nothing here',
    );
  }
}

function isClusterKnown({ config, members }: BootstrapOptions): boolean {
  return members().some((member) => member.name !== config.nodeName && hasClusterData(member));
}

function missingFounders({ config: { nodeName, founders }, members }: BootstrapOptions): string[] {
  const own = foundersTag(founders);
  const isPresent = (founder: string) =>
    members().some((one) => one.name === founder && foundersTagOf(one) === own);
  return founders.filter((founder) => founder !== nodeName && !isPresent(founder));
}

export function bootstrapWith(founders: readonly string[], options: BootstrapOptions): void {
  const { config, replica, log } = options;
  if (replica.status().term > 0 || findClusterId(options) !== undefined) return;
  const configuration = initialConfiguration(founders, options);
  const fault = findConfigurationError(configuration);
  if (fault !== undefined) log.error({ founders, fault }, 'no cluster can be founded');
  else if (replica.bootstrap(configuration)) {
    log.info({ founders, address: formatHostPort(config.advertised.rpc) }, 'cluster founded');
  }
}

function initialConfiguration(
  founders: readonly string[],
  { config, members }: BootstrapOptions,
): Configuration {
  const known = new Map(members().map(({ name, tags }) => [name, tags.get(gossipTags.rpcAddress)]));
  known.set(config.nodeName, formatHostPort(config.advertised.rpc));
  const servers = founders.map(
    (id): Server => ({ id, address: known.get(id) ?? '', suffrage: 'voter' }),
  );
  return { servers };
}

/** Whether the log contains only this node's bootstrap entries, none of them committed yet. */
export function isBootstrapPending({ commitIndex, lastIndex, snapshotIndex }: RaftStatus): boolean {
  return commitIndex === 0 && lastIndex <= bootstrapEntriesMax && snapshotIndex === 0;
}
