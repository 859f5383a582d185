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
import { unknownIn } from './commands/command-versions.ts';
import { type StoreFootprint, together } from './footprint.ts';
import { type History, noHistory, RecentChanges, type RevisionChange } from './history/history.ts';
import { PastViews } from './history/past-views.ts';
import type { KeyRange } from './key-range.ts';
import { Keyspace } from './keyspace.ts';
import type { Lease } from './leases.ts';
import { withinCeiling } from './retention/ceiling.ts';
import type { Since } from './retention/kept-record.ts';
import type { Retention } from './retention/retention.ts';
import { extendHash } from './running-hash.ts';
import { StagedRestore } from './staged-restore.ts';
import { type Signature, Stamper } from './stamp.ts';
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
import { type SubjectChange, type Subjects, subjectsAfter, subjectsAt } from './subjects.ts';
import {
  advanceTimeline,
  type BatchTimes,
  restoredTimeline,
  steadyTimeline,
  type Timeline,
} from './time/timeline.ts';
import { type Past, transact } from './transaction.ts';
import type { Item, Items } from './tree/items.ts';
import type { Tree } from './tree/unshared-bytes.ts';

/**
 * The replicated state machine: the same log makes the same store on every node. Each command that changes something
 * takes one revision. The clock is the highest time of a batch so far. Expired keys exist until the command `expire`
 * deletes them, or a command that uses them does so first, at a revision of its own.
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
  /** The changes of the entry that is being applied. */
  #changes: RevisionChange[] = [];
  #restored = false;

  /** The store changes this state, so nothing else may use it. */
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

  /** The size of all keys, values, leases and kept versions, without what it costs to hold the keys. */
  get bytes(): number {
    return this.#keys.bytes + this.#keys.leases.bytes + this.#retention.kept.bytes;
  }

  /** The memory that they take. */
  get footprint(): StoreFootprint {
    return together(this.#keys.footprint, this.#retention.kept.footprint);
  }

  /** The size of the keys and values of an unfinished restore. */
  get stagedBytes(): number {
    return this.#staged.bytes;
  }

  get stagedFootprint(): StoreFootprint {
    return this.#staged.footprint;
  }

  /** The live trees, to compare views with. */
  get trees(): Tree[] {
    return [this.#keys, this.#retention.kept, ...treesOf(this.#staged)];
  }

  /** The clock of the state machine, Unix milliseconds. */
  get timeMs(): number {
    return this.#keys.timeMs;
  }

  /** The timestamp of the last batch, Unix milliseconds. Unlike `timeMs`, it can go back. */
  get wallMs(): number {
    return this.#timeline.wallMs;
  }

  /** The clock that leases run by, at the last batch. */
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

  /** The cluster of this store; undefined until an entry names it. */
  get cluster(): ClusterIdentity | undefined {
    return this.#cluster;
  }

  get sessionsBytes(): number {
    return this.#sessions.bytes;
  }

  get limits(): StateLimits {
    return this.#limits;
  }

  /** Ask for it anew each time: a restore replaces it. */
  get history(): History {
    return this.#history;
  }

  /** Like the history, a restore replaces it. */
  get retention(): Retention {
    return this.#retention;
  }

  get subjects(): Subjects {
    return this.#subjects;
  }

  /** Until the cluster has an identity it follows the first version. */
  get clusterVersion(): number {
    return this.#cluster?.version ?? clusterVersions.first;
  }

  /** What the history takes in a snapshot, about. */
  get historyBytes(): number {
    return this.#history.storedBytes;
  }

  /** What the history counts against its limit. It uses at most that much memory. */
  get historyMemoryBytes(): number {
    return this.#history.bytes;
  }

  /** The time of the first batch at which something has expired, Unix milliseconds; undefined when nothing will. */
  get nextExpiryMs(): number | undefined {
    const { firstExpiryMs, leases } = this.#keys;
    const never = Number.POSITIVE_INFINITY;
    const nextMs = Math.min(
      firstExpiryMs,
      this.#retention.kept.firstDropMs,
      this.#has('etcd') ? never : leases.firstExpiryMs,
    );
    return nextMs === never ? undefined : nextMs;
  }

  /** The time that must elapse until the first lease expires; undefined when none runs by elapsed time. */
  get firstLeaseLeftMs(): number | undefined {
    const leftMs = this.#keys.leases.firstExpiryMs - this.#keys.leaseClockMs;
    return this.#has('etcd') && Number.isFinite(leftMs) ? leftMs : undefined;
  }

  get(key: ByteString): Item | undefined {
    return this.#keys.get(key);
  }

  /** Whether a key from `start` to before `end` still exists although its time to live is over at `timeMs`. */
  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean {
    return this.#keys.hasOverdue(start, end, timeMs);
  }

  /** Stops counting at `countMax`. */
  countOverdue(range: KeyRange, timeMs: number, countMax: number): number {
    return this.#keys.countOverdue(range, timeMs, countMax);
  }

  /** The name is an id or an alias. */
  lease(name: number | string): Lease | undefined {
    return this.#keys.leases.get(name);
  }

  get leaseCount(): number {
    return this.#keys.leases.size;
  }

  /** They come in the order of their ids. */
  leases(): Iterable<Lease> {
    return this.#keys.leases.all();
  }

  /** The answer to a request; undefined when it is not remembered. */
  outcomeOf(request: Pick<RequestKey, 'client' | 'sequence'>): CommandOutcome | undefined {
    return this.#sessions.outcomeOf(request);
  }

  /** Unaffected by later writes. */
  sessions(): Iterable<ClientSession> {
    return this.#sessions.view().clients();
  }

  /**
   * Applies the next entry of the log. It has one outcome for each command, or a single rejection when its bytes
   * cannot be decoded. Any bytes are allowed, and have the same effect on every node.
   */
  apply(entry: { readonly index: number; readonly data: Uint8Array }): AppliedEntry {
    this.#advanceIndex(entry.index);
    this.#appliedHash = extendHash(this.#appliedHash, entry.index, entry.data);
    const batch = decodeCommands(entry.data);
    this.#advanceClocks(batch);
    this.#changes = [];
    this.#restored = false;
    const outcomes = batch.commands.map((command) => this.#answer(command));
    this.past.forgetBefore(this.#history.compactedRevision);
    return { outcomes, changes: this.#changes, restored: this.#restored };
  }

  /** Applies the next entry of the log, which has a cluster identity. */
  applyCluster(entry: { readonly index: number; readonly data: Uint8Array }): void {
    this.advanceTo(entry.index);
    this.#appliedHash = extendHash(this.#appliedHash, entry.index, entry.data);
    if (!this.#has('etcd')) this.#history.shareFromHere();
    this.#cluster = identityAfter(this.#cluster, decodeClusterIdentity(entry.data));
  }

  /** Passes the next entry of the log, which has no command: a no-op, a barrier or a configuration. */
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

  /** The store as it is, unaffected by later writes. O(1). */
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
      leaseEndMs: (id) => {
        const lease = leases.get(id);
        return lease && timeMs + lease.expiresAtMs - leaseClockMs;
      },
      ...readsOf(items),
    };
  }

  /** All that a snapshot holds, unaffected by later writes. */
  state(): StateView {
    return {
      ...this.#keys.view(),
      appliedIndex: this.#appliedIndex,
      appliedHash: this.#appliedHash,
      cluster: this.#cluster,
      timeline: this.#timeline,
      limits: this.#limits,
      history: this.#has('etcd') ? this.#history.state() : noHistory(this.revision),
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
   * Returns the store as it was at a revision; undefined when that is below `history.compactedRevision` or in the
   * future. Only its keys and its revision are those of that time. It takes a short step for
   * each event since the revision, between which the store may change. Afterwards `query` has the revision at once.
   * `track` is given the tree that the steps build.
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

  /** Whether the cluster follows the rules of this version. */
  #has(version: keyof typeof clusterVersions): boolean {
    return this.clusterVersion >= clusterVersions[version];
  }

  /** Older versions skip the changeset, so it counts only once all members know it. */
  #signatureOf(command: Signature): Signature {
    const isSkipped = command.changeset && !this.#has('wallClock');
    return isSkipped ? { user: command.user, note: command.note } : command;
  }

  #advanceClocks(batch: BatchTimes): void {
    const { timeMs, elapsedMs = 0 } = batch;
    this.#timeline = this.#has('wallClock')
      ? advanceTimeline(this.#timeline, this.#keys, batch)
      : steadyTimeline(Math.max(timeMs, this.timeMs));
    this.#keys.advance(timeMs, this.#has('etcd') ? elapsedMs : undefined);
  }

  readonly #sharedPast: Past = {
    since: (revision) => this.#history.since(revision),
    at: (revision) =>
      revision > this.revision
        ? { type: 'noRevision', why: 'future' }
        : this.past.rangesAt(revision, this.#keys.items(), this.#history),
  };

  #answer(command: LoggedCommand): CommandOutcome {
    if (command.type === 'rejected') return command;
    const unknown = unknownIn(this.clusterVersion, command);
    if (unknown !== undefined) return { type: 'rejected', reason: unknown };
    return command.request === undefined
      ? withinCeiling(this, () => this.#execute(command))
      : this.#answerOnce(command, command.request);
  }

  #answerOnce(
    command: Exclude<LoggedCommand, { type: 'rejected' }>,
    request: LoggedRequest,
  ): CommandOutcome {
    const moment = { timeMs: this.#keys.timeMs, clusterVersion: this.clusterVersion };
    const answer = this.#sessions.answerTo(request, moment);
    if (answer !== undefined) return answer;
    const outcome = withinCeiling(this, () => this.#execute(command));
    this.#sessions.remember(request, outcome, moment);
    return outcome;
  }

  #execute(command: Exclude<LoggedCommand, { type: 'rejected' }>): CommandOutcome {
    if (this.#has('exactWrites') && expireUsedKeys(this.#keys, command)) {
      this.#keys.stamp = this.#stamper.stampOf(this.wallMs, {});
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
        if (this.#has('authors'))
          this.#keys.stamp = this.#stamper.stampOf(this.wallMs, this.#signatureOf(command));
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
    this.#limits = this.#has('exactWrites') ? limits : withoutCeiling(limits);
    this.#history.resize(limits.historyBytes);
    this.#sessions.resize(limits.sessionsBytes);
    return { type: 'done', revision: this.revision };
  }

  #setSubject(change: SubjectChange): CommandOutcome {
    if (change.version !== this.#subjects.version)
      return { type: 'rejected', reason: 'the users and roles have changed meanwhile' };
    this.#subjects = subjectsAfter(this.#subjects, change);
    return { type: 'done', revision: this.revision };
  }

  /** It is no failure that the limits of the history have dropped the revision already. */
  #compact(revision: number): CommandOutcome {
    const { compaction } = this.#history;
    if (revision > this.revision) return { type: 'noRevision', why: 'future' };
    if (compaction > 0 && revision <= compaction) return { type: 'noRevision', why: 'compacted' };
    this.#history.compact(revision);
    return { type: 'done', revision: this.revision };
  }

  /** Another restore takes the place of an unfinished one. */
  #stageRestore(command: LoggedOf<'stageRestore'>): CommandOutcome {
    const { restoreId } = command;
    if (restoreId !== this.#staged.restoreId) this.#staged = new StagedRestore(restoreId);
    this.#staged.add(command);
    return { type: 'staged', keys: this.#staged.items.size };
  }

  #finishRestore(command: LoggedOf<'finishRestore'>): CommandOutcome {
    const flaw = this.#staged.flawOf(command);
    if (flaw !== undefined) return { type: 'rejected', reason: flaw };
    const before = this.#keys;
    const revision = Math.max(before.revision, command.revision) + 1;
    this.#keys = new Keyspace({
      ...before.view(),
      items: this.#staged.items.restoredAt(revision),
      leases: this.#staged.leaseTerms((leftMs) => before.leaseExpiryAfter(leftMs)),
      lastLeaseId: Math.max(before.leases.lastId, command.lastLeaseId ?? 0),
      revision,
    });
    if (this.#has('authors')) {
      this.#retention = this.#staged.retention.restoredAt(this.#now, this.#retention.rules);
    }
    if (this.#has('wallClock')) this.#timeline = restoredTimeline(revision, this.wallMs);
    if (this.#has('exactWrites')) this.#sessions.restores += 1;
    if (command.subjects) this.#subjects = subjectsAt(this.#subjects.version + 1, command.subjects);
    this.#staged = new StagedRestore();
    this.#history = new RecentChanges(noHistory(revision), this.#limits.historyBytes);
    this.#changes = [];
    this.#restored = true;
    return { type: 'restored', revision, keys: this.keys };
  }

  #record(change: RevisionChange | undefined): void {
    if (change === undefined) return;
    this.#history.add(change);
    this.#retention.add(change, this.timeMs, this.#has('wallClock'));
    this.#changes.push(change);
  }
}
