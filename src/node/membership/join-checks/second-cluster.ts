import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { unusedCluster } from '../../../shared/cluster/cluster-identity.ts';
import { ignoreMokvError } from '../../../shared/errors.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { formatHostPort, type HostPort } from '../../../shared/net/host-port.ts';
import { describeRisk, refusal } from '../../../shared/safety-checks.ts';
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
    | 'nodeName'
    | 'dataDir'
    | 'advertised'
    | 'startJoinAddresses'
    | 'founders'
    | 'bootstrap'
    | 'isStrict'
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
 * Such a node can look just like a legitimate first node with a stray node among its seeds, which must keep serving. The
 * join settings that it last accepted tell them apart: with unchanged settings, a conflict only raises an alarm.
 * With new settings, it also logs a warning or, in strict mode, stops the node.
 */
export class SecondClusterGuard {
  readonly #options: SecondClusterOptions;
  readonly #settings: string;
  /** Holds the accepted join settings. Missing in data directories of 0.3 and earlier. */
  readonly #path: string;
  #mayStop = false;
  /** Whether the node ran without join settings before. Its new ones are accepted only once it has a peer. */
  #isJoiner = false;
  #hasWarned = false;

  constructor(options: SecondClusterOptions) {
    const { dataDir, startJoinAddresses, founders } = options.config;
    this.#options = options;
    this.#settings = [...startJoinAddresses.map(formatHostPort), ...founders].sort().join('\n');
    this.#path = join(dataDir, 'join-settings');
  }

  /** Must run before the node opens its ports. Rejects with CONFIG if the node must not serve. */
  async checkStart(): Promise<void> {
    const { config, isRecovered } = this.#options;
    const accepted = await readSmallText(this.#path).catch(() => undefined);
    if (this.#settings === accepted) return;
    this.#mayStop = this.#settings !== '' && this.#isAlone() && !isRecovered;
    const reports = this.#mayStop ? await this.#checkNewSettings() : [];
    const isFirstNode = config.bootstrap || this.#isListedFirst(reports);
    this.#isJoiner = this.#mayStop && accepted === '' && !isFirstNode;
    if (!this.#isJoiner && !this.#hasWarned) await this.#acceptSettings();
  }

  /** Covers seeds that come up later. Rejects with CONFIG if the node must stop. */
  async checkRunning(): Promise<void> {
    const { config, alarms, probeSeeds } = this.#options;
    const reports = this.#isAlone() ? await probeSeeds(config.startJoinAddresses) : [];
    if (!this.#isAlone()) {
      this.#mayStop = false;
      if (this.#isJoiner || this.#hasWarned) await this.#acceptSettings();
      return alarms.set('second-cluster', []);
    }
    const conflict = this.#findConflict(reports);
    if (conflict && (this.#isJoiner || (conflict.isOutranked && this.#mayStop))) {
      if (!this.#isJoiner) await rm(this.#path, { force: true });
      this.#warnOrStop(conflict);
    }
    const problem = conflict ?? (this.#isJoiner ? this.#explainSeeds(reports) : undefined);
    alarms.set(
      'second-cluster',
      problem ? [{ message: problem.reason, remedy: problem.hint }] : [],
    );
  }

  #warnOrStop({ reason: message, hint }: Conflict): void {
    const { config, log } = this.#options;
    const risk = { check: 'second-cluster', message, hint } as const;
    if (config.isStrict) throw refusal(risk, 'CONFIG');
    if (!this.#hasWarned) log.warn({ reason: describeRisk(risk), hint }, cannotJoin);
    this.#hasWarned = true;
  }

  async #acceptSettings(): Promise<void> {
    this.#isJoiner = false;
    this.#hasWarned = false;
    // Without the file, the next start only repeats the check.
    await writeDataFile(this.#path, this.#settings).catch(ignoreMokvError);
  }

  async #checkNewSettings(): Promise<readonly SeedReport[]> {
    const { config, log, probeSeeds } = this.#options;
    const reports = await probeSeeds(config.startJoinAddresses);
    const conflict = this.#findConflict(reports);
    const problem = conflict ?? findSeedProblem(reports);
    if (conflict && (conflict.isOutranked || !this.#winsTie(reports))) this.#warnOrStop(conflict);
    else if (problem) log.warn({ reason: problem.reason, hint: this.#hint() }, cannotJoin);
    return reports;
  }

  /** When two single nodes are given the same list, the one that is listed first is presumably the real cluster. */
  #winsTie(reports: readonly SeedReport[]): boolean {
    const conflicts = reports.filter((report) => this.#findConflict([report]));
    return this.#isListedFirst(reports) && conflicts.length === 1;
  }

  #isListedFirst(reports: readonly SeedReport[]): boolean {
    const { founders, nodeName } = this.#options.config;
    return founders.length > 0 ? founders[0] === nodeName : reports[0]?.type === 'self';
  }

  #isAlone(): boolean {
    const { servers } = this.#options.raft().configuration;
    return servers.length === 1 && servers[0]?.id === this.#options.config.nodeName;
  }

  #findConflict(reports: readonly SeedReport[]): Conflict | undefined {
    const { config, members } = this.#options;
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
        reason: `${this.#situation}, so it cannot join the cluster of ${first.name} at ${formatEndpoint(first)}`,
        hint: this.#options.isRecovered && id ? this.#recoveredHint(id) : this.#hint(),
        isOutranked: id !== undefined && hasPeer,
      };
    }
    return this.#explainSeeds(
      reports.filter((one) => one.type === 'fault' && !isAbsence(one.fault)),
    );
  }

  get #situation(): string {
    return `${this.#options.config.nodeName} has the data of its own single-node cluster`;
  }

  #explainSeeds(reports: readonly SeedReport[]): Conflict | undefined {
    const problem = findSeedProblem(reports);
    return (
      problem && {
        reason: `${this.#situation}, and ${problem.reason}`,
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
