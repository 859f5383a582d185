import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { serialQueue } from '../../shared/async/serial-queue.ts';
import { messageOf } from '../../shared/errors.ts';
import { readSmallText } from '../../shared/files/small-file.ts';
import type { Store } from '../kv/store.ts';
import { treesOf } from '../kv/store-state.ts';
import { gossipTags, isOfOtherCluster } from '../membership/reconcile-steps.ts';
import type { Alarms } from '../observability/alarms.ts';
import { votersOf } from '../raft/membership/configuration.ts';
import { voterStates } from '../raft/voter-health.ts';
import type { Replica } from '../replica/replica.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { PoolMember } from '../server/administration/gossip-service.ts';
import { writeDataFile } from '../storage/directory.ts';
import {
  type Contents,
  type ContentsReport,
  contentsOf,
  reportOf,
  reportOn,
  tagOf,
} from './contents-report.ts';
import { judge, type Standings } from './standings.ts';

const limits = {
  pollMs: 250,
  /** A node that starts has other work for this long, or for a period if that is less. */
  startMs: 60_000,
  /** How long a difference without a majority waits for the reports of slower nodes, or a period if that is less. */
  patienceMs: 60_000,
} as const;

export interface ComparisonOptions {
  readonly self: string;
  readonly dataDir: string;
  readonly everyMs: number;
  readonly alarms: Alarms;
  readonly log: Logger;
  readonly replica: Pick<
    Replica,
    | 'store'
    | 'hasStore'
    | 'views'
    | 'pacer'
    | 'timeMs'
    | 'clusterId'
    | 'status'
    | 'transferLeadership'
  >;
}

export interface ComparisonPool {
  members(): readonly Pick<PoolMember, 'name' | 'tags'>[];
  setTag(name: string, value: string): void;
}

/**
 * Compares the store of this node with those of the others, once in each period
 * (docs/internals/decisions.md, "Nodes compare their contents by gossip").
 */
export class ContentsComparison {
  readonly #options: ComparisonOptions;
  readonly #stop = new AbortController();
  /** Has the id of the cluster that has outvoted this node, so that a restart does not make it serve again. */
  readonly #path: string;
  readonly #writes = serialQueue();
  #standings: Standings = new Map();
  #isOutvoted = false;
  #timer: Interval | undefined;
  #notBeforeMs = Number.POSITIVE_INFINITY;
  /** Periods are counted by the clock of the store. */
  #appliedPeriod = 0;
  #hashedPeriod = 0;
  /** The state that is hashed next. */
  #due: { readonly state: Contents; readonly held: Disposable } | undefined;
  #isHashing = false;
  #own: ContentsReport | undefined;

  constructor(options: ComparisonOptions) {
    this.#options = options;
    this.#path = join(options.dataDir, 'outvoted');
  }

  get isOutvoted(): boolean {
    return this.#isOutvoted;
  }

