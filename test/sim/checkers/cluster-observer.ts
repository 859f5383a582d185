import type { Store } from '../../../src/node/kv/store.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../../../src/node/raft/entry.ts';
import type { RaftMessage } from '../../../src/node/raft/messages.ts';
import type { Output, RaftEvent } from '../../../src/node/raft/output.ts';
import type { Write } from '../../../src/node/raft/persistence.ts';
import type { ReplicaObserver } from '../../../src/node/replica/ports.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import type { CrashPoint } from '../faults/fault.ts';
import { segmentNumbersOf } from '../machine/data-directory.ts';
import { type MarkName, marksOfPoints } from '../marks.ts';
import type { Observer, RecoveredState, RunningProcess, SimMachine, World } from '../world.ts';
import { Commits } from './commits.ts';
import { CommittedLog } from './committed-log.ts';
import { Directories } from './directories.ts';
import { Elections } from './elections.ts';
import { Lags } from './lags.ts';
import { LogMatching } from './log-matching.ts';
import { type ConfigurationEntry, LogView } from './log-view.ts';
import { checkHandover } from './membership.ts';
import { arrivals, departures, numberOf, signsOfLeader } from './message-names.ts';
import { ProcessView } from './process-view.ts';
import { checkRestart } from './restarts.ts';
import { check } from './violation.ts';

const limits = {
  /** The number of applied entries between comparisons of a store with the log. */
  entriesBetweenComparisons: 64,
} as const;

