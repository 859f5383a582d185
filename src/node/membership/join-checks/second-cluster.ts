import { join } from 'node:path';
import { unusedCluster } from '../../../shared/cluster/cluster-identity.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { formatHostPort, type HostPort } from '../../../shared/net/host-port.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { SeedReport, SeenMember } from '../../gossip/probe-seed.ts';
import { gossipTags } from '../../gossip/tags.ts';
import { formatEndpoint } from '../../gossip/transport/ip-address.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { RaftStatus } from '../../raft/status.ts';
import type { Logger } from '../../runtime/logger.ts';
import { writeDataFile } from '../../storage/directory.ts';
import { asidePath } from '../../storage/set-aside.ts';
import { hasClusterData } from '../member-tags.ts';
import { findSeedProblem, isAbsence, type JoinProblem } from './seed-problems.ts';

const cannotJoin =
  'this node already has its own cluster, and will not join another through start-join-addrs';

export interface SecondClusterOptions {
  readonly config: Pick<
    NodeConfig,
    'nodeName' | 'dataDir' | 'advertised' | 'startJoinAddresses' | 'founders'
  >;
  /** Whether the cluster comes from a recovery or restore, so that its former members may still be running. */
  readonly isRecovered: boolean;
  readonly alarms: Pick<Alarms, 'set'>;
  readonly log: Logger;
  raft(): Pick<RaftStatus, 'cluster' | 'configuration'>;
  members(): readonly SeenMember[];
  probeSeeds(seeds: readonly HostPort[]): Promise<readonly SeedReport[]>;
}

interface Conflict extends JoinProblem {
  /** Whether the other cluster has several members, so that it cannot be a stray node. */
  readonly isOutranked: boolean;
}

/**
 * Keeps a single-node cluster that was told to join others from passing as a part of theirs.
 *
 * Only a start with new join settings is refused. Once the node has served with them, it may hold the only copy of
 * acknowledged writes and its clients rely on it, so a conflict only raises an alarm.
 */
export class SecondClusterGuard {
  /** Seeds that this node must not join: in a shared gossip pool, either leader could take the other's new nodes. */
  foreignSeeds: readonly HostPort[] = [];
  readonly #options: SecondClusterOptions;
  readonly #settings: string;
  /** Holds the join settings that the node last served with. Missing in data directories of 0.3 and earlier. */
  readonly #path: string;
  #accepted: string | undefined;

  constructor(options: SecondClusterOptions) {
    const { dataDir, startJoinAddresses, founders } = options.config;
    this.#options = options;
    this.#settings = [...startJoinAddresses.map(formatHostPort), ...founders].sort().join('\n');
    this.#path = join(dataDir, 'join-settings');
  }

  /** Must run before the node opens its ports. Rejects with CONFIG if the node must not serve. */
  async checkStart(): Promise<void> {
    const { config, isRecovered, log, probeSeeds } = this.#options;
    this.#accepted = await readSmallText(this.#path).catch(ignoreMokvError);
    if (!this.#isAlone() || isRecovered) return;
    const reports = await probeSeeds(config.startJoinAddresses);
    this.foreignSeeds = reports
      .filter((one) => one.type === 'pool' && one.alive.some((member) => this.#isForeign(member)))
      .map(({ seed }) => seed);
    if (this.#accepted === undefined || this.#accepted === this.#settings) return;
    const conflict = this.#findConflict(reports);
    if (conflict?.isOutranked)
      throw new MokvError('CONFIG', conflict.reason, { hint: conflict.hint });
    const problem = conflict ?? findSeedProblem(reports);
    if (problem) log.warn({ reason: problem.reason, hint: this.#hint() }, cannotJoin);
  }

  /** Call this once the node serves. If the write fails, the next start only repeats the check. */
  async acceptSettings(): Promise<void> {
    if (this.#accepted === this.#settings) return;
    await writeDataFile(this.#path, this.#settings).catch(ignoreMokvError);
  }

  /** Covers seeds that come up later. */
  async checkRunning(): Promise<void> {
    const { config, alarms, probeSeeds } = this.#options;
    const reports = this.#isAlone() ? await probeSeeds(config.startJoinAddresses) : [];
    const conflict = this.#isAlone() ? this.#findConflict(reports) : undefined;
    alarms.set(
      'second-cluster',
      conflict ? [{ message: conflict.reason, remedy: conflict.hint }] : [],
    );
  }

  /** Ignores staging members: in a shared gossip pool, this node also adds nodes that then join the other cluster. */
  #isAlone(): boolean {
    const servers = this.#options.raft().configuration.servers.filter((one) => !one.isStaging);
    return servers.length === 1 && servers[0]?.id === this.#options.config.nodeName;
  }

  #findConflict(reports: readonly SeedReport[]): Conflict | undefined {
    const { config, members } = this.#options;
    const foreign = [
      ...reports.flatMap((report) => (report.type === 'pool' ? report.alive : [])),
      ...members().filter(({ name }) => config.founders.includes(name)),
    ].filter((member) => this.#isForeign(member));
    const idOf = ({ tags }: SeenMember) => tags.get(gossipTags.cluster);
    const withPeer = foreign.find(
      (one) =>
        idOf(one) && foreign.some((peer) => peer.name !== one.name && idOf(peer) === idOf(one)),
    );
    const first = withPeer ?? foreign[0];
    if (first !== undefined) {
      const id = idOf(first);
      return {
        reason: `${this.#situation}, so it cannot join the cluster of ${first.name} at ${formatEndpoint(first)}`,
        hint: this.#options.isRecovered && id ? this.#recoveredHint(id) : this.#hint(),
        isOutranked: withPeer !== undefined,
      };
    }
    const problem = findSeedProblem(
      reports.filter((one) => one.type === 'fault' && !isAbsence(one.fault)),
    );
    return (
      problem && {
        reason: `${this.#situation}, and ${problem.reason}`,
        hint: this.#hint(problem.hint),
        isOutranked: false,
      }
    );
  }

  get #situation(): string {
    return `${this.#options.config.nodeName} has the data of its own single-node cluster`;
  }

  #isForeign(member: SeenMember): boolean {
    const { config, raft } = this.#options;
    const { status, tags } = member;
    // Go mökv nodes don't report whether they have data.
    if (status !== 'alive' || !tags.has(gossipTags.version) || !hasClusterData(member))
      return false;
    const isSelf =
      member.name === config.nodeName &&
      tags.get(gossipTags.rpcAddress) === formatHostPort(config.advertised.rpc);
    const id = tags.get(gossipTags.cluster);
    return !isSelf && (id === undefined || id !== raft().cluster?.id);
  }

  /** After a failover, the other cluster is the obsolete one, so the advice starts with that case. */
  #recoveredHint(other: string): string {
    const own = this.#options.raft().cluster?.id;
    return (
      `if this cluster replaces the other, stop the other's nodes now and restart them with --set-aside ${other}; ` +
      `otherwise restart this node with --set-aside ${own}, which gives up every write since it was recovered or restored`
    );
  }

  #hint(furtherFix?: string): string {
    const { config, raft } = this.#options;
    const id = raft().cluster?.id ?? unusedCluster;
    return [
      `to join as an empty node, restart with --set-aside ${id}, which moves the current data to ${asidePath(config.dataDir, id)}`,
      ...(furtherFix ? [`also ${furtherFix}`] : []),
      'to keep this cluster instead, remove the other node from start-join-addrs and founders',
    ].join('; ');
  }
}
