import type { Command, CommandOutcome, Transaction, Write } from './commands/command.ts';
import type { Store } from './store.ts';

/** A command on its way to the log, and who waits for it. */
export interface Proposal {
  readonly command: Command;
  readonly done: (error: Error | undefined, outcome: CommandOutcome | undefined) => void;
}

/** The leader's state when it proposes the commands of one disk write. */
export interface Round {
  /** It has applied the entries of earlier leaders, and every restore and change of guards in the log. */
  readonly store: Store;
  readonly term: number;
  /** The earlier rounds' entries end at this index. */
  readonly lastIndex: number;
  readonly clusterVersion: number;
  readonly waiting: readonly Proposal[];
}

/**
 * Decides which writes the leader proposes. It runs as they enter the log, because only then is it known which writes
 * precede them. The state machine never repeats its checks.
 */
export interface WriteCheck {
  begin(round: Round): RoundCheck;
}

/** Valid until the store changes. */
export interface RoundCheck {
  /** Set if some commands must wait for the next round. */
  readonly mustWait: ((command: Command) => boolean) | undefined;
  /** Call in log order. Returns what to propose in its place, or undefined if the proposal has been rejected. */
  admit<Queued extends Proposal>(proposal: Queued): Queued | undefined;
}

export function isKeyWrite(command: Command): command is Command & (Write | Transaction) {
  const { type } = command;
  return (
    type === 'set' ||
    type === 'txn' ||
    type === 'delete' ||
    type === 'deleteRange' ||
    type === 'touch'
  );
}

/** Whether a `WriteCheck` must see the command. */
export function isChecked(command: Command): boolean {
  return isKeyWrite(command) || command.type === 'grantLease';
}
