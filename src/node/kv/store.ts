import {
  type ClusterIdentity,
  clusterVersions,
  decodeClusterIdentity,
  identityAfter,
} from '../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../shared/invariant.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import { applyCommand, expireUsedKeys } from './apply-command.ts';
import type { ClientSession, ClientSessions } from './client-sessions.ts';
import type {
  CommandOutcome,
  LoggedCommand,
  LoggedOf,
  LoggedRequest,
  Query,
  RequestKey,
} from './commands/command.ts';
import { decodeCommands } from './commands/command-codec.ts';
import { findUnsupportedFeature } from './commands/command-versions.ts';
import { addFootprints, type Footprint } from './footprint.ts';
import { type History, noHistory, RecentChanges, type RevisionChange } from './history/history.ts';
import { PastViews } from './history/past-views.ts';
import type { KeyRange } from './key-range.ts';
import { Keyspace } from './keyspace.ts';
import type { Lease } from './leases.ts';
import { enforceCeiling } from './retention/ceiling.ts';
import type { Since } from './retention/retained-record.ts';
import type { Retention } from './retention/retention.ts';
import { extendHash } from './running-hash.ts';
import { StagedRestore } from './staged-restore.ts';
import { Stamper, withoutChangeset } from './stamp.ts';
import { type StateLimits, withoutCeiling } from './state-limits.ts';
import {
  type AppliedEntry,
  emptyState,
  readsOf,
  type StateView,
  type StoreState,
  type StoreView,
  treesOf,
} from './store-state.ts';
import { type Subjects, withRestoredAccess, withSubjectChange } from './subjects.ts';
import {
  advanceTimeline,
  type BatchTimes,
  restoredTimeline,
  steadyTimeline,
  type Timeline,
} from './time/timeline.ts';
import { type PastReader, transact } from './transaction.ts';
import type { Item, Items } from './tree/items.ts';
import type { Tree } from './tree/unshared-bytes.ts';

/**
 * The replicated state machine: the same log produces the same store on every node. Each command that changes data
 * creates one revision. The clock is the highest batch timestamp so far. Expired keys remain until an `expire` command
 * deletes them, or until a command accesses them, which first deletes them in a separate revision.
 */
export class Store {
  #keys: Keyspace;
  #history: RecentChanges;
  #retention: Retention;
  #subjects: Subjects;
  #timeline: Timeline;
  readonly #stamper = new Stamper();
  readonly #sessions: ClientSessions;
  #staged: StagedRestore;
  readonly past = new PastViews();
  #limits: StateLimits;
  #appliedIndex: number;
  #appliedHash: number;
  #cluster: ClusterIdentity | undefined;
  /** Changes made by the entry being applied. */
  #changes: RevisionChange[] = [];
  /** The log index of the last purge that this object applied. Not replicated state. */
  purgedIndex = 0;

  /** The store takes ownership of `state` and mutates it. */
  constructor(state: StoreState = emptyState()) {
    this.#keys = new Keyspace(state);
    this.#limits = state.limits;
    this.#history = new RecentChanges(state.history, state.limits.historyBytes);
    this.#retention = state.retention;
    this.#subjects = state.subjects;
    this.#timeline = state.timeline;
    this.#sessions = state.sessions;
    this.#sessions.bytesMax = state.limits.sessionsBytes;
    this.#staged = state.staged;
    this.#appliedIndex = state.appliedIndex;
    this.#appliedHash = state.appliedHash;
    this.#cluster = state.cluster;
  }

  get revision(): number {
    return this.#keys.revision;
  }

  get keys(): number {
    return this.#keys.size;
  }

  /** Total size of all keys, values, leases and retained versions, excluding per-key overhead. */
  get bytes(): number {
    return this.#keys.bytes + this.#keys.leases.bytes + this.#retention.kept.bytes;
  }

