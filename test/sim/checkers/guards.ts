import type { Command, LoggedCommand } from '../../../src/node/kv/commands/command.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import { contains } from '../../../src/node/kv/key-range.ts';
import type { AppliedEntry } from '../../../src/node/kv/store-state.ts';
import { operationsOf } from '../../../src/node/kv/transaction.ts';
import type { TrustChange } from '../../../src/node/kv/trust.ts';
import type { Guard } from '../../../src/shared/guards/guard.ts';
import type { ByteString } from '../../../src/shared/keys/byte-string.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import { sum } from '../../../src/shared/sum.ts';
import { type CommandChanges, changesByCommand } from '../../support/kv/command-changes.ts';
import { unrecordedPrefix } from '../history.ts';
import type { MarkName } from '../marks.ts';
import { check } from './violation.ts';

export const guardedPrefix = `${unrecordedPrefix}g/`;

/** The schemas that guards may have, and the values that each accepts. The checker doesn't use the validator. */
export const schemas: ReadonlyMap<string, (value: string) => boolean> = new Map([
  ['{"type":"string","maxLength":40}', (value: string) => value.length <= 40],
  ['{"type":"string","pattern":"^a"}', (value: string) => value.startsWith('a')],
  ['false', () => false],
]);

/** A write to guarded keys, across all its attempts. Its note identifies it in the log. */
export interface GuardedWrite {
  readonly command: Command & { readonly note: ByteString };
  /** The writes that are sent together, in order. */
  readonly group: object;
  readonly position: number;
}

interface WriteState extends GuardedWrite {
  /** No attempt was checked against a store that had applied less than this. */
  checkedIndex: number;
  appliedIndex?: number;
  refusedBy?: string;
}

/**
 * I38: no command stores a value that fails a schema, or grows a prefix to above its quota. A refused write is never
 * applied, and deletes are never refused. Guards and sizes are tracked here from the log alone.
 */
export class GuardChecker {
  readonly #hit: (name: MarkName) => void;
  readonly #guards = new Map<string, Guard>();
  readonly #sizes = new Map<ByteString, number>();
  /** The keys whose last change is an expiry. */
  readonly #expired = new Map<ByteString, { readonly index: number; readonly bytes: number }>();
  readonly #writes = new Map<ByteString | undefined, WriteState>();
  /** The position of each group's last applied write. */
  readonly #positions = new WeakMap<object, number>();

  constructor(hit: (name: MarkName) => void) {
    this.#hit = hit;
  }

  usageOf(prefix: string): number {
    return sum([...this.#sizes], ([key, bytes]) => (key.startsWith(prefix) ? bytes : 0));
  }

  /** Call when an attempt arrives at a node that has applied the log up to `checkedIndex`. */
  arrived(write: GuardedWrite, checkedIndex: number): void {
    const state = this.#writes.getOrInsert(write.command.note, { ...write, checkedIndex });
    state.checkedIndex = Math.min(state.checkedIndex, checkedIndex);
  }

  /** Call when a node responds with a refusal, even if the response is lost. */
  refused(node: string, { command }: GuardedWrite): void {
    const state = this.#writes.get(command.note) as WriteState;
    const { appliedIndex } = state;
    const name = `${node} refused ${command.note}`;
    check(appliedIndex === undefined, 'I38', () => `${name}, which was applied at ${appliedIndex}`);
    const setsValue = stepsOf(command).some(({ type }) => type === 'set');
    check(setsValue, 'I38', () => `${name}, which sets no value`);
    state.refusedBy = node;
  }

  applied(
    index: number,
    commands: readonly LoggedCommand[],
    entry: Pick<AppliedEntry, 'outcomes' | 'changes'>,
  ): void {
    for (const applied of changesByCommand(commands, entry)) {
      const { expiries, change } = applied;
      // An entry's last expiries may follow its last change.
      const isAfter = ({ revision }: RevisionChange): boolean =>
        change !== undefined && revision > change.revision;
      for (const expiry of expiries.filter((one) => !isAfter(one))) this.#change(index, expiry);
      this.#apply(index, applied);
      for (const expiry of expiries.filter(isAfter)) this.#change(index, expiry);
    }
  }

  #apply(index: number, applied: CommandChanges): void {
    const { command, outcome, change } = applied;
    if (command.type === 'setSubject' && outcome.type === 'done' && command.trust)
      this.#changeGuards(command.trust);
    if (command.type === 'refuse' && 'revision' in outcome) this.#hit('guardedRetryOfApplied');
    const write = 'note' in command ? this.#writes.get(command.note) : undefined;
    if (write !== undefined) this.#checkWrite(index, write, applied);
    else if (change !== undefined) this.#change(index, change);
  }

  #changeGuards({ guards = [], removeGuards = [] }: TrustChange): void {
    for (const name of removeGuards) this.#guards.delete(name);
    for (const guard of guards) this.#guards.set(guard.name, guard);
    if (guards.length + removeGuards.length > 0) this.#hit('guardChanged');
  }

