import { ChurningMap } from '../../shared/churning-map.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import {
  clusterVersionError,
  leaderChange,
  leaderLostError,
  notLeaderError,
  overloadError,
} from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { invariant } from '../../shared/invariant.ts';
import { sum } from '../../shared/sum.ts';
import { Chain } from '../kv/chain.ts';
import type { Command, CommandOutcome, TransactionOperation } from '../kv/commands/command.ts';
import { type CommandFormat, fitsSingle } from '../kv/commands/command-codec.ts';
import {
  changesGuards,
  findUnsupportedFeature,
  hasValueTypes,
} from '../kv/commands/command-versions.ts';
import {
  encodedSubjectsBytes,
  noSubjects,
  subjectsBytesMax,
  withSubjectChange,
} from '../kv/subjects.ts';
import { encodedTrustBytes } from '../kv/trust.ts';
import type { Proposal, RoundCheck } from '../kv/write-check.ts';
import type { Proposed, RaftRejection } from '../raft/output.ts';
import { DeferredCommands } from './deferred-commands.ts';
import type { Allowance } from './large-writes.ts';
import type { Done } from './ports.ts';

const limits = {
  /** Maximum command bytes per entry. A larger command gets its own entry (raft-wire §8.9). */
  entryBytesMax: 512 * 1024,
  /** Maximum commands per entry. An entry is applied in one step, which takes a few milliseconds at this size. */
  entryCommandsMax: 1024,
  /**
   * Maximum bytes of commands proposed per replica loop iteration, i.e. per disk write. The last command may exceed the
   * limit. Remaining commands wait for the next write.
   */
  iterationBytesMax: 2 * 1024 * 1024,
  /**
   * When queued commands don't all fit in one disk write, small commands may skip the queue and join that write, up to
   * this many bytes in total.
   */
  overtakingBytesMax: 64 * 1024,
  /** A batch of this many commands or bytes already costs more than its entry, so it is not held (batch-hold.ts). */
  heldCommandsMax: 64,
  heldBytesMax: 64 * 1024,
  /** Maximum commands waiting to be proposed. Additional commands are rejected. */
  waitingMax: 65_536,
} as const;

interface QueuedProposal extends Proposal {
  readonly bytes: number;
  readonly sequence: object | undefined;
}

/** A proposed log entry that a caller is waiting on. */
interface PendingProposal {
  readonly term: number;
  settle(outcomes: readonly CommandOutcome[]): void;
  reject(error: MokvError): void;
}

/**
 * Tracks client commands while they wait to be proposed in a batch, and then until their entry is applied. Each command
 * completes exactly once, with OUTCOME_UNKNOWN if its outcome cannot be determined.
 */
export class Proposals {
  readonly #waitingBytesMax: number;
  #waiting: QueuedProposal[] = [];
  #waitingBytes = 0;
  readonly #open = { restores: 0, guardChanges: 0 };
  /**
   * Pending entries by index. An index can have several: a re-elected leader may reuse the index of an earlier entry
   * that is still undecided, because another node may hold that entry and win an election.
   */
  readonly #pending = new ChurningMap<number, PendingProposal[]>();
  #appliedTerm = 0;