  /** Memory used by the keys, leases and retained versions. */
  get footprint(): Footprint {
    return addFootprints(this.#keys.footprint, this.#retention.kept.footprint);
  }

  /** The size of the keys and values of an unfinished restore. */
  get stagedBytes(): number {
    return this.#staged.bytes;
  }

  get stagedFootprint(): Footprint {
    return this.#staged.footprint;
  }

  /** The store's current B-trees. Used to measure how much extra memory is pinned by older point-in-time views. */
  get trees(): Tree[] {
    return [this.#keys, this.#retention.kept, ...treesOf(this.#staged)];
  }

  /** State machine time in Unix milliseconds. */
  get timeMs(): number {
    return this.#keys.timeMs;
  }

  /** The last batch's timestamp in Unix milliseconds. Unlike `timeMs`, it can move backward. */
  get wallMs(): number {
    return this.#timeline.wallMs;
  }

  /** The clock used for lease expiry, as of the last applied batch. */
  get leaseClockMs(): number {
    return this.#keys.leaseClockMs;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** The hash of every command applied so far (running-hash.ts). */
  get appliedHash(): number {
    return this.#appliedHash;
  }

  /** Undefined until a log entry sets the cluster identity. */
  get cluster(): ClusterIdentity | undefined {
    return this.#cluster;
  }

  get sessionsBytes(): number {
    return this.#sessions.bytes;
  }

  get limits(): StateLimits {
    return this.#limits;
  }

  /** Do not cache the result: a restore replaces the object. */
  get history(): History {
    return this.#history;
  }

  /** Do not cache the result: a restore replaces the object. */
  get retention(): Retention {
    return this.#retention;
  }

  get subjects(): Subjects {
    return this.#subjects;
  }

  /** The active cluster version. Defaults to the first version until a log entry sets the cluster identity. */
  get clusterVersion(): number {
    return this.#cluster?.version ?? clusterVersions.first;
  }

  /** Approximate size of the history in a snapshot. */
  get historyBytes(): number {
    return this.#history.storedBytes;
  }

  /** The history size as counted against its limit. An upper bound on its memory usage. */
  get historyMemoryBytes(): number {
    return this.#history.bytes;
  }

  /** The earliest batch timestamp at which something expires, in Unix milliseconds. Undefined if nothing will. */
  get nextExpiryMs(): number | undefined {
    const { firstExpiryMs, leases } = this.#keys;
    const nextMs = Math.min(
      firstExpiryMs,
      this.#retention.kept.firstDropMs,
      this.#supports('etcd') ? Number.POSITIVE_INFINITY : leases.firstExpiryMs,
    );
    return Number.isFinite(nextMs) ? nextMs : undefined;
  }

  /** Time until the next lease expires. Undefined if there are no leases, or before cluster version 4. */
  get firstLeaseLeftMs(): number | undefined {
    const leftMs = this.#keys.leases.firstExpiryMs - this.#keys.leaseClockMs;
    return this.#supports('etcd') && Number.isFinite(leftMs) ? leftMs : undefined;
  }

  get(key: ByteString): Item | undefined {
    return this.#keys.get(key);
  }

  /** The size of the keys and values in a range, without a scan. */
  bytesIn(range: KeyRange): number {
    return this.#keys.bytesIn(range);
  }

  /** Whether [start, end) contains a key whose TTL has expired at `timeMs` but that has not been deleted yet. */
  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean {
    return this.#keys.hasOverdue(start, end, timeMs);
  }

  /** Counts the keys in the range that have expired at `timeMs` but are not yet deleted, up to `countMax`. */
  countOverdue(range: KeyRange, timeMs: number, countMax: number): number {
    return this.#keys.countOverdue(range, timeMs, countMax);
  }

  /** Looks up a lease by ID or alias. */
  lease(name: number | string): Lease | undefined {
    return this.#keys.leases.get(name);
  }

  get leaseCount(): number {
    return this.#keys.leases.size;
  }

  /** Sorted by ID. */
  leases(): Iterable<Lease> {
    return this.#keys.leases.all();
  }

  /** Returns the cached outcome of a request, if any. */
  outcomeOf(request: Pick<RequestKey, 'client' | 'sequence'>): CommandOutcome | undefined {
    return this.#sessions.outcomeOf(request);
  }

  /** Returns a point-in-time view of the client sessions. */
  sessions(): Iterable<ClientSession> {
    return this.#sessions.view().clients();
  }

  /**
   * Applies the next log entry. Returns one outcome per command, or a single rejection if the entry cannot be decoded.
   * Arbitrary bytes are accepted and have the same effect on every node.
   */
  apply(entry: { readonly index: number; readonly data: Uint8Array }): AppliedEntry {
    this.#advanceIndex(entry.index);
    this.#appliedHash = extendHash(this.#appliedHash, entry.index, entry.data);
    const batch = decodeCommands(entry.data);
    this.#advanceClocks(batch);
    this.#changes = [];
    const history = this.#history;
    const outcomes = batch.commands.map((command) => this.#process(command));
    this.past.forgetBefore(this.#history.compactedRevision);
    return { outcomes, changes: this.#changes, restored: this.#history !== history };
  }

  /** Applies a log entry that carries the cluster identity. */
  applyCluster(entry: { readonly index: number; readonly data: Uint8Array }): void {
    this.advanceTo(entry.index);
    this.#appliedHash = extendHash(this.#appliedHash, entry.index, entry.data);
    if (!this.#supports('etcd')) this.#history.markUnshared();
    this.#cluster = identityAfter(this.#cluster, decodeClusterIdentity(entry.data));
  }

  /** Advances past a log entry that has no command: a no-op, a barrier or a configuration change. */
  advanceTo(index: number): void {
    this.#advanceIndex(index);
    this.#timeline = { ...this.#timeline, isContinuous: false };
  }

  #advanceIndex(index: number): void {
    invariant(
      index === this.#appliedIndex + 1,
      `entry ${index} was applied right after entry ${this.#appliedIndex}`,
    );
    this.#appliedIndex = index;
  }

  /** Returns a point-in-time view in O(1). */
  view(): StoreView {
    return this.#viewOf(this.#keys.items(), this.revision);
  }

  #viewOf(items: Items, revision: number): StoreView {
    const { timeMs, leaseClockMs } = this.#keys;
    const leases = this.#keys.leases.view();
    return {
      appliedIndex: this.#appliedIndex,
      revision,
      timeline: this.#timeline,
      retention: this.#retention.clone(),
      subjects: this.#subjects,
      appliedHash: BigInt(this.#appliedHash),
      cluster: this.#cluster,
      leaseExpiresAtMs: (id) => {
        const lease = leases.get(id);
        return lease && timeMs + lease.expiresAtMs - leaseClockMs;
      },
      ...readsOf(items),
    };
  }

  /** Returns a point-in-time view of everything a snapshot contains. */
  state(): StateView {
    return {
      ...this.#keys.view(),
      appliedIndex: this.#appliedIndex,
      appliedHash: this.#appliedHash,
      cluster: this.#cluster,
      timeline: this.#timeline,
      limits: this.#limits,
      history: this.#supports('etcd') ? this.#history.state() : noHistory(this.revision),
      retention: this.#retention.clone(),
      subjects: this.#subjects,
      sessions: this.#sessions.view(),
      staged: this.#staged.clone(),
    };
  }

  query(query: Query): CommandOutcome {
    return transact(this.#keys, this.#sharedPast, query);
  }

  /**
   * Reconstructs the keys at a past revision by undoing later events. Returns undefined if `revision` is compacted or
   * in the future. State other than the keys and revision is not rolled back. The generator yields after each event,
   * and the store may change between steps. The result is cached for `query`. `track` receives the B-tree being built,
   * for memory accounting.
   */
  *stepsToViewAt(
    revision: number,
    track?: (tree: Tree) => void,
  ): Generator<void, StoreView | undefined> {
    if (revision < this.#history.compactedRevision || revision > this.revision) return undefined;
    if (revision === this.revision) return this.view();
    const items = yield* this.past.at(revision, this.#keys.items(), this.#history, track);
    return this.#viewOf(items, revision);
  }

  /** Whether the cluster version is at least `version`. */
  #supports(version: keyof typeof clusterVersions): boolean {
    return this.clusterVersion >= clusterVersions[version];
  }

  #advanceClocks(batch: BatchTimes): void {
    const { timeMs, elapsedMs = 0 } = batch;
    this.#timeline = this.#supports('wallClock')
      ? advanceTimeline(this.#timeline, this.#keys, batch)
      : steadyTimeline(Math.max(timeMs, this.timeMs));
    this.#keys.advance(timeMs, this.#supports('etcd') ? elapsedMs : undefined);
  }

  readonly #sharedPast: PastReader = {
    since: (revision) => this.#history.since(revision),
    at: (revision) =>
      revision > this.revision
        ? { type: 'noRevision', why: 'future' }
        : this.past.rangesAt(revision, this.#keys.items(), this.#history),
  };

  #process(command: LoggedCommand): CommandOutcome {
    if (command.type === 'rejected') return command;
    const unknown = findUnsupportedFeature(this.clusterVersion, command);
    if (unknown !== undefined) return { type: 'rejected', reason: unknown };
    return command.request === undefined
      ? enforceCeiling(this, () => this.#execute(command))
      : this.#executeOnce(command, command.request);
  }

  #executeOnce(
    command: Exclude<LoggedCommand, { type: 'rejected' }>,
    request: LoggedRequest,
  ): CommandOutcome {
    const context = { timeMs: this.#keys.timeMs, clusterVersion: this.clusterVersion };
    const cached = this.#sessions.findResponse(request, context);
    if (cached !== undefined) return cached;
    const outcome = enforceCeiling(this, () => this.#execute(command));
    this.#sessions.remember(request, outcome, context);
    return outcome;
  }

  #execute(command: Exclude<LoggedCommand, { type: 'rejected' }>): CommandOutcome {
    if (this.#supports('exactWrites') && expireUsedKeys(this.#keys, command)) {
      this.#keys.stamp = this.#stamper.encodeStamp(this.wallMs, {});
      this.#record(this.#keys.commit());
    }
    switch (command.type) {
      case 'stageRestore':
        return this.#stageRestore(command);
      case 'finishRestore':
        return this.#finishRestore(command);
      case 'setLimits':
        return this.#setLimits(command.limits);
      case 'setSubject':
        return this.#setSubject(command);
      case 'compact':
        return this.#compact(command.revision);
      case 'setRetention':
      case 'purge':
        return this.#changeRetention(command);
      default: {
        const author = this.#supports('wallClock') ? command : withoutChangeset(command);
        if (this.#supports('authors'))
          this.#keys.stamp = this.#stamper.encodeStamp(this.wallMs, author);
        this.#keys.recordsValueTypes = this.#supports('valueTypes');
        if (command.type === 'expire') this.#retention.ageOut(this.timeMs, command.keysMax);
        const outcome = applyCommand(this.#keys, this.#sharedPast, command);
        this.#record(this.#keys.commit());
        return outcome;
      }
    }
  }

  #changeRetention(command: LoggedOf<'setRetention' | 'purge'>): CommandOutcome {
    const { bytes, revision } = this;
    let compactedRevision = 0;
    if (command.type === 'purge') {
      this.purgedIndex = this.#appliedIndex;
      this.#retention.purge(command, this.#now);
      compactedRevision = this.#history.purge(command);
    } else {
      const reason = this.#retention.set(command, this.#now);
      if (reason !== undefined) return { type: 'rejected', reason };
    }
    return { type: 'forgotten', revision, freedBytes: bytes - this.bytes, compactedRevision };
  }

  get #now(): Since {
    return { sinceRevision: this.revision, sinceMs: this.wallMs };
  }

  #setLimits(limits: StateLimits): CommandOutcome {
    this.#limits = this.#supports('exactWrites') ? limits : withoutCeiling(limits);
    this.#history.resize(limits.historyBytes);
    this.#sessions.resize(limits.sessionsBytes);
    return { type: 'done', revision: this.revision };
  }

  #setSubject(change: LoggedOf<'setSubject'>): CommandOutcome {
    if (change.version !== this.#subjects.version)
      return { type: 'rejected', reason: 'the users and roles have changed meanwhile' };
    this.#subjects = withSubjectChange(this.#subjects, change);
    return { type: 'done', revision: this.revision };
  }

  /** Discards the history before `revision`. Succeeds even if that part of the history has already been evicted. */
  #compact(revision: number): CommandOutcome {
    const { compaction } = this.#history;
    if (revision > this.revision) return { type: 'noRevision', why: 'future' };
    if (compaction > 0 && revision <= compaction) return { type: 'noRevision', why: 'compacted' };
    this.#history.compact(revision);
    return { type: 'done', revision: this.revision };
  }

  /** A new restore replaces any unfinished one. */
  #stageRestore(command: LoggedOf<'stageRestore'>): CommandOutcome {
    const { restoreId } = command;
    if (restoreId !== this.#staged.restoreId) this.#staged = new StagedRestore(restoreId);
    this.#staged.add(command);
    return { type: 'staged', keys: this.#staged.items.size };
  }

  #finishRestore(command: LoggedOf<'finishRestore'>): CommandOutcome {
    const problem = this.#staged.validateFinish(command);
    if (problem !== undefined) return { type: 'rejected', reason: problem };
    const before = this.#keys;
    const revision = Math.max(before.revision, command.revision) + 1;
    this.#keys = new Keyspace({
      ...before.view(),
      items: this.#staged.items.restoredAt(revision),
      leases: this.#staged.leaseTerms((leftMs) => before.leaseExpiryAfter(leftMs)),
      lastLeaseId: Math.max(before.leases.lastId, command.lastLeaseId ?? 0),
      revision,
    });
    if (this.#supports('authors')) {
      this.#retention = this.#staged.retention.restoredAt(this.#now, this.#retention.rules);
    }
    if (this.#supports('wallClock')) this.#timeline = restoredTimeline(revision, this.wallMs);
    if (this.#supports('exactWrites')) this.#sessions.restores += 1;
    this.#subjects = withRestoredAccess(this.#subjects, command);
    this.#staged = new StagedRestore();
    this.#history = new RecentChanges(noHistory(revision), this.#limits.historyBytes);
    this.#changes = [];
    return { type: 'restored', revision, keys: this.keys };
  }

  #record(change: RevisionChange | undefined): void {
    if (change === undefined) return;
    this.#history.add(change);
    this.#retention.add(change, this.timeMs, this.#supports('wallClock'));
    this.#changes.push(change);
  }
}