  #checkWrite(index: number, write: WriteState, { outcome, change }: CommandChanges): void {
    if (outcome.type === 'refused') this.#hit('guardedRetryOfRefused');
    const isSkipped = outcome.type === 'refused' || outcome.type === 'requestForgotten';
    // I22 checks that a retry changes nothing.
    if (isSkipped || write.appliedIndex !== undefined) return;
    write.appliedIndex = index;
    const { command, group, position, refusedBy } = write;
    const name = `${command.note} at index ${index}`;
    check(refusedBy === undefined, 'I38', () => `${name} was applied, but ${refusedBy} refused it`);
    const isInOrder = position > (this.#positions.get(group) ?? -1);
    check(isInOrder, 'I38', () => `${name} was applied after a later write of its sequence`);
    this.#positions.set(group, position);
    if (change === undefined) return;
    const quotas = [...this.#guards.values()]
      .filter(({ quotaBytes }) => quotaBytes > 0)
      .map((guard) => ({
        guard,
        before: this.usageOf(guard.name),
        freed: this.#freedBytes(guard.name, write),
      }));
    this.#change(index, change);
    for (const { guard, before, freed } of quotas) {
      const after = this.usageOf(guard.name);
      if (after <= guard.quotaBytes || after === before) continue;
      this.#hit(after > before ? 'guardedWriteRestoredExpired' : 'guardedWriteAboveQuota');
      check(after <= before + freed, 'I38', () => {
        return `${name} grew ${guard.name} from ${before} to ${after} bytes, above its quota of ${guard.quotaBytes}`;
      });
    }
    if (command.type !== 'touch') this.#checkValues(name, change);
  }

  /** The size of the keys that the write replaces or deletes, and that may have expired after it was checked. */
  #freedBytes(prefix: string, { command, checkedIndex }: WriteState): number {
    const isUsed = (key: ByteString): boolean =>
      stepsOf(command).some((step) =>
        step.type === 'deleteRange' ? contains(step, key) : 'key' in step && step.key === key,
      );
    return sum([...this.#expired], ([key, { index, bytes }]) =>
      key.startsWith(prefix) && index > checkedIndex && isUsed(key) ? bytes : 0,
    );
  }

  #checkValues(name: string, { events }: RevisionChange): void {
    for (const { key, item } of events) {
      if (item === undefined) continue;
      for (const guard of this.#guards.values()) {
        const isValid = schemas.get(guard.schema)?.(stringOf(item.value)) ?? true;
        check(isValid || !matches(guard.name, key), 'I38', () => {
          return `${name} stored a value at ${key} that fails the schema of ${guard.name}`;
        });
      }
    }
  }

  #change(index: number, { events }: RevisionChange): void {
    if (this.#writes.size === 0) return;
    for (const { key, item, expired } of events) {
      if (!key.startsWith(guardedPrefix)) continue;
      if (expired) this.#expired.set(key, { index, bytes: this.#sizes.get(key) ?? 0 });
      else this.#expired.delete(key);
      this.#sizes.set(key, item ? key.length + item.value.length : 0);
    }
  }
}

/** A name is a prefix, or has one `*` that stands for a single letter. */
function matches(name: string, key: string): boolean {
  if (name.endsWith('/')) return key.startsWith(name);
  return name === key || new RegExp(`^${name.replace('*', '\\w')}$`).test(key);
}

function stepsOf(command: Command) {
  return command.type === 'txn' ? operationsOf(command) : [command];
}