  /**
   * `waitingBytesMax` limits the total size of queued commands. The server's per-request memory accounting cannot bound
   * the queue: if the disk hangs, commands stay queued after their requests have ended and released their memory.
   */
  constructor(waitingBytesMax = Number.POSITIVE_INFINITY) {
    this.#waitingBytesMax = waitingBytesMax;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether the queued commands are a small batch that can wait briefly for more. Lease renewals cannot. */
  get mayHold(): boolean {
    return (
      this.#waiting.length < limits.heldCommandsMax &&
      this.#waitingBytes < limits.heldBytesMax &&
      this.#waiting.every(({ command }) => command.type !== 'keepLease')
    );
  }

  /** Whether any caller is waiting for a result. */
  get hasOutstanding(): boolean {
    return this.hasWaiting || this.#pending.size > 0;
  }

  /** Whether a command that replaces all keys is queued or in flight. */
  get isFinishingRestore(): boolean {
    return this.#open.restores > 0;
  }

  /** Whether a change of guards is queued or in flight. */
  get isChangingGuards(): boolean {
    return this.#open.guardChanges > 0;
  }

  get waiting(): readonly Proposal[] {
    return this.#waiting;
  }

  add(command: Command, given: Done<CommandOutcome>, sequence?: object): void {
    const done = sequence instanceof Chain ? sequence.link(given) : given;
    const bytes =
      commandBytes(command) + (command.note?.length ?? 0) + (command.changeset?.length ?? 0);
    // Lease renewals count as zero bytes, so they are admitted even when queued values have reached the byte limit.
    const isOverByteLimit = bytes > 0 && this.#waitingBytes >= this.#waitingBytesMax;
    if (this.#waiting.length >= limits.waitingMax || isOverByteLimit) {
      const message = `${this.#waiting.length} commands are already queued on this node`;
      done(
        overloadError(message, 'nothing was written; retry later, or raise memory-max'),
        undefined,
      );
      return;
    }
    let callback = done;
    if (command.type === 'finishRestore') callback = this.#count('restores', done);
    else if (changesGuards(command)) callback = this.#count('guardChanges', done);
    this.#waiting.push({ command, bytes, done: callback, sequence });
    this.#waitingBytes += bytes;
  }

  #count(kind: 'restores' | 'guardChanges', done: Done<CommandOutcome>): Done<CommandOutcome> {
    this.#open[kind] += 1;
    return (...result) => {
      this.#open[kind] -= 1;
      done(...result);
    };
  }

