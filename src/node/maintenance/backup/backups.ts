import type { mokv } from '../../../api/gen/messages.js';
import { race } from '../../../shared/async/abort.ts';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { version } from '../../../shared/version.ts';
import type { BackupSettings } from '../../config/node-config.ts';
import type { Member } from '../../gossip/core/output.ts';
import { gossipTags } from '../../gossip/tags.ts';
import { isInOtherCluster } from '../../membership/member-tags.ts';
import type { Alarms } from '../../observability/alarms.ts';
import { reportReadableFiles } from '../../observability/file-alarms.ts';
import type { Journal } from '../../observability/journal.ts';
import { Interval } from '../../runtime/interval.ts';
import type { Logger } from '../../runtime/logger.ts';
import { internal } from '../../server/actor.ts';
import { snapshotParts } from '../../server/administration/save-snapshot.ts';
import { BackupData } from '../../server/backup-data.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { DiskReserve } from '../../storage/disk-reserve.ts';
import { runBackupCommand } from './backup-command.ts';
import { BackupDirectory } from './backup-directory.ts';
import { type BackupRecord, emptyRecord, writeRecord } from './backup-record.ts';
import {
  advance,
  type Clock,
  findNewest,
  formatReportTag,
  initialSchedule,
  isInCurrentPeriod,
  isInFuturePeriod,
  isOwnTurn,
  parseReportTag,
  type Report,
  retryMs,
  type Schedule,
} from './schedule.ts';

const limits = {
  pollMs: 200,
  /**
   * Saving a backup and running backup-command each time out after a third of the backup interval, clamped to these
   * bounds.
   */
  stepMsMin: 60_000,
  stepMsMax: 3_600_000,
} as const;

export interface BackupsOptions {
  readonly settings: BackupSettings;
  readonly dataDir: string;
  readonly reserve: Pick<DiskReserve, 'check'>;
  /** The state persisted by the node's previous run. */
  readonly record: BackupRecord | undefined;
  readonly node: Pick<
    LocalNode,
    'id' | 'isDiverged' | 'clusterId' | 'status' | 'readBarrier' | 'read' | 'views' | 'spools'
  >;
  readonly readiness: { readonly hasCaughtUp: boolean };
  readonly journal: Journal;
  readonly log: Logger;
  readonly alarms: Pick<Alarms, 'raise' | 'clear'>;
}

export interface BackupPool {
  members(): readonly Pick<Member, 'name' | 'status' | 'tags'>[];
  setTag(name: string, value: string): void;
}

type Saved = NonNullable<BackupRecord['saved']>;

/** Runs scheduled backups: publishes this node's backup status over gossip, and saves a backup when its turn comes. */
export class Backups {
  readonly #options: BackupsOptions;
  readonly #serialize = serialQueue();
  /** The record waiting to be written to disk. */
  #pending: BackupRecord | undefined;
  /** The record last written to disk. */
  #written: BackupRecord | undefined;
  #record: BackupRecord;
  #schedule: Schedule;
  #others: readonly Report[] = [];
  #timer: Interval | undefined;
  #step: AbortController | undefined;
  #retryAtMs = 0;
  #isClosed = false;
  #isPrepared = false;
  /** Allows one operation at a time, because each call to a hung backup directory blocks a thread pool thread. */
  #isBusy = false;
  #isSaving = false;
  #listing: Promise<mokv.v1.IListBackupsResponse> | undefined;

  constructor(options: BackupsOptions) {
    const { record, node } = options;
    this.#options = options;
    this.#record =
      record && record.cluster === node.clusterId ? record : emptyRecord(node.clusterId);
    this.#schedule = initialSchedule(this.#record.newest);
  }

  get record(): BackupRecord {
    return this.#record;
  }

  status(): mokv.v1.IBackupStatus {
    const { newest, failure } = this.#record;
    return {
      intervalMs: this.#options.settings.everyMs,
      lastSuccessMs: newest?.timeMs ?? 0,
      lastSuccessNode: newest?.node ?? '',
      failure: failure?.reason ?? '',
      failingNodes: this.#others.filter(({ failedMs }) => failedMs > 0).map(({ node }) => node),
    };
  }

  /** Concurrent calls share one listing, so that they do not pile up behind a hung directory. */
  list(): Promise<mokv.v1.IListBackupsResponse> {
    this.#listing ??= this.#directory()
      .describe()
      .finally(() => {
        this.#listing = undefined;
      });
    return this.#listing;
  }

  start(pool: BackupPool): void {
    this.#timer = new Interval(() => this.#poll(pool), limits.pollMs);
    this.#poll(pool);
  }

