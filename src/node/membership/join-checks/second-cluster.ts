import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { unusedCluster } from '../../../shared/cluster/cluster-identity.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { formatHostPort, type HostPort } from '../../../shared/net/host-port.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { SeedReport, SeenMember } from '../../gossip/probe-seed.ts';
import { formatEndpoint } from '../../gossip/transport/ip-address.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { RaftStatus } from '../../raft/status.ts';
import type { Logger } from '../../runtime/logger.ts';
import { writeDataFile } from '../../storage/directory.ts';
import { asidePath } from '../../storage/set-aside.ts';
import { gossipTags, hasClusterData } from '../reconcile-steps.ts';
import { findSeedProblem, isAbsence, type JoinProblem } from './seed-problems.ts';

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
 * Such a node looks just like a legitimate first node with a stray node among its seeds. It therefore stops only during
 * its first run with new join settings. Once it has restarted with the same settings, a conflict only raises an alarm.
 */
export class SecondClusterGuard {
  readonly #options: SecondClusterOptions;
  /** Holds the join settings with which the node last started. */
  readonly #path: string;
  #mayStop = false;

  constructor(options: SecondClusterOptions) {
    this.#options = options;
    this.#path = join(options.config.dataDir, 'join-settings');
  }

  /** Must run before the node opens its ports. Rejects with CONFIG if the node must not serve. */
  async checkStart(): Promise<void> {
    const { config, isRecovered } = this.#options;
    const settings = [...config.startJoinAddresses.map(formatHostPort), ...config.founders]
      .sort()
      .join('\n');
    if (settings === (await readSmallText(this.#path).catch(() => ''))) return;
    this.#mayStop = settings !== '' && this.#isAlone() && !isRecovered;
    if (this.#mayStop) await this.#checkNewSettings();
    // Without the file, the next start only repeats the check.
    await writeDataFile(this.#path, settings).catch(ignoreMokvError);
  }

  /** Covers seeds that come up later. Rejects with CONFIG if the node must stop. */
  async checkRunning(): Promise<void> {
    const { config, alarms, probeSeeds } = this.#options;
    const reports = this.#isAlone() ? await probeSeeds(config.startJoinAddresses) : [];
    const conflict = this.#isAlone() ? this.#findConflict(reports) : undefined;
    if (!this.#isAlone()) this.#mayStop = false;
    if (conflict?.isOutranked && this.#mayStop) {
      await rm(this.#path, { force: true });
      throw new SecondClusterError(conflict);
    }
    alarms.set(
      'second-cluster',
      conflict ? [{ message: conflict.reason, remedy: conflict.hint }] : [],
    );
  }

  async #checkNewSettings(): Promise<void> {
    const { config, log, probeSeeds } = this.#options;
    const reports = await probeSeeds(config.startJoinAddresses);
    const conflict = this.#findConflict(reports);
    if (conflict && (conflict.isOutranked || !this.#winsTie(reports)))
      throw new SecondClusterError(conflict);
    const problem = conflict ?? findSeedProblem(reports);
    if (problem === undefined) return;
    log.warn(
      { reason: problem.reason, hint: this.#hint() },
      'this node already has its own cluster, and will not join another through start-join-addrs',
    );
  }

  /** When two single nodes are given the same list, the one that is listed first is presumably the real cluster. */
  #winsTie(reports: readonly SeedReport[]): boolean {
    const { founders, nodeName } = this.#options.config;
    const isFirst = founders.length > 0 ? founders[0] === nodeName : reports[0]?.type === 'self';
    return isFirst && reports.filter((report) => this.#findConflict([report])).length === 1;
  }

  #isAlone(): boolean {
    const { servers } = this.#options.raft().configuration;
    return servers.length === 1 && servers[0]?.id === this.#options.config.nodeName;
  }

  #findConflict(reports: readonly SeedReport[]): Conflict | undefined {
    const { config, members } = this.#options;
    const own = `${config.nodeName} has the data of its own single-node cluster`;
    const foreign = [
      ...reports.flatMap((report) => (report.type === 'pool' ? report.alive : [])),
      ...members().filter(({ name }) => config.founders.includes(name)),
    ].filter((member) => this.#isForeign(member));
    const [first] = foreign;
    if (first !== undefined) {
      const id = first.tags.get(gossipTags.cluster);
      const hasPeer = foreign.some(
        ({ name, tags }) => name !== first.name && tags.get(gossipTags.cluster) === id,
      );
      return {
        reason: `${own}, so it cannot join the cluster of ${first.name} at ${formatEndpoint(first)}`,
        hint: this.#hint(),
        isOutranked: id !== undefined && hasPeer,
      };
    }
    const problem = findSeedProblem(
      reports.filter((one) => one.type === 'fault' && !isAbsence(one.fault)),
    );
    return (
      problem && {
        reason: `${own}, and ${problem.reason}`,
        hint: this.#hint(problem.hint),
        isOutranked: false,
      }
    );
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

  #hint(furtherFix?: string): string {
    const { config, raft } = this.#options;
    const id = raft().cluster?.id ?? unusedCluster;
    return [
      `to join as an empty node, restart with --set-aside ${id}, which moves the current data to ${asidePath(config.dataDir, id)}`,
      ...(furtherFix ? [`also ${furtherFix}`] : []),
      'to keep this cluster instead, stop the other node or remove it from start-join-addrs and founders',
    ].join('; ');
  }
}

export class SecondClusterError extends MokvError {
  constructor({ reason, hint }: JoinProblem) {
    super('CONFIG', reason, { hint });
  }
}
