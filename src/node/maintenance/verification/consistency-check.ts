import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { messageOf } from '../../../shared/errors.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { gossipTags } from '../../gossip/tags.ts';
import type { Store } from '../../kv/store.ts';
import { treesOf } from '../../kv/store-state.ts';
import { isInOtherCluster } from '../../membership/member-tags.ts';
import type { Alarms } from '../../observability/alarms.ts';
import { votersOf } from '../../raft/membership/configuration.ts';
import type { Replica } from '../../replica/replica.ts';
import { Interval } from '../../runtime/interval.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { PoolMember } from '../../server/administration/gossip-service.ts';
import { writeDataFile } from '../../storage/directory.ts';
import { resyncHint } from '../../storage/disk-error.ts';
import {
  type Contents,
  type ContentsReport,
  contentsOf,
  formatContentsTag,
  hashContents,
  parseContentsTag,
} from './contents-report.ts';
import { compareReports, type Verdicts } from './verdicts.ts';

const limits = {
  pollMs: 250,
  /**
   * Hashing is skipped for this long after startup, while the node is busy with other work. Capped at the check
   * interval.
   */
  startMs: 60_000,
  /**
   * If hashes differ and none has a majority, how long to wait for slower nodes' reports before raising an alarm.
   * Capped at the check interval.
   */
  disputeGraceMs: 60_000,
} as const;

export interface ConsistencyCheckOptions {
  readonly self: string;
  readonly dataDir: string;
  readonly everyMs: number;
  readonly alarms: Alarms;
  readonly log: Logger;
  readonly replica: Pick<
    Replica,
    'store' | 'hasStore' | 'views' | 'pacer' | 'timeMs' | 'clusterId' | 'status' | 'setConditions'
  >;
}

export interface ComparisonPool {
  members(): readonly Pick<PoolMember, 'name' | 'tags'>[];
  setTag(name: string, value: string): void;
}

/**
 * Compares this node's store with the other nodes' once per period. A running hash of applied entries would miss an
 * item that is corrupted later. The hashes are published as gossip tags, so the check needs no leader, log entry or
 * cluster version.
 *
 * A diverged node stops serving data and snapshots, but keeps voting and storing entries so that the cluster stays
 * fault tolerant. It never wipes itself, because a leader may have spread its own corruption to the majority.
 */
export class ConsistencyCheck {
  readonly #options: ConsistencyCheckOptions;
  readonly #stop = new AbortController();
  /**
   * Marker file holding the ID of the cluster this node has diverged from, so that it stays out of service after a
   * restart. Checksums would not detect the problem, because the next snapshot stores the corrupt data with a valid
   * checksum.
   */
  readonly #path: string;
  readonly #writes = serialQueue();
  #verdicts: Verdicts = new Map();
  #isDiverged = false;
  #timer: Interval | undefined;
  #notBeforeMs = Number.POSITIVE_INFINITY;
  /**
   * The number of the consistency check period that contains the last applied entry: store time divided by `everyMs`.
   */
  #appliedPeriod = 0;
  #hashedPeriod = 0;
  /** A point-in-time copy of the store that is waiting to be hashed. */
  #due: { readonly state: Contents; readonly held: Disposable } | undefined;
  #isHashing = false;
  #own: ContentsReport | undefined;

  constructor(options: ConsistencyCheckOptions) {
    this.#options = options;
    this.#path = join(options.dataDir, 'outvoted');
  }

  get isDiverged(): boolean {
    return this.#isDiverged;
  }