  /** Takes up the verdict of an earlier run. To be called before the node serves. */
  async recall(): Promise<void> {
    const { self, replica } = this.#options;
    const text = await readSmallText(this.#path).catch(() => undefined);
    if (text === undefined) return;
    // The node was emptied or recovered since.
    if (text !== this.#fileText(replica.clusterId)) return rm(this.#path, { force: true });
    this.#standings = new Map([[self, { type: 'outvoted' }]]);
    this.#isOutvoted = true;
    this.#report();
  }

  start(pool: ComparisonPool): void {
    const { everyMs } = this.#options;
    this.#notBeforeMs = performance.now() + Math.min(limits.startMs, everyMs);
    this.#timer = new Interval(() => this.#poll(pool), limits.pollMs).unref();
  }

  close(): void {
    this.#timer?.close();
    this.#stop.abort();
  }

  /** To be called after each entry. The first one of a period is the same on every node. */
  applied(store: Store): void {
    const period = Math.floor(store.timeMs / this.#options.everyMs);
    if (period === this.#appliedPeriod) return;
    this.#appliedPeriod = period;
    this.#hash(store, period);
  }

  #poll(pool: ComparisonPool): void {
    const { everyMs, replica } = this.#options;
    // Half a period without an entry: all nodes stand at the same index.
    const periods = replica.timeMs / everyMs;
    const period = Math.floor(periods);
    if (period !== this.#hashedPeriod && periods % 1 >= 0.5 && replica.hasStore)
      this.#hash(replica.store, period);
    if (this.#own !== undefined) this.#compare(pool, this.#own);
    if (this.#isOutvoted) this.#handOver();
  }

  #hash(store: Store, period: number): void {
    this.#hashedPeriod = period;
    const isAlone = this.#options.replica.status().configuration.servers.length < 2;
    if (isAlone || performance.now() < this.#notBeforeMs) return;
    const state = contentsOf(store.state());
    this.#due?.held[Symbol.dispose]();
    this.#due = { state, held: this.#options.replica.views.hold({ trees: treesOf(state) }) };
    if (!this.#isHashing) setImmediate(() => void this.#hashWhatIsDue());
    this.#isHashing = true;
  }

  async #hashWhatIsDue(): Promise<void> {
    const { log, replica } = this.#options;
    const { signal } = this.#stop;
    for (let due = this.#due; due !== undefined; due = this.#due) {
      using _held = due.held;
      this.#due = undefined;
      const startedMs = performance.now();
      try {
        this.#own = await reportOn(due.state, replica.pacer, signal, () => replica.views.isUrgent);
        log.debug(
          { ...this.#own, ms: Math.round(performance.now() - startedMs) },
          'contents hashed',
        );
      } catch (error) {
        if (!signal.aborted) log.error({ error }, 'contents not hashed');
      }
    }
    this.#isHashing = false;
  }

  #compare(pool: ComparisonPool, own: ContentsReport): void {
    const { self, replica } = this.#options;
    const { configuration } = replica.status();
    pool.setTag(gossipTags.contents, tagOf(own));
    const reports = new Map<string, ContentsReport>();
    for (const member of pool.members()) {
      const report = reportOf(member.tags.get(gossipTags.contents));
      const isMember = configuration.servers.some(({ id }) => id === member.name);
      if (!isMember || isOfOtherCluster(member, replica.clusterId)) continue;
      if (report !== undefined) reports.set(member.name, report);
    }
    const voters = votersOf(configuration).map(({ id }) => id);
    const comparison = { self, voters, reports: reports.set(self, own), nowMs: performance.now() };
    this.#standings = judge(this.#standings, comparison);
    this.#remember(this.#standings.get(self)?.type === 'outvoted');
    this.#report();
  }

  #remember(isOutvoted: boolean): void {
    if (isOutvoted === this.#isOutvoted) return;
    this.#isOutvoted = isOutvoted;
    const { replica, log } = this.#options;
    const text = this.#fileText(replica.clusterId);
    this.#writes(() =>
      isOutvoted ? writeDataFile(this.#path, text) : rm(this.#path, { force: true }),
    ).catch((error: unknown) => log.warn({ reason: messageOf(error) }, 'the verdict is not kept'));
  }

  #fileText(clusterId: string | undefined): string {
    return `${clusterId ?? ''}\n`;
  }

  #report(): void {
    const { self, everyMs, alarms } = this.#options;
    const overdueMs = performance.now() - Math.min(limits.patienceMs, everyMs);
    const standings = [...this.#standings];
    const outvoted = standings.filter(([, { type }]) => type === 'outvoted').map(([id]) => id);
    const disputed = standings
      .filter(([, one]) => one.type === 'disputed' && one.sinceMs <= overdueMs)
      .map(([id]) => id);
    const hasDispute = disputed.length > 0 && !this.#isOutvoted;
    alarms.set('contents-differ', [
      ...outvoted.map(outvotedAlarm),
      ...(hasDispute ? [disputeAlarm([self, ...disputed].toSorted())] : []),
    ]);
  }

  /**
   * An outvoted node may be elected, because it may be the only one with the whole log. Its successor is drawn by lot,
   * or two such nodes could hand over to each other for ever.
   */
  #handOver(): void {
    const { replica, self } = this.#options;
    const status = replica.status();
    if (status.role !== 'leader') return;
    const fit = voterStates(status, self).filter(({ state }) => state === 'healthy');
    const successor = fit[Math.floor(Math.random() * fit.length)];
    if (successor !== undefined) replica.transferLeadership(successor.id);
  }
}

function outvotedAlarm(id: string) {
  return {
    subject: id,
    message: `the contents of ${id} differ from those of the majority, so it serves no keys`,
    remedy: `check the memory and the disk of ${id}; then ${startEmpty(id)}`,
  };
}

function disputeAlarm(ids: readonly string[]) {
  return {
    message: `the contents of ${ids.join(', ')} differ, and no majority tells who is right`,
    remedy: `start every voter that is down; else compare the nodes as docs/running/damage.md says`,
  };
}

export function startEmpty(id: string): string {
  return `stop ${id}, move its data-dir away, and start it with --bootstrap=false --start-join-addrs ADDR, the bind-addr of another member`;
}
