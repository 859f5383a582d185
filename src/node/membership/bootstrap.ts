import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { majorityOf } from '../../shared/cluster/majority.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { sha256Of } from '../../shared/sha256.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import {
  type Configuration,
  findConfigurationError,
  type Server,
} from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from '../runtime/logger.ts';
import { foundersTagOf, hasClusterData } from './member-tags.ts';

/** All values except `pollMs` scale with the election timeout. */
const limits = {
  /**
   * How long to wait before bootstrapping. If this node is an existing member that lost its disk, the leader will
   * contact it within a second, which prevents a second cluster from being created.
   */
  leaderContactMs: 1200,
  /**
   * Once a majority of the founding members are up, how long to wait for the rest, in case one of them already belongs
   * to a cluster.
   */
  missingFounderMs: 2000,
  pollMs: 100,
} as const;

export interface BootstrapOptions {
  readonly config: Pick<
    NodeConfig,
    'nodeName' | 'advertised' | 'bootstrap' | 'founders' | 'electionTimeoutMs'
  >;
  /** True if the node's certificates were just generated, so it cannot be a member of any existing cluster. */
  readonly hasNewIdentity: boolean;
  readonly replica: Pick<Replica, 'bootstrap' | 'status'>;
  members(): readonly Member[];
  readonly log: Logger;
}

/**
 * Bootstraps a cluster on an empty node if configured to, unless a gossip member already belongs to one. The node must
 * already be listening.
 * @returns a function that cancels the wait.
 */
export function startBootstrap(options: BootstrapOptions): () => void {
  const { config, hasNewIdentity, replica } = options;
  const { nodeName, founders } = config;
  if (replica.status().term > 0) return () => undefined;
  if (config.bootstrap) {
    const waitMs = hasNewIdentity ? 0 : scaleTimeout(limits.leaderContactMs, config);
    const timer = setTimeout(() => bootstrapWith([nodeName], options), waitMs);
    return () => clearTimeout(timer);
  }
  if (!founders.includes(nodeName)) return () => undefined;
  let awaited = logMissing(options, '');
  const warned = new Set<string>();
  let waitedMs = 0;
  const timer = setInterval(() => {
    warnOnFoundersMismatch(options, warned);
    if (!canBootstrap(options)) {
      // This node has joined an existing cluster instead.
      if (replica.status().term > 0) clearInterval(timer);
      awaited = logMissing(options, awaited);
      waitedMs = 0;
      return;
    }
    waitedMs += limits.pollMs;
    const isWithinGrace = waitedMs < scaleTimeout(limits.missingFounderMs, config);
    if (isWithinGrace && missingFounders(options).length > 0) return;
    clearInterval(timer);
    bootstrapWith(founders, options);
  }, limits.pollMs);
  return () => clearInterval(timer);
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

/** Whether a majority of the founding members are in the gossip pool and no member has ever belonged to a cluster. */
function canBootstrap(options: BootstrapOptions): boolean {
  const { founders } = options.config;
  const present = founders.length - missingFounders(options).length;
  return !isClusterKnown(options) && present >= majorityOf(founders.length);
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

/** Logs the missing founding members if they differ from `logged`, and returns their names. */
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
  const configuration = initialConfiguration(founders, options);
  const fault = findConfigurationError(configuration);
  if (fault !== undefined) log.error({ founders, fault }, 'no cluster can be founded');
  else if (replica.bootstrap(configuration)) {
    log.info({ founders, address: formatHostPort(config.advertised.rpc) }, 'cluster founded');
  }
}

/**
 * Builds the initial configuration. A founding member that is not in the gossip pool yet uses its name as a placeholder
 * host. Once it appears, the leader corrects the address and demotes it until it catches up.
 */
function initialConfiguration(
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

/** Whether the log contains only this node's bootstrap entries, none of them committed yet. */
export function isBootstrapPending({ commitIndex, lastIndex, snapshotIndex }: RaftStatus): boolean {
  return commitIndex === 0 && lastIndex <= 2 && snapshotIndex === 0;
}