  /** Loads the divergence marker left by a previous run. Call before the node starts serving. */
  async loadMarker(): Promise<void> {
    const { self, replica } = this.#options;
    const text = await readSmallText(this.#path).catch(() => undefined);
    if (text === undefined) return;
    // The marker is obsolete if the node has since been wiped or recovered.
    if (text !== this.#fileText(replica.clusterId)) return rm(this.#path, { force: true });
    this.#verdicts = new Map([[self, { type: 'diverged' }]]);
    this.#setDiverged(true);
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

  /**
   * Call after applying each log entry. Hashes the store at the first entry of each check period. Periods are based on
   * the replicated store clock, so every node hashes at the same entry and the hashes are comparable.
   */
  applied(store: Store): void {
    const period = Math.floor(store.timeMs / this.#options.everyMs);
    if (period === this.#appliedPeriod) return;
    this.#appliedPeriod = period;
    this.#hash(store, period);
  }

  #poll(pool: ComparisonPool): void {
    const { everyMs, replica } = this.#options;
    // The store is normally hashed at the first log entry of each check period. If half the period passes without one,
    // the cluster is idle and all nodes are at the same index, so hash now.
    const periods = replica.timeMs / everyMs;
    const period = Math.floor(periods);
    if (period !== this.#hashedPeriod && periods % 1 >= 0.5 && replica.hasStore)
      this.#hash(replica.store, period);
    if (this.#own !== undefined) this.#compare(pool, this.#own);
  }

  #hash(store: Store, period: number): void {
    this.#hashedPeriod = period;
    const isAlone = this.#options.replica.status().configuration.servers.length < 2;
    if (isAlone || performance.now() < this.#notBeforeMs) return;
    const state = contentsOf(store.state());
    this.#due?.held[Symbol.dispose]();
    this.#due = { state, held: this.#options.replica.views.hold({ trees: treesOf(state) }) };
    if (!this.#isHashing) setImmediate(() => void this.#hashPending());
    this.#isHashing = true;
  }

  async #hashPending(): Promise<void> {
    const { log, replica } = this.#options;
    const { signal } = this.#stop;
    for (let due = this.#due; due !== undefined; due = this.#due) {
      using _held = due.held;
      this.#due = undefined;
      const startedMs = performance.now();
      try {
        this.#own = await hashContents(
          due.state,
          replica.pacer,
          signal,
          () => replica.views.isUrgent,
        );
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
    pool.setTag(gossipTags.contents, formatContentsTag(own));
    const reports = new Map<string, ContentsReport>();
    for (const member of pool.members()) {
      const report = parseContentsTag(member.tags.get(gossipTags.contents));
      const isMember = configuration.servers.some(({ id }) => id === member.name);
      if (!isMember || isInOtherCluster(member, replica.clusterId)) continue;
      if (report !== undefined) reports.set(member.name, report);
    }
    const voters = votersOf(configuration).map(({ id }) => id);
    const comparison = { self, voters, reports: reports.set(self, own), nowMs: performance.now() };
    this.#verdicts = compareReports(this.#verdicts, comparison);
    this.#persistMarker(this.#verdicts.get(self)?.type === 'diverged');
    this.#report();
  }

  #persistMarker(isDiverged: boolean): void {
    if (isDiverged === this.#isDiverged) return;
    this.#setDiverged(isDiverged);
    const { replica, log } = this.#options;
    const text = this.#fileText(replica.clusterId);
    this.#writes(() =>
      isDiverged ? writeDataFile(this.#path, text) : rm(this.#path, { force: true }),
    ).catch((error: unknown) => log.warn({ reason: messageOf(error) }, 'the verdict is not kept'));
  }

  #fileText(clusterId: string | undefined): string {
    return `${clusterId ?? ''}\n`;
  }

  #report(): void {
    const { self, everyMs, alarms } = this.#options;
    const overdueMs = performance.now() - Math.min(limits.disputeGraceMs, everyMs);
    const verdicts = [...this.#verdicts];
    const diverged = verdicts.filter(([, { type }]) => type === 'diverged').map(([id]) => id);
    const disputed = verdicts
      .filter(([, one]) => one.type === 'disputed' && one.sinceMs <= overdueMs)
      .map(([id]) => id);
    const hasDispute = disputed.length > 0 && !this.#isDiverged;
    alarms.set('contents-differ', [
      ...diverged.map(divergedAlarm),
      ...(hasDispute ? [hashMismatchAlarm([self, ...disputed].toSorted())] : []),
    ]);
  }

  /** A diverged node can still be elected, since it may have the only complete log, but Raft then hands over. */
  #setDiverged(isDiverged: boolean): void {
    this.#isDiverged = isDiverged;
    this.#options.replica.setConditions({ isDiverged });
  }
}

function divergedAlarm(id: string) {
  return {
    subject: id,
    message: `the data on ${id} has diverged from the majority, so the node has stopped serving keys`,
    remedy: `check the memory and disk on ${id}; then ${startEmptyHint(id)}`,
  };
}

function hashMismatchAlarm(ids: readonly string[]) {
  return {
    message: `the data on ${ids.join(', ')} differs, and there is no majority to determine which is correct`,
    remedy:
      'start any voters that are down; otherwise compare the nodes as described in docs/running/corruption.md',
  };
}

export function startEmptyHint(id: string): string {
  return `stop ${id}, move its data-dir away, and start it empty; ${resyncHint}`;
}