  /**
   * Whether any queued command needs a cluster version above `version`, either to run or to store its value types
   * and all of its author metadata, including the changeset.
   */
  needsVersionAbove(version: number): boolean {
    if (version >= clusterVersions.current) return false;
    const losesAuthors = version < clusterVersions.wallClock;
    const losesTypes = version < clusterVersions.valueTypes;
    return this.#waiting.some(
      ({ command }) =>
        (losesAuthors && command.user) ||
        (losesTypes && hasValueTypes(command)) ||
        findUnsupportedFeature(version, command),
    );
  }

  rejectUnsupported(version: number, holders: readonly string[]): void {
    for (const waiting of this.#waiting.splice(0)) {
      const unknown = findUnsupportedFeature(version, waiting.command);
      if (unknown === undefined) this.#waiting.push(waiting);
      else {
        this.#waitingBytes -= waiting.bytes;
        waiting.done(clusterVersionError(unknown, holders), undefined);
      }
    }
  }

  /**
   * Dequeues the commands for the next disk write, grouped by log entry. In the `single` format (used with Go mökv
   * members), rejects commands that Go mökv cannot read. Commands that match `mustWait` stay queued, as do later
   * commands that must be applied after them. `check` may reject or replace the others.
   */
  takeBatches(
    format: CommandFormat,
    allowance: Allowance,
    mustWait?: (command: Command) => boolean,
    check?: RoundCheck,
  ): readonly (readonly QueuedProposal[])[] {
    const entries: QueuedProposal[][] = [];
    let current: QueuedProposal[] = [];
    let bytes = 0;
    const taken = mustWait ? this.#takeReady(allowance, mustWait) : this.#takeWrite(allowance);
    for (const queued of taken) {
      const obstacle = findObstacle(queued, format);
      if (obstacle !== undefined) {
        queued.done(obstacle, undefined);
        continue;
      }
      const waiting = check ? check.admit(queued) : queued;
      if (waiting === undefined) continue;
      const isFull =
        format === 'single' ||
        current.length >= limits.entryCommandsMax ||
        bytes + waiting.bytes > limits.entryBytesMax;
      if (current.length > 0 && isFull) {
        entries.push(current);
        current = [];
        bytes = 0;
      }
      current.push(waiting);
      bytes += waiting.bytes;
    }
    if (current.length > 0) entries.push(current);
    return entries;
  }

  onProposed({ index, term }: Proposed, waiting: readonly QueuedProposal[]): void {
    this.#await(index, {
      term,
      settle: (outcomes) => settleAll(waiting, outcomes),
      reject: (error) => rejectAll(waiting, error),
    });
  }

  /** Calls `done` when a proposed non-command entry is applied. */
  onChangeProposed({ index, term }: Proposed, done: Done<void>): void {
    this.#await(index, {
      term,
      settle: () => done(undefined, undefined),
      reject: (error) => done(error, undefined),
    });
  }

  /** Rejects these commands and all queued ones, so that no command is applied without its predecessors. */
  rejectWithQueued(waiting: readonly QueuedProposal[], refusal: RaftRejection): void {
    rejectAll([...waiting, ...this.#takeAll()], toRejectionError(refusal));
  }

  /**
   * Settles the proposals made at an applied log index. A proposal succeeds if its term matches the applied entry's.
   * Otherwise its entry was overwritten after a leader change, and the proposal is rejected.
   */
  onApplied(index: number, term: number, outcomes: readonly CommandOutcome[]): void {
    if (term > this.#appliedTerm) this.#rejectBefore(term);
    const all = this.#pending.get(index);
    if (all === undefined) return;
    this.#pending.delete(index);
    for (const pending of all) {
      if (pending.term === term) pending.settle(outcomes);
      else pending.reject(supersededError());
    }
  }

  /** A snapshot replaced the log up to this index, so the outcome of the proposals it covers is unknown. */
  onRestored(index: number): void {
    for (const [pendingIndex, all] of this.#pending) {
      if (pendingIndex > index) continue;
      this.#pending.delete(pendingIndex);
      const message =
        'leadership was lost before the write was acknowledged: it may or may not have taken effect';
      for (const pending of all) pending.reject(leaderLostError(message));
    }
  }

  /** Fails all outstanding proposals on shutdown. */
  abandon(): void {
    rejectAll(this.#takeAll(), nodeStoppingError());
    this.onRestored(Number.POSITIVE_INFINITY);
  }

  /**
   * Rejects pending entries from older terms. Terms never decrease along the log, so once an entry from this term is
   * committed, no later entry from an older term can be. Waiting for their indexes instead could take forever on an
   * idle cluster.
   */
  #rejectBefore(term: number): void {
    this.#appliedTerm = term;
    for (const [index, all] of [...this.#pending]) {
      const open = all.filter((pending) => pending.term >= term);
      if (open.length === 0) this.#pending.delete(index);
      else this.#pending.set(index, open);
      for (const pending of all) if (pending.term < term) pending.reject(supersededError());
    }
  }

  #takeAll(): QueuedProposal[] {
    this.#waitingBytes = 0;
    return this.#waiting.splice(0);
  }

  #takeReady(allowance: Allowance, mustWait: (command: Command) => boolean): QueuedProposal[] {
    const all = this.#waiting;
    let deferred: DeferredCommands | undefined;
    let heldBytes = 0;
    this.#waiting = all.filter((waiting) => {
      if (deferred?.allowsOvertaking(waiting) !== false && !mustWait(waiting.command)) return true;
      deferred ??= new DeferredCommands();
      deferred.add(waiting);
      heldBytes += waiting.bytes;
      return false;
    });
    if (deferred === undefined) return this.#takeWrite(allowance);
    this.#waitingBytes -= heldBytes;
    const taken = new Set(this.#takeWrite(allowance));
    this.#waiting = all.filter((waiting) => !taken.has(waiting));
    this.#waitingBytes += heldBytes;
    return [...taken];
  }

  /**
   * Dequeues the oldest commands, plus small commands from other callers that would otherwise wait behind megabytes of
   * data.
   */
  #takeWrite({ smallBytesMax, largeBytesMax }: Allowance): QueuedProposal[] {
    if (this.#waitingBytes <= Math.min(limits.iterationBytesMax, largeBytesMax))
      return this.#takeAll();
    const taken: QueuedProposal[] = [];
    const deferred = new DeferredCommands();
    let bytes = 0;
    let largeBytes = 0;
    let overtakingBytes = 0;
    for (const waiting of this.#waiting.splice(0)) {
      const isLarge = waiting.bytes > smallBytesMax;
      const hasCapacity =
        bytes < limits.iterationBytesMax && (!isLarge || largeBytes < largeBytesMax);
      if (hasCapacity && !this.hasWaiting) {
        bytes += waiting.bytes;
        if (isLarge) largeBytes += waiting.bytes;
      } else if (
        overtakingBytes < limits.overtakingBytesMax &&
        !isLarge &&
        deferred.allowsOvertaking(waiting)
      ) {
        overtakingBytes += waiting.bytes;
      } else {
        deferred.add(waiting);
        this.#waiting.push(waiting);
        continue;
      }
      taken.push(waiting);
    }
    this.#waitingBytes -= bytes + overtakingBytes;
    return taken;
  }

  #await(index: number, pending: PendingProposal): void {
    const earlier = this.#pending.get(index);
    if (earlier === undefined) this.#pending.set(index, [pending]);
    else earlier.push(pending);
  }
}

