import type { ByteString } from '../../shared/keys/byte-string.ts';
import type { Command, TransactionOperation } from '../kv/commands/command.ts';
import { contains, type KeyRange } from '../kv/key-range.ts';
import { operationsOf } from '../kv/transaction.ts';

interface Queued {
  readonly command: Command;
  readonly sequence: object | undefined;
}

/**
 * The commands that stay for a later write. None is passed by one of its own sequence, or by one that writes the same
 * key: a caller that has given up on a large value and sets or deletes the key expects that to be the last word.
 */
export class HeldBack {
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

  letsPass({ command, sequence }: Queued): boolean {
    return !this.#sequences.has(sequence) && !stepsOf(command).some((step) => this.#meets(step));
  }

  /** Two deletes of ranges have the same effect in either order. */
  #meets(step: Step): boolean {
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
