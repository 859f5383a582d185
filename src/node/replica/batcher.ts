import type { Command } from '../kv/commands/command.ts';
import { type CommandFormat, encodeCommands } from '../kv/commands/command-codec.ts';
import type { Store } from '../kv/store.ts';
import type { StoreSummary } from '../kv/store-summary.ts';
import { isChecked, type RoundCheck, type WriteCheck } from '../kv/write-check.ts';
import type { Entry } from '../raft/entry.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import type { Raft } from '../raft/raft.ts';
import type { PinnedViews } from '../runtime/memory/pinned-views.ts';
import { BatchHold } from './batch-hold.ts';
import { CommandFormats } from './command-formats.ts';
import { type ElapsedTime, waitsForExpiry } from './expiry.ts';
import { LargeWrites } from './large-writes.ts';
import type { ReplicaPorts } from './ports.ts';
import type { Proposals } from './proposals.ts';

/** The state of the replica that a batch depends on. */
interface ReplicaState {
  readonly store: Store;
  readonly summary: StoreSummary;
  readonly views: PinnedViews;
  readonly isCaughtUpLeader: boolean;
  readonly elapsedMs: number;
  readonly writeCheck: WriteCheck | undefined;
}

interface BatcherOptions {
  readonly id: ServerId;
  readonly raft: Raft;
  readonly ports: ReplicaPorts;
  readonly replica: ReplicaState;
  readonly proposals: Proposals;
  readonly elapsed: ElapsedTime;
  /** Schedules an iteration of the replica loop. */
  readonly wake: () => void;
}

type Batches = ReturnType<Proposals['takeBatches']>;
type CommandTest = ((command: Command) => boolean) | undefined;
type Take = (mustWait?: CommandTest, check?: RoundCheck) => Batches;

/** Turns queued commands into log entries, and decides which commands wait for a later one. */
export class Batcher {
  readonly #options: BatcherOptions;
  readonly #formats: CommandFormats;
  readonly #largeWrites: LargeWrites;
  readonly #hold = new BatchHold();
  #hasHoldTimer = false;
  /** The index of the last entry that was proposed here. */
  #lastIndex = 0;
  /** Whether writes wait for an entry to be applied before they can be checked. */
  #awaitsEntry = false;

  constructor(options: BatcherOptions) {
    const { id, raft, ports } = options;
    this.#options = options;
    this.#formats = new CommandFormats(
      raft,
      (server) => server === id || ports.readsBatches(server),
    );
    this.#largeWrites = new LargeWrites(ports.pacer);
  }

  /** Whether the queued commands should wait for more. If so, the replica is woken when the wait is over. */
  isHolding(now: number): boolean {
    const { ports, proposals, wake } = this.#options;
    const holdMs = this.#hold.remainingMs(now);
    if (holdMs === 0 || !proposals.mayHold) return false;
    if (this.#hasHoldTimer) return true;
    this.#hasHoldTimer = true;
    ports.later(holdMs, () => {
      this.#hasHoldTimer = false;
      if (proposals.hasWaiting) wake();
    });
    return true;
  }

  /** Proposes the entries for the next disk write. `timeMs` is their timestamp, `aheadMs` ahead of the wall clock. */
  propose(timeMs: number, aheadMs: number, now: number): void {
    const { raft, replica, proposals, elapsed } = this.#options;
    const format = this.#formats.choose();
    const batches = this.#nextBatches(format, timeMs, now);
    for (const [position, waiting] of batches.entries()) {
      const commands = waiting.map(({ command }) => command);
      const { elapsedMs } = replica;
      const data = encodeCommands(format, commands, timeMs, { elapsedMs, aheadMs });
      const result = raft.propose([data], now);
      if (result.type !== 'proposed') {
        proposals.rejectWithQueued(batches.slice(position).flat(), result);
        return;
      }
      this.#lastIndex = result.index;
      elapsed.onLogged(elapsedMs);
      proposals.onProposed(result, waiting);
      this.#hold.onProposed(result.index, waiting.length);
      this.#largeWrites.onProposed(result.index, waiting, now);
    }
  }

  onWritten(now: number): void {
    this.#hold.onWritten(now);
  }

  /** Call after each iteration of the replica loop. */
  checkCommit(now: number): void {
    const { raft, proposals, wake } = this.#options;
    if (this.#hold.onCommitted(raft.commitIndex, now) && proposals.hasWaiting) wake();
  }

  onApplied(entry: Entry): void {
    const { ports, wake } = this.#options;
    this.#formats.onApplied(entry);
    const pauseMs = this.#largeWrites.onApplied(entry.index, ports.now());
    if (pauseMs !== undefined) ports.later(pauseMs, wake);
    if (this.#awaitsEntry) wake();
    this.#awaitsEntry = false;
  }

  #nextBatches(format: CommandFormat, timeMs: number, now: number): Batches {
    const { raft, replica, proposals } = this.#options;
    const { isLeader, clusterVersion, raisesVersionAlone, logCapacity } = raft;
    const { writeCheck } = replica;
    const needsVersion = isLeader && proposals.needsVersionAbove(clusterVersion);
    // A single-node cluster defers its version upgrade until its first write, so propose an empty batch to trigger the
    // upgrade. The check depends on the version too.
    if (isLeader && raisesVersionAlone && (needsVersion || writeCheck)) return [[]];
    if (needsVersion) proposals.rejectUnsupported(clusterVersion, raft.status(now).versionHolders);
    const allowance = this.#largeWrites.allowance(
      isLeader ? logCapacity : 'ample',
      now,
      isLeader && replica.views.isNearLimit,
    );
    const isRestoring = proposals.isFinishingRestore && replica.summary.stagedBytes > 0;
    const isCurrent = replica.isCaughtUpLeader && !isRestoring;
    const mustWait = isLeader ? waitsForExpiry(replica.store, timeMs, isCurrent) : undefined;
    const take: Take = (waits, check) =>
      proposals.takeBatches(format, allowance, either(waits, mustWait), check);
    return isLeader && writeCheck ? this.#takeChecked(writeCheck, take) : take();
  }

  #takeChecked(writeCheck: WriteCheck, take: Take): Batches {
    const { raft, replica, proposals, wake } = this.#options;
    // Until then, the store may lack guards or keys that a write would meet.
    this.#awaitsEntry =
      !replica.isCaughtUpLeader || proposals.isChangingGuards || proposals.isFinishingRestore;
    if (this.#awaitsEntry) return take(isChecked);
    const [{ term, clusterVersion }, { store }, { waiting }] = [raft, replica, proposals];
    const { length } = waiting;
    const check = writeCheck.begin({
      store,
      term,
      lastIndex: this.#lastIndex,
      clusterVersion,
      waiting,
    });
    const batches = take(check.mustWait, check);
    // Without an entry, there is no disk write whose end would start the next round.
    const hasProgressed = check.mustWait !== undefined || proposals.waiting.length < length;
    if (batches.length === 0 && hasProgressed && proposals.hasWaiting) wake();
    return batches;
  }
}

function either(first: CommandTest, second: CommandTest): CommandTest {
  return first && second ? (command) => first(command) || second(command) : (first ?? second);
}
