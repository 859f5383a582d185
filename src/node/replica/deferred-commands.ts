import type { ByteString } from '../../shared/keys/byte-string.ts';
import type { Command, TransactionOperation } from '../kv/commands/command.ts';
import { contains, type KeyRange } from '../kv/key-range.ts';
import { operationsOf } from '../kv/transaction.ts';

interface Queued {
  readonly command: Command;
  readonly sequence: object | undefined;
}

/**
 * Commands deferred to a later disk write. They cannot be overtaken by a command that is in the same sequence or writes
 * the same key: a caller that abandons a large write and then sets or deletes the key expects the later operation to
 * win.
 */
export class DeferredCommands {
  readonly #sequences = new Set<object | undefined>();
  readonly #keys = new Set<ByteString>();
  readonly #ranges: KeyRange[] = [];

  add({ command, sequence }: Queued): void {
    if (sequence !== undefined) this.#sequences.add(sequence);
    for (const step of stepsOf(command)) {
      if (step.type === 'deleteRange') this.#ranges.push(step);
      else if (writesKey(step)) this.#keys.add(step.key);
    }
  }

  allowsOvertaking({ command, sequence }: Queued): boolean {
    return (
      !this.#sequences.has(sequence) && !stepsOf(command).some((step) => this.#conflictsWith(step))
    );
  }

  /**
   * Whether the step writes a key that a deferred command also writes. Two range deletes never conflict, because their
   * order does not matter.
   */
  #conflictsWith(step: Step): boolean {
    if (step.type === 'deleteRange') return [...this.#keys].some((key) => contains(step, key));
    if (!writesKey(step)) return false;
    return this.#keys.has(step.key) || this.#ranges.some((range) => contains(range, step.key));
  }
}

type Step = Command | TransactionOperation;

function stepsOf(command: Command): readonly Step[] {
  return command.type === 'txn' ? operationsOf(command) : [command];
}

function writesKey(step: Step): step is Extract<Step, { type: 'set' | 'delete' | 'touch' }> {
  return step.type === 'set' || step.type === 'delete' || step.type === 'touch';
}