  /** Aborts any backup in progress without waiting for it. Another node takes over. */
  async close(): Promise<void> {
    this.#timer?.close();
    const written = this.#persist(this.#record);
    this.#isClosed = true;
    this.#step?.abort(shutdownError());
    await written;
  }

  #poll(pool: BackupPool): void {
    const { node, readiness } = this.#options;
    const clock = this.#clock();
    const { leader, configuration } = node.status().raft;
    this.#clearOutdated(clock);
    this.#others = pool.members().flatMap((member) => {
      const { name, status, tags } = member;
      const isMember = configuration.servers.some(({ id }) => id === name);
      const counts = isMember && status === 'alive' && !isInOtherCluster(member, node.clusterId);
      return (
        (counts && name !== node.id && parseReportTag(name, tags.get(gossipTags.backup))) || []
      );
    });
    const { saved, failure } = this.#record;
    const times = { savedMs: saved?.timeMs ?? 0, failedMs: failure?.timeMs ?? 0 };
    const own = { node: node.id, ...times, isSaving: this.#isSaving };
    pool.setTag(gossipTags.backup, formatReportTag(own));
    this.#schedule = advance(this.#schedule, {
      ...clock,
      self: node.id,
      reports: [own, ...this.#others],
      leader: readiness.hasCaughtUp ? leader?.id : undefined,
    });
    const { newest } = this.#schedule;
    if (newest !== this.#record.newest) this.#change({ newest });
    if (!this.#isBusy && readiness.hasCaughtUp) void this.#work(clock);
  }

  #clearOutdated(clock: Clock): void {
    const { clusterId } = this.#options.node;
    if (this.#record.cluster !== clusterId) {
      this.#record = emptyRecord(clusterId);
      this.#schedule = initialSchedule(undefined);
    }
    const { newest, saved, failure } = this.#record;
    if (saved && isInFuturePeriod(saved.timeMs, clock)) this.#change({ saved: undefined });
    // Clear this node's failure once any node has saved a backup in a later period. Otherwise it could be reported for
    // months, because a fallback node rarely saves a backup itself.
    const isSuperseded =
      isInCurrentPeriod(newest?.timeMs, clock) && !isInCurrentPeriod(failure?.timeMs, clock);
    if (failure && isSuperseded) this.#change({ failure: undefined });
  }

  async #work(clock: Clock): Promise<void> {
    if (clock.monotonicMs < this.#retryAtMs) return;
    const { saved, failure } = this.#record;
    this.#isBusy = true;
    try {
      if (!this.#isPrepared) await this.#prepare();
      else if (isOwnTurn(this.#schedule, clock)) await this.#backUp();
      else if (failure?.ofCommand && saved && isInCurrentPeriod(saved.timeMs, clock)) {
        await this.#runCommand(saved);
      }
    } catch (error) {
      this.#recordFailure(messageOf(error), { ofCommand: false });
    } finally {
      this.#isBusy = false;
    }
  }

  /**
   * Creates the directory at startup only. If it disappears later, its volume may be unmounted, so backups must fail.
   */
  async #prepare(): Promise<void> {
    const { node, log } = this.#options;
    this.#isPrepared = true;
    try {
      await this.#directory().create();
      await this.#directory().removePartial((name) => name === node.id);
    } catch (error) {
      log.warn({ reason: messageOf(error) }, 'backup-dir cannot be used');
    }
  }

  async #backUp(): Promise<void> {
    const { node, settings } = this.#options;
    const timeMs = unixTimeMs();
    if (!(await this.#confirmTurn())) return;
    this.#isSaving = true;
    try {
      // Record a failure up front in case the node crashes. Any other result overwrites it.
      const reason = 'the node exited while saving a backup or running backup-command';
      await this.#persist({ ...this.#record, failure: { timeMs, reason, ofCommand: false } });
      const directory = this.#directory();
      const saved = await this.#save(directory, timeMs);
      if (saved === undefined) return;
      await this.#runCommand(saved);
      this.#isSaving = false;
      if (this.#isClosed) return;
      await directory.rotate(saved.file, settings);
      await directory.removePartial(
        (name) =>
          name === node.id || !this.#others.some((one) => one.node === name && one.isSaving),
      );
    } finally {
      this.#isSaving = false;
    }
  }

  /**
   * Waits until all acknowledged writes are applied, then returns whether this node is still the one scheduled to save
   * the backup. A lagging, partitioned or diverged node skips the backup without recording a failure.
   */
  #confirmTurn(): Promise<boolean> {
    return this.#options.node.readBarrier().then(
      () => !this.#options.node.isDiverged && isOwnTurn(this.#schedule, this.#clock()),
      () => false,
    );
  }

  /** Writes a backup file. On error, records the failure and returns undefined. */
  async #save(directory: BackupDirectory, timeMs: number): Promise<Saved | undefined> {
    const { node, journal, log, alarms, settings } = this.#options;
    const startMs = performance.now();
    const view = node.read(internal).view();
    const source = { nodeId: node.id, version, term: node.status().raft.term, timeMs };
    const origin = { node: node.id, timeMs, index: view.appliedIndex };
    let saving: Promise<{ readonly file: string; readonly bytes: number }> | undefined;
    try {
      using data = new BackupData(node, view, { cancel: (error) => this.#step?.abort(error) });
      const { file, bytes } = await this.#withTimeout(async (signal) => {
        saving = directory
          .removePartial((name) => name === node.id)
          .then(() => directory.run(() => reportReadableFiles(alarms, settings.directory)))
          .then(() => directory.save(origin, snapshotParts(view, source, data), signal));
        return (await race(saving, signal)) ?? Promise.reject(signal.reason);
      });
      const durationMs = Math.round(performance.now() - startMs);
      const { keys, revision } = view;
      log.info({ file, keys, revision, bytes, durationMs }, 'backup saved');
      journal.record({ code: 'backup-saved', file, keys, revision });
      return { timeMs, file, bytes, durationMs };
    } catch (error) {
      this.#recordFailure(`no backup was saved: ${messageOf(error)}`, { ofCommand: false });
      // Let another node take over the backup now, since I/O on this node's backup directory may hang for hours.
      this.#isSaving = false;
      await saving?.catch(() => undefined);
      return undefined;
    }
  }

  /**
   * Runs backup-command, if configured, on a new backup file. The backup is recorded as saved only after the command
   * exits, so that another node takes over if this node crashes first.
   */
  async #runCommand(saved: Saved): Promise<void> {
    const { settings, journal, node } = this.#options;
    const { command } = settings;
    try {
      if (command !== undefined) {
        await this.#withTimeout((signal) => runBackupCommand(command, saved.file, signal));
        journal.record({ code: 'backup-command-succeeded', file: saved.file });
      }
      this.#change({ failure: undefined });
    } catch (error) {
      this.#recordFailure(messageOf(error), { ofCommand: true });
    }
    // If this waited for the next poll, the status would show a failed command without its backup.
    const own = { node: node.id, savedMs: saved.timeMs };
    this.#change({ saved, newest: findNewest(this.#record.newest, [own], this.#clock()) });
  }

  #recordFailure(reason: string, { ofCommand }: { readonly ofCommand: boolean }): void {
    if (this.#isClosed) return;
    const { settings, journal, log } = this.#options;
    this.#retryAtMs = performance.now() + retryMs(settings.everyMs);
    log.error({ reason }, 'backup failed');
    journal.record({ code: 'backup-failed', message: reason });
    this.#change({ failure: { timeMs: unixTimeMs(), reason, ofCommand } });
  }

  #change(change: Partial<BackupRecord>): void {
    this.#record = { ...this.#record, ...change };
    void this.#persist(this.#record);
  }

  async #persist(record: BackupRecord): Promise<void> {
    if (this.#isClosed) return;
    const { dataDir, log } = this.#options;
    this.#pending = record;
    // Coalesce queued writes on a slow disk, and skip the write at shutdown if the record is unchanged.
    const write = async (): Promise<void> => {
      const wanted = this.#pending ?? record;
      if (wanted !== this.#written) await writeRecord(dataDir, wanted);
      this.#written = wanted;
    };
    await this.#serialize(write).catch((error: unknown) =>
      log.warn({ reason: messageOf(error) }, 'the state of the backups was not written'),
    );
  }

  /** Runs a step with a signal that aborts on timeout or shutdown. */
  async #withTimeout<Result>(run: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    if (this.#isClosed) throw shutdownError();
    const { everyMs } = this.#options.settings;
    const limitMs = Math.min(Math.max(everyMs / 3, limits.stepMsMin), limits.stepMsMax);
    const step = new AbortController();
    const reason = `it took more than ${Math.round(limitMs / 1000)} s`;
    const timer = setTimeout(() => step.abort(new MokvError('DEADLINE_EXCEEDED', reason)), limitMs);
    this.#step = step;
    try {
      return await run(step.signal);
    } finally {
      clearTimeout(timer);
      this.#step = undefined;
    }
  }

  #directory(): BackupDirectory {
    const { settings, node, reserve } = this.#options;
    return new BackupDirectory(settings.directory, node.clusterId ?? this.#record.series, reserve);
  }

  #clock(): Clock {
    const { everyMs } = this.#options.settings;
    return { everyMs, nowMs: unixTimeMs(), monotonicMs: performance.now() };
  }
}

function shutdownError(): MokvError {
  return new MokvError('UNAVAILABLE', 'the node is shutting down');
}