/** Observes the whole cluster and feeds the checkers: invariants I1 to I12, I18, I20 to I22 and I32. */
export class ClusterObserver implements Observer {
  readonly committedLog = new CommittedLog((name) => this.#hit(name));
  readonly elections = new Elections();
  readonly commits: Commits;
  readonly lags: Lags;
  /** The highest index whose effect a client has seen. */
  acknowledgedIndex = 0;
  /** Called while a process becomes the leader. */
  readonly electionListeners: ((process: RunningProcess) => void)[] = [];
  /** Each node's durable state. Lost disks are kept, since their acknowledged entries counted toward commits. */
  readonly #disks = new Map<string, LogView>();
  /** Each dead node's disk including its in-flight write. The next start reveals whether that write survived. */
  readonly #issued = new Map<string, LogView>();
  /** The snapshot from which each node last started. */
  readonly #snapshots = new Map<string, number>();
  readonly #directories = new Directories();
  readonly #matching = new LogMatching();
  readonly #processes = new Map<RunningProcess, ProcessView>();
  /** The highest cluster version that each server has ever supported without holding the version. */
  readonly #programs = new Map<string, number>();
  readonly #world: () => World;

  /** `world` is a getter because this object is constructed before the world. */
  constructor(world: () => World) {
    this.#world = world;
    this.commits = new Commits(this.#disks);
    this.lags = new Lags(this, world);
  }

  diskOf(machine: SimMachine): LogView {
    const known = this.#disks.get(machine.id);
    if (known !== undefined) return known;
    const empty = new LogView();
    this.#disks.set(machine.id, empty);
    return empty;
  }

  /** The latest configuration on the machine's disk, with and without a write interrupted by a crash. */
  configurationsOf(machine: SimMachine): readonly ConfigurationEntry[] {
    const logs = [this.diskOf(machine), this.#issued.get(machine.id)];
    return logs.flatMap((log) => log?.latestConfiguration ?? []);
  }

  candidates(): readonly string[] {
    return [...this.#processes.values()].filter((view) => view.isCandidate).map(({ node }) => node);
  }

  viewOf(process: RunningProcess): ProcessView {
    const known = this.#processes.get(process);
    if (known !== undefined) return known;
    const view = new ProcessView(process.machine.id, this.diskOf(process.machine).copy());
    view.snapshotIndex = this.#snapshots.get(process.machine.id) ?? 0;
    view.acknowledgedAtStart = this.acknowledgedIndex;
    view.committedAtStart = this.commits.index;
    this.#processes.set(process, view);
    return view;
  }

  started(machine: SimMachine, { durable, store }: RecoveredState): void {
    const known = this.#programs.get(machine.id) ?? 0;
    this.#programs.set(
      machine.id,
      Math.max(known, machine.holdsVersion ? 0 : machine.clusterVersion),
    );
    const synced = this.diskOf(machine);
    const issued = this.#issued.get(machine.id) ?? synced;
    this.#issued.delete(machine.id);
    if (checkRestart(machine.id, durable, { synced, issued }) === 'issued') {
      this.#hit('crashWithWriteDurableUnanswered');
    } else if (issued.lastIndex > synced.lastIndex) this.#hit('crashWithWriteLost');
    const { snapshot } = durable;
    const { term, votedFor } = durable.hardState;
    if (votedFor !== '') this.elections.voted(machine.id, term, votedFor);
    const found = LogView.of(durable);
    this.#disks.set(machine.id, found);
    if (snapshot !== undefined) {
      this.committedLog.compareSnapshot(machine.id, snapshot, store.view());
      if (durable.entries.length > 0) this.#hit('restartWithSnapshotAndLog');
    }
    this.#snapshots.set(machine.id, snapshot?.index ?? 0);
    const segments = segmentNumbersOf(machine.root);
    if (segments.length > 1) this.#hit('restartWithSeveralSegments');
    if (segments.length > 0 && !segments.includes(1)) this.#hit('restartAfterSegmentsWereRemoved');
    if (machine.isCorrupted) this.#hit('corruptedDiskStartedAnyway');
    this.#record('start', machine.id, [term, found.lastIndex]);
  }

  get recordsDirectories(): boolean {
    const { committedLog } = this;
    return committedLog.versionAt(committedLog.lastIndex) >= clusterVersions.directories;
  }

  wiped(machine: SimMachine): () => void {
    const restore = this.imaged(machine);
    this.commits.wiped(machine.id, this.diskOf(machine));
    this.elections.wiped(machine.id);
    this.#disks.set(machine.id, new LogView());
    this.#issued.delete(machine.id);
    this.#record('wiped', machine.id, [0, 0]);
    this.#hit('diskWiped');
    return restore;
  }

  imaged(machine: SimMachine): () => void {
    const synced = this.diskOf(machine).copy();
    const issued = this.#issued.get(machine.id)?.copy() ?? synced;
    return () => {
      this.#disks.set(machine.id, synced.copy());
      this.#issued.set(machine.id, issued.copy());
    };
  }

  replaced({ id }: SimMachine, directoryId: string | undefined): void {
    this.#directories.stopped(id, directoryId);
    this.#record('replaced', id, [0, 0]);
    this.#hit('replacedDirectoryStopped');
  }

  failedToStart(machine: SimMachine, { message }: Error): void {
    check(machine.isCorrupted, 'I20', () => `${machine.id} rejected an intact disk: ${message}`);
    this.#record('failedToStart', machine.id, [0, 0]);
    this.#hit('corruptedDiskRejected');
  }

  died(process: RunningProcess): void {
    const view = this.viewOf(process);
    if (view.leaderTerm > 0) this.#hit('crashOfLeader');
    this.#processes.delete(process);
    this.#issued.set(view.node, view.issued);
    this.#record('died', process.machine.id, [view.leaderTerm, view.appliedIndex]);
  }

  crashedAt(machine: SimMachine, point: CrashPoint): void {
    this.#hit(marksOfPoints[point]);
    this.#record(`crash ${point}`, machine.id, [0, 0]);
  }

  received(process: RunningProcess, message: RaftMessage): void {
    this.viewOf(process).promises.received(message);
    const { type, term, from } = message;
    this.#record(arrivals[type], process.machine.id, [term, numberOf(from)]);
  }

  sent(process: RunningProcess, message: RaftMessage): void {
    const { id } = process.machine;
    const view = this.viewOf(process);
    const disk = this.diskOf(process.machine);
    view.promises.checkSent(message, disk);
    switch (message.type) {
      case 'appendEntries':
      case 'installSnapshot':
        this.elections.led(id, message.term);
        break;
      case 'requestVote':
        if (this.elections.isContested(id, message.term)) this.#hit('splitVote');
        break;
      case 'requestVoteResponse':
        if (message.granted) this.elections.voted(id, message.term, message.to);
        break;
      default:
    }
    this.#record(departures[message.type], id, [message.term, numberOf(message.to)]);
  }

  /** I23: every server supported the new version at some point. It may have been downgraded after reporting it. */
  #raised({ index }: Entry): void {
    this.#hit('versionRaised');
    const { lastIndex, latestConfiguration } = this.committedLog;
    // The second entry is from the bootstrap, and a new cluster starts at the newest version even under a hold.
    if (lastIndex !== index || index === 2) return;
    const version = this.committedLog.versionAt(index);
    const left = latestConfiguration?.servers.find(
      ({ id }) => (this.#programs.get(id) ?? version) < version,
    );
    check(
      left === undefined,
      'I23',
      () =>
        `the cluster version is ${version}, which ${left?.id} never supported or always held back`,
    );
  }

  outputTaken(process: RunningProcess, output: Output): void {
    const view = this.viewOf(process);
    const { committed, reads, restore, events } = output;
    // Record commits before events: a leader that removes itself commits and steps down in the same iteration. Do so on
    // every iteration, because peers may learn of a commit and apply it under a different configuration.
    this.#leads(process, view);
    for (const event of events) this.#event(process, view, event);
    if (restore !== undefined) view.restores(restore.index);
    for (const entry of committed) {
      view.applies(entry);
      this.commits.learned(view.node, entry.index);
      this.committedLog.applied(view.node, entry);
      if (entry.type === entryTypes.cluster) this.#raised(entry);
      check(
        this.committedLog.versionAt(entry.index) <= process.clusterVersion,
        'I23',
        () => `${view.node} applied entry ${entry.index} without supporting its cluster version`,
      );
      this.#repeats(view, entry.index);
      if (entry.term < view.leaderTerm) this.#hit('commitOfEarlierTerm');
      const term = this.commits.termAt(entry.index);
      check(
        term === undefined || term === entry.term,
        'I5',
        () => `entry ${entry.index} was committed in term ${term} but has term ${entry.term}`,
      );
    }
    for (const outcome of reads) {
      const floor = view.readCompleted(outcome.id);
      if (outcome.type === 'failed') continue;
      if (outcome.index > view.appliedIndex) this.#hit('readWaitedForApply');
      check(
        outcome.index >= floor,
        'I21',
        () =>
          `${view.node} got read index ${outcome.index}, but index ${floor} was acknowledged before the read began`,
      );
    }
  }

  stepped(process: RunningProcess, message: RaftMessage): void {
    this.lags.stepped(process, message);
    if (!signsOfLeader.has(message.type)) return;
    this.viewOf(process).hearsLeader(message, process.machine.clock.now());
  }

  readRequested(process: RunningProcess, id: number): void {
    this.viewOf(process).readRequested(id, this.acknowledgedIndex);
  }

  writeStarted(process: RunningProcess, write: Write): void {
    const view = this.viewOf(process);
    const { issued, leaderTerm, node } = view;
    const { truncateFrom, hardState, resetTo, compactTo, entries } = write;
    if (truncateFrom !== undefined) {
      this.#hit('conflictingSuffixReplaced');
      check(
        leaderTerm === 0 || issued.termAt(truncateFrom) !== leaderTerm,
        'I2',
        () => `${node} truncated its own entry ${truncateFrom} as leader in term ${leaderTerm}`,
      );
    }
    if (resetTo !== undefined && issued.lastIndex > 0) this.#hit('snapshotInstalledOverLog');
    if (hardState !== undefined) {
      if (hardState.term > issued.hardState.term + 1) this.#hit('termJumpedByTwo');
      view.adopts(hardState);
    }
    issued.apply({ hardState, resetTo, truncateFrom, entries: [] });
    // A founder that loses this write in a crash may repeat it with other addresses. Nobody has seen it by then.
    if (issued.lastIndex === 0 && hardState !== undefined && !hardState.blank)
      issued.apply({ entries });
    else for (const entry of entries) this.#entryWritten(view, entry);
    issued.apply({ entries: [], compactTo });
    this.#record('write', node, [entries.length, hardState?.term ?? 0]);
  }

  writeDurable(machine: SimMachine, write: Omit<Write, 'sequence'>): void {
    const disk = this.diskOf(machine);
    disk.apply(write);
    const { term, votedFor } = disk.hardState;
    if (write.hardState !== undefined && votedFor !== '') {
      this.elections.voted(machine.id, term, votedFor);
    }
    if (write.compactTo !== undefined) this.#hit('compactedLog');
    this.#record('durable', machine.id, [disk.lastIndex, term]);
  }

  snapshotWritten(process: RunningProcess, meta: SnapshotMeta, store: Store): void {
    this.#hit('snapshotTaken');
    this.committedLog.compareSnapshot(process.machine.id, meta, store.view());
    this.#record('snapshot', process.machine.id, [meta.index, meta.term]);
  }

  snapshotLoaded(process: RunningProcess, meta: SnapshotMeta, store: Store): void {
    this.#hit('snapshotInstalled');
    this.committedLog.compareSnapshot(process.machine.id, meta, store.view());
    this.#record('installed', process.machine.id, [meta.index, meta.term]);
  }

  processRan(process: RunningProcess): void {
    if (!(process.isAlive && process.replica.hasStore)) return;
    const view = this.viewOf(process);
    const { store } = process.replica;
    if (store.appliedIndex - view.comparedIndex < limits.entriesBetweenComparisons) return;
    view.comparedIndex = store.appliedIndex;
    this.committedLog.compare(view.node, store.view());
  }

  observerOf(process: RunningProcess): ReplicaObserver {
    return {
      raftEvent: () => {},
      writeDurable: () => {},
      snapshotSaved: () => {},
      snapshotRestored: (meta) => {
        const view = this.viewOf(process);
        view.comparedIndex = Math.min(view.comparedIndex, meta.index);
      },
      changed: (changes) => process.changes.changed(changes),
      storeReplaced: () => process.changes.storeReplaced(),
    };
  }

  leads(process: RunningProcess): boolean {
    return (this.#processes.get(process)?.leaderTerm ?? 0) > 0;
  }

  leaderOf(): RunningProcess | undefined {
    let best: RunningProcess | undefined;
    let term = 0;
    for (const [process, { leaderTerm }] of this.#processes) {
      if (leaderTerm > term) {
        best = process;
        term = leaderTerm;
      }
    }
    return best;
  }

  #leads(process: RunningProcess, view: ProcessView): void {
    if (view.leaderTerm === 0) return;
    const { commitIndex, configuration } = process.raft;
    view.commits(commitIndex);
    if (commitIndex > this.commits.index) this.#directories.committed(process.raft);
    const { node, leaderTerm: term } = view;
    this.commits.committed({ node, term, commitIndex, configuration });
  }

  #blanknessEnded({ raft }: RunningProcess, view: ProcessView, cause: string): void {
    const { node } = view;
    if (cause === 'its data directory is recorded') {
      view.trustsRecord(raft.configurationAt(raft.commitIndex).configurationIndex);
      return;
    }
    this.#hit(cause.startsWith('it is no voter') ? 'blankNodeWasOutsider' : 'blankVoterSawNews');
    const index = /^entry (\d+) was committed/.exec(cause)?.[1];
    if (index !== undefined) this.commits.committedWithout(node, Number(index));
  }

  #event(process: RunningProcess, view: ProcessView, event: RaftEvent): void {
    if (event.type === 'blanknessEnded') this.#blanknessEnded(process, view, event.cause);
    if (event.type === 'handingOver') checkHandover(this.#world(), process, event.peer);
    if (event.type === 'roleChanged') this.#roleChanged(process, view, event);
  }

  #roleChanged(
    process: RunningProcess,
    view: ProcessView,
    event: RaftEvent & { type: 'roleChanged' },
  ): void {
    const { role, term } = event;
    const { node } = view;
    this.#record(`becomes ${role}`, node, [term, 0]);
    if (view.leaderTerm > 0 && role !== 'leader') this.#steppedDown(process);
    if (view.isCandidate && role === 'follower') this.#hit('candidateLost');
    if (event.cause.startsWith('its entries')) this.#hit('leaderSteppedDownForLinks');
    if (role === 'candidate' && this.#isRemoved(node)) this.#hit('removedNodeCampaigned');
    const led = view.leaderTerm > 0;
    view.changesRole(role, term);
    if (led || role === 'leader') view.leaderContactMs = process.machine.clock.now();
    if (role !== 'leader') return;
    this.#hit('electionWon');
    if ([...this.#processes.values()].filter(({ leaderTerm }) => leaderTerm > 0).length > 1) {
      this.#hit('twoConcurrentLeaders');
    }
    const { configuration } = process.raft;
    const { hardState } = this.diskOf(process.machine);
    const hasVoted = hardState.term === term && hardState.votedFor === node;
    check(hasVoted, 'I8', () => `${node} became leader in term ${term} before persisting its vote`);
    this.elections.won(node, term, configuration);
    for (const listener of this.electionListeners) listener(process);
  }

  /** Inspects the disk directly, since after a leadership transfer the event's cause is the new term. */
  #steppedDown({ replica }: RunningProcess): void {
    this.#hit('leaderSteppedDown');
    const { electionTimeoutMs } = this.#world().profile.settings;
    if (replica.status().disk.writingMs >= electionTimeoutMs) this.#hit('leaderSteppedDownForDisk');
  }

  #repeats(view: ProcessView, index: number): void {
    const repetition = this.committedLog.requests.duplicateAt(index);
    if (repetition === undefined) return;
    this.#hit('retryDeduplicated');
    if (repetition.isOfNewerTerm) this.#hit('retryAfterLeaderChange');
    if (repetition.firstIndex <= view.snapshotIndex) this.#hit('retryAfterSnapshot');
  }

  #isRemoved(node: string): boolean {
    return this.committedLog.latestConfiguration?.servers.every(({ id }) => id !== node) === true;
  }

  #entryWritten(view: ProcessView, entry: Entry): void {
    const { issued, leaderTerm, node } = view;
    if (entry.term === leaderTerm && !view.hasWrittenOwn) {
      view.hasWrittenOwn = true;
      this.commits.leads(node, leaderTerm, issued);
    }
    if (entry.type === entryTypes.configuration && entry.term === leaderTerm) {
      this.#configures(view, issued.latestConfiguration?.index ?? 0);
    }
    if (entry.data.length > this.#world().profile.settings.appendBytesMax) {
      this.#hit('writeLargerThanRequest');
    }
    this.#matching.wrote(node, entry, issued.termAt(entry.index - 1));
    issued.apply({ entries: [entry] });
  }

  /** I11: at most one configuration change is uncommitted at a time. */
  #configures(view: ProcessView, previousIndex: number): void {
    check(
      previousIndex <= this.commits.index,
      'I11',
      () => `${view.node} changed the configuration before change ${previousIndex} was committed`,
    );
  }

  #hit(name: MarkName): void {
    this.#world().marks.hit(name);
  }

  #record(kind: string, node: string, numbers: readonly [number, number]): void {
    const { trace, scheduler } = this.#world();
    trace.record(scheduler.now, kind, node, numbers);
  }
}
