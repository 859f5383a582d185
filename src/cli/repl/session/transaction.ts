import type { OperationResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { valueFields } from '../../../shared/keys/key-json.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { isFlag } from '../../framework/arguments/split-words.ts';
import {
  type CommandContext,
  type ParsedCommand,
  withOptions,
} from '../../framework/command-context.ts';
import { formatResultLine, toResultRecord } from '../../framework/output/operation-output.ts';
import { formatStderrMessage, printJson, write } from '../../framework/output/output.ts';
import { printValue } from '../../framework/output/value-output.ts';
import type { KeyOperation } from '../../framework/traits.ts';
import { resolveKeys } from './in-folder.ts';

const limits = {
  timeoutMs: 5000,
} as const;

const transactionKeywords: readonly string[] = ['multi', 'exec', 'discard'];

/** Queues the operations between `multi` and `exec`, and applies them atomically at one revision. */
export class Transactions {
  readonly #isInteractive: boolean;
  /** The queued operations, or undefined if no transaction is open. */
  #operations: KeyOperation[] | undefined;
  #hasFailure = false;

  constructor(isInteractive: boolean) {
    this.#isInteractive = isInteractive;
  }

  get isOpen(): boolean {
    return this.#operations !== undefined;
  }

  /** Whether the command is an `exec` that would commit at least one write. */
  commitsChanges(words: readonly string[]): boolean {
    return (
      parseKeyword(words) === 'exec' && (this.#operations ?? []).some(({ type }) => type !== 'get')
    );
  }

  /**
   * Aborts a script's transaction after a rejected command, since continuing would commit only part of it. An
   * interactive user can retype the command instead.
   */
  noteFailure(): void {
    this.#hasFailure = !this.#isInteractive;
  }

  /**
   * Handles `multi`, `exec`, `discard` and the commands between them.
   * @returns whether the command was handled.
   */
  async handle(context: CommandContext, parsed: ParsedCommand): Promise<boolean> {
    const keyword = parseKeyword(parsed.words);
    const operations = this.#operations;
    if (operations === undefined) {
      if (keyword === undefined) return false;
      if (keyword !== 'multi') throw notInTransaction(keyword);
      this.#operations = [];
      this.#hasFailure = false;
    } else if (keyword === undefined || keyword === 'multi') await this.run(context, [parsed]);
    else {
      this.#operations = undefined;
      if (keyword === 'exec' && this.#hasFailure) throw discardedError();
      if (keyword === 'exec') await execute(context, operations);
    }
    return true;
  }

  /**
   * Adds all of the commands to the open transaction, or none on error. If no transaction is open, runs them as their
   * own transaction.
   */
  async run(context: CommandContext, commands: readonly ParsedCommand[]): Promise<void> {
    const operations = [...(this.#operations ?? [])];
    for (const parsed of commands)
      operations.push(...(await resolveKeys(context, await operationsOf(context, parsed))));
    if (operations.length > sharedLimits.txnListMax) {
      const message = `a transaction can have at most ${sharedLimits.txnListMax} operations`;
      throw new MokvError('USAGE', message, {
        hint: "use 'batch' to run any number of operations non-atomically",
      });
    }
    if (!this.isOpen) return execute(context, operations);
    this.#operations = operations;
    if (this.#isInteractive) await write(context.stderr, 'queued\n');
  }
}

function parseKeyword(words: readonly string[]): string | undefined {
  return transactionKeywords.find(
    (keyword) => words.length === 1 && keyword === words[0]?.toLowerCase(),
  );
}

function notInTransaction(keyword: string): MokvError {
  return new MokvError('USAGE', `cannot ${keyword}: no transaction in progress`, {
    hint: "start a transaction with 'multi'",
  });
}

function discardedError(): MokvError {
  return new MokvError('USAGE', 'transaction discarded because one of its commands was rejected');
}

async function operationsOf(
  context: CommandContext,
  parsed: ParsedCommand,
): Promise<KeyOperation[]> {
  const { traits, flags, operands, literals = [], unknown } = parsed;
  const { transaction } = traits;
  const names = new Set(flags.map(({ option }) => option.long ?? ''));
  const isSupported =
    names.size <= 1 && [...names].every((name) => transaction?.flags?.includes(name));
  if (!transaction || !isSupported || unknown.some(isFlag))
    throw unsupportedOperationError(parsed.words);
  // Commander takes a negative number for an unknown flag if the command has -0, which a transaction does not support.
  const all = operands.toSpliced(operands.length - literals.length, 0, ...unknown);
  const operations = await transaction.operations({ ...parsed, operands: all }, context);
  if (operations.length === 0) throw unsupportedOperationError(parsed.words);
  return operations.map((one) => ({ ...one, key: checkKey(one.key) }));
}

function unsupportedOperationError(words: readonly string[]): MokvError {
  return new MokvError('USAGE', `${quoted(words.join(' '))} is not allowed in a transaction`, {
    hint: "only get, set, delete, incr and ttl --set are supported; use 'txn' for conditions",
  });
}

/** Sends the operations and prints the result of each. */
async function execute(context: CommandContext, success: readonly KeyOperation[]): Promise<void> {
  if (success.length === 0) return;
  const run = withOptions(context, { timeout: limits.timeoutMs });
  const { results } = await withClient(run, (client, call) => client.txn({ success }, call));
  for (const [index, result] of results.entries()) {
    const operation = success[index];
    if (operation !== undefined) await print(context, operation, result);
  }
}

async function print(
  context: CommandContext,
  operation: KeyOperation,
  result: OperationResult,
): Promise<void> {
  const { stdout, stderr, environment } = context;
  if (environment.output === 'json' || environment.output === 'ndjson') {
    return printJson(context, [toRecord(operation, result)]);
  }
  if (result.type === 'failure') return write(stderr, formatStderrMessage(result.error.message));
  if (result.type === 'get') {
    const isShown = stdout.show !== undefined && environment.output === undefined;
    return isShown
      ? printValue(result.value, {}, stdout)
      : write(stdout, formatResultLine(result, stdout));
  }
  await write(stdout, operation.type === 'increment' ? formatResultLine(result, stdout) : 'OK\n');
  if (result.type === 'delete' && !result.deleted) {
    await write(stderr, formatStderrMessage(`key ${quoted(operation.key)} did not exist`));
  }
}

function toRecord(operation: KeyOperation, result: OperationResult): object {
  const { type: op, key } = operation;
  if (result.type === 'failure' || op === 'increment') return toResultRecord(operation, result);
  return { op, key, ...(result.type === 'get' && valueFields(result.value)) };
}
