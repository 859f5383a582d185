import { MokvError, messageOf } from '../../../../shared/errors.ts';
import type { Guard } from '../../../../shared/guards/guard.ts';
import { GuardIndex } from '../../../../shared/guards/guard-index.ts';
import { compileSchema, schemaError, type Validator } from '../../../../shared/guards/schema.ts';
import { type ByteString, byteStringOfText, textOf } from '../../../../shared/keys/byte-string.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type {
  Command,
  SetWrite,
  Transaction,
  TransactionOperation,
  Write,
} from '../../../kv/commands/command.ts';
import { intersection, type KeyRange, rangeOfGuard } from '../../../kv/key-range.ts';
import { operationsOf } from '../../../kv/transaction.ts';
import type { Trust } from '../../../kv/trust.ts';

/** In the steps of shared/guards/schema-work.ts. */
const limits = {
  /** A round validates no more values after this many, which take a few milliseconds. Heartbeats wait for it. */
  stepsMax: 100_000,
  stepsPerValue: 20,
  stepsPerCompile: 50_000,
} as const;

export interface Quota {
  readonly name: string;
  readonly range: KeyRange;
  readonly quotaBytes: number;
}

const keyEncoding = { encode: byteStringOfText, decode: textOf };

/** The quotas and schemas of one set of guards. */
export class GuardRules {
  readonly guards: Trust['guards'];
  readonly #quotas: readonly Quota[];
  readonly #quotaIndex: GuardIndex<Quota, ByteString>;
  readonly #schemaIndex: GuardIndex<Guard, ByteString> | undefined;
  readonly #verdicts = new WeakMap<SetWrite, MokvError | 'valid'>();
  readonly #validators: WeakMap<Guard, Validator>;
  readonly #budget = { steps: 0 };

  /** Reuses the compiled schemas of `previous`. */
  constructor(guards: Trust['guards'], previous?: GuardRules) {
    const all = [...guards.values()];
    const schemas = all.filter(({ schema }) => schema !== '');
    this.guards = guards;
    this.#quotas = all
      .filter(({ quotaBytes }) => quotaBytes > 0)
      .map(({ name, quotaBytes }) => ({ name, range: rangeOfGuard(name), quotaBytes }));
    this.#quotaIndex = new GuardIndex(this.#quotas, keyEncoding);
    this.#schemaIndex = schemas.length > 0 ? new GuardIndex(schemas, keyEncoding) : undefined;
    this.#validators = previous ? previous.#validators : new WeakMap();
  }

  /** Saves most writes the work of forecasting. */
  mayHaveQuota(command: Write | Transaction): boolean {
    if (this.#quotas.length === 0) return false;
    return command.type === 'txn' || this.quotasOf(command).length > 0;
  }

  quotasOf(write: Write): readonly Quota[] {
    if (write.type !== 'deleteRange') return this.#quotaIndex.find(write.key);
    return this.#quotas.filter(({ range }) => intersection(range, write));
  }

  /** Validates as many values as one round may. Returns whether that was all of them. */
  validateSome(waiting: readonly { readonly command: Command }[]): boolean {
    if (this.#schemaIndex === undefined) return true;
    this.#budget.steps = limits.stepsMax;
    return waiting.every(({ command }) => this.verdictOn(command) !== 'later');
  }

  /** Checks both branches of a transaction. Each value is validated once, so a large one advances in every round. */
  verdictOn(command: Command | TransactionOperation): MokvError | 'valid' | 'later' {
    if (this.#schemaIndex === undefined) return 'valid';
    if (command.type === 'txn') {
      for (const operation of operationsOf(command)) {
        const verdict = operation.type === 'set' ? this.verdictOn(operation) : 'valid';
        if (verdict !== 'valid') return verdict;
      }
    }
    if (command.type !== 'set' || command.keepValue) return 'valid';
    const guards = this.#schemaIndex.find(command.key);
    if (guards.length === 0) return 'valid';
    if (this.#budget.steps <= 0) return this.#verdicts.get(command) ?? 'later';
    return this.#verdicts.getOrInsertComputed(command, () => this.#validate(command, guards));
  }

  /** Validates one value outside of a round. */
  verdictOnSet(write: SetWrite): MokvError | 'valid' {
    return this.#validate(write, this.#schemaIndex?.find(write.key) ?? []);
  }

  #validate({ key, value, increment }: SetWrite, guards: readonly Guard[]): MokvError | 'valid' {
    for (const guard of guards) {
      if (increment !== undefined) return incrementError(guard, textOf(key));
      this.#budget.steps -= limits.stepsPerValue;
      const problem = (this.#validators.get(guard) ?? this.#compile(guard))(value, this.#budget);
      if (problem !== undefined) return schemaError(guard.name, textOf(key), problem);
    }
    return 'valid';
  }

  /** A schema from a backup has not been checked by this release, and must not stop the leader. */
  #compile(guard: Guard): Validator {
    this.#budget.steps -= limits.stepsPerCompile;
    let validate: Validator;
    try {
      validate = compileSchema(guard);
    } catch (error) {
      validate = () => messageOf(error);
    }
    this.#validators.set(guard, validate);
    return validate;
  }
}

function incrementError({ name }: Guard, key: string): MokvError {
  const message = `cannot increment ${quoted(key)}: the guard ${quoted(name)} has a schema, and the result is not known in advance`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: 'nothing was written; read the value, and set the new one with a condition on its revision',
    metadata: { reason: 'schema' },
  });
}