export function toRejectionError(refusal: RaftRejection): MokvError {
  switch (refusal.type) {
    case 'notLeader':
      return notLeaderError(refusal.leader);
    case 'transferring':
      return new MokvError('UNAVAILABLE', 'leadership is being transferred', {
        hint: 'retry',
        metadata: { reason: leaderChange },
      });
    case 'overloaded':
      return overloadError(
        'too many writes are waiting for a quorum',
        "retry later; 'mokv status' shows whether a quorum is reachable",
        'cluster',
      );
    case 'changeInProgress':
      return new MokvError('UNAVAILABLE', 'another configuration change is in progress', {
        hint: 'retry',
      });
    case 'invalidChange':
      return new MokvError('INVALID_ARGUMENT', refusal.reason);
  }
}

export function nodeStoppingError(): MokvError {
  return new MokvError('UNAVAILABLE', 'the node is stopping');
}

function findObstacle(
  { command, sequence }: QueuedProposal,
  format: CommandFormat,
): Error | undefined {
  if (format === 'single' && !fitsSingle(command)) return mixedClusterError();
  return sequence instanceof Chain ? sequence.failure : undefined;
}

function settleAll(waiting: readonly QueuedProposal[], outcomes: readonly CommandOutcome[]): void {
  invariant(outcomes.length === waiting.length, 'an entry must have one outcome per command');
  waiting.forEach(({ done }, position) => {
    const outcome = outcomes[position];
    if (outcome?.type === 'rejected') {
      done(new MokvError('INVALID_ARGUMENT', outcome.reason), undefined);
    } else done(undefined, outcome);
  });
}

function rejectAll(waiting: readonly QueuedProposal[], error: MokvError): void {
  for (const { done } of waiting) done(error, undefined);
}

function mixedClusterError(): MokvError {
  const message = 'a cluster member is not a mokv node and supports only plain sets and deletes';
  return new MokvError('UNIMPLEMENTED', message, {
    hint: 'nothing was written; conditions, expiry, transactions and request IDs require mokv on every node',
    metadata: { reason: 'mixed-cluster' },
  });
}

/** A different entry was committed at this index, so the proposed entry can never commit. */
function supersededError(): MokvError {
  return new MokvError('UNAVAILABLE', 'leadership was lost and the write was not applied', {
    hint: 'retry',
    metadata: { reason: leaderChange },
  });
}

/** Estimates a command's size in the log. Used only to decide where to split batches. */
function commandBytes(command: Command | TransactionOperation): number {
  switch (command.type) {
    case 'set':
      return command.key.length + command.value.length;
    case 'deleteRange':
    case 'range':
      return command.start.length + (command.end?.length ?? 0);
    case 'txn': {
      const { compares, success, failure } = command;
      const compared = sum(
        compares,
        ({ key, end, value }) => key.length + (end?.length ?? 0) + (value?.length ?? 8),
      );
      return compared + sum([...success, ...failure], (operation) => 8 + commandBytes(operation));
    }
    case 'stageRestore':
      return (
        sum(command.keys, ({ key, value }) => key.length + value.length) +
        (command.records?.length ?? 0) +
        sum(command.kept ?? [], ({ length }) => length)
      );
    case 'finishRestore':
      return (command.subjects ? subjectsBytesMax : 0) + encodedTrustBytes(command.trust);
    case 'setSubject':
      return (
        encodedSubjectsBytes(withSubjectChange(noSubjects, command)) +
        encodedTrustBytes(command.trust)
      );
    case 'grantLease':
      return command.owner.length;
    default:
      return 'key' in command ? command.key.length : 0;
  }
}
