import type { OperationResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { valueFields } from '../../../shared/keys/key-json.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type Line, plain } from '../../../terminal/styled-text.ts';
import { unknownCommand } from '../../dispatch.ts';
import { confirm } from '../../framework/arguments/confirm.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { isFlag } from '../../framework/arguments/split-words.ts';
import {
  type CommandContext,
  type ParsedCommand,
  withOptions,
} from '../../framework/command-context.ts';
import { AlignedRows } from '../../framework/output/interactive-output.ts';
import {
  formatResult,
  formatResultLine,
  missingKeyNote,
  toResultRecord,
} from '../../framework/output/operation-output.ts';
import {
  formatStderrMessage,
  printJson,
  write,
  writeLines,
} from '../../framework/output/output.ts';
import { printValue } from '../../framework/output/value-output.ts';
import type { KeyOperation } from '../../framework/traits.ts';
import { resolveKeys } from './in-folder.ts';

const limits = {
  timeoutMs: 5000,
} as const;

const transactionKeywords: readonly string[] = ['multi', 'exec', 'discard'];

/** Queues the operations between `multi` and `exec`, and applies them atomically at one revision. */
export class Transactions {
  /** The queued operations, or undefined if no transaction is open. */
  #operations: KeyOperation[] | undefined;
  #hasFailure = false;

  get isOpen(): boolean {
    return this.#operations !== undefined;
  }

  /** Whether the command is an `exec` that would commit at least one write. */
  commitsChanges(words: readonly string[]): boolean {
    return parseKeyword(words) === 'exec' && hasWrite(this.#operations ?? []);
  }

  /** Records a rejected command, after which `exec` would commit only part of what was meant. */
  noteFailure(): void {
    this.#hasFailure = true;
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
    else if (keyword === 'exec') await this.#commit(context, operations);
    else this.#operations = undefined;
    return true;
  }

  /** After a rejected command, a script fails. A user may have retyped the command, and is asked instead. */
  async #commit(context: CommandContext, operations: readonly KeyOperation[]): Promise<void> {
    const canAsk = this.#hasFailure && context.folder?.isTyped && context.stdin.isTTY;
    if (canAsk && hasWrite(operations)) await confirmCommit(context, operations.length);
    this.#operations = undefined;
    if (this.#hasFailure && !canAsk) throw discardedError();
    await execute(context, operations);
  }

  /**
   * Adds all of the commands to the open transaction, or none on error. If no transaction is open, runs them as their
   * own transaction.
   */
  async run(context: CommandContext, commands: readonly ParsedCommand[]): Promise<void> {
    const isTyped = context.folder?.isTyped;
    const operations = [...(this.#operations ?? [])];
    const reply = ['queued'];
    for (const parsed of commands) {
      const { resolved, summary } = resolveKeys(context, await operationsOf(context, parsed));
      operations.push(...resolved);
      if (isTyped) reply.push(...summary);
      else if (hasWrite(resolved)) await writeLines(context.stderr, summary);
    }
    if (operations.length > sharedLimits.txnListMax) {
      const message = `a transaction can have at most ${sharedLimits.txnListMax} operations`;
      throw new MokvError('USAGE', message, {
        hint: "use 'batch' to run any number of operations non-atomically",
      });
    }
    if (!this.isOpen) return execute(context, operations);
    this.#operations = operations;
    if (isTyped) await writeLines(context.stderr, [reply.join('  ')]);
  }
}

function hasWrite(operations: readonly KeyOperation[]): boolean {
  return operations.some(({ type }) => type !== 'get');
}

async function confirmCommit(context: CommandContext, operationCount: number): Promise<void> {
  const question = `A command was rejected. Commit ${count(operationCount, 'queued operation')} anyway?`;
  const declined = await orFailure(confirm(withOptions(context, {}), question));
  if (declined)
    throw wrapError(declined, { hint: "retype the command and run 'exec', or run 'discard'" });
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
  if (!parsed.entry && !parseKeyword(parsed.words)) throw unknownCommand(context, parsed.name);
  const names = new Set(flags.map(({ option }) => option.long ?? ''));
  const isSupported =
    names.size <= 1 && [...names].every((name) => transaction?.flags?.includes(name));
  if (!transaction || !isSupported || unknown.some(isFlag)) throw unsupportedOperationError(parsed);
  // Commander takes a negative number for an unknown flag if the command has -0, which a transaction does not support.
  const all = operands.toSpliced(operands.length - literals.length, 0, ...unknown);
  const operations = await transaction.operations({ ...parsed, operands: all }, context);
  if (operations.length === 0) throw unsupportedOperationError(parsed);
  return operations.map((one) => ({ ...one, key: checkKey(one.key) }));
}

function unsupportedOperationError({ name, traits }: ParsedCommand): MokvError {
  const what = `${traits.transaction ? 'this form of ' : ''}${quoted(name ?? '')}`;
  return new MokvError('USAGE', `${what} is not allowed in a transaction`, {
    hint: "only get, set, delete, incr and ttl --set are supported; use 'txn' for conditions",
  });
}

/** Sends the operations and prints the result of each. */
async function execute(context: CommandContext, success: readonly KeyOperation[]): Promise<void> {
  if (success.length === 0) return;
  const run = withOptions(context, { timeout: limits.timeoutMs });
  const { results } = await withClient(run, (client, call) => client.txn({ success }, call));
  const { show, columns = 80 } = context.stdout;
  const isShown = show !== undefined && context.environment.output === undefined;
  const rows = isShown ? new AlignedRows({ show, columns }, context.signal) : undefined;
  // The width of a key is at most twice its length.
  const room =
    columns - 'delete    '.length - 2 * Math.max(...success.map(({ key }) => key.length));
  for (const [index, result] of results.entries()) {
    const operation = success[index];
    if (operation === undefined) continue;
    if (rows === undefined) await print(context, operation, result);
    else if (result.type === 'get' && !fitsInRow(result.value, room)) {
      // The value must be shown whole, because the transaction may have deleted it.
      await rows.add(labelOf(operation), '');
      await rows.flush();
      await printValue(result.value, {}, context.stdout);
    } else await rows.add(labelOf(operation), resultCell(operation, result));
  }
  await rows?.flush();
}

function fitsInRow(value: Uint8Array, cells: number): boolean {
  return value.length <= cells && /^[ -~]*$/.test(Buffer.from(value).toString());
}

function labelOf({ type, key }: KeyOperation): Line {
  const command = type === 'increment' ? 'incr' : type === 'touch' ? 'ttl' : type;
  return [...plain(command, 'dim'), ...plain(key, 'name')];
}

/** A string is shown as a note, and bytes as a value. */
function resultCell(operation: KeyOperation, result: OperationResult): string | Uint8Array {
  if (result.type === 'get') return result.value;
  if (result.type === 'failure') return escapeLine(result.error.message);
  return missingKeyNote(operation, result) ?? Buffer.from(formatResult(result));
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
  const hasValue = result.type === 'get' || operation.type === 'increment';
  await write(stdout, hasValue ? formatResultLine(result, stdout) : 'OK\n');
  if (result.type === 'delete' && !result.deleted) {
    await write(stderr, formatStderrMessage(`key ${quoted(operation.key)} did not exist`));
  }
}

function toRecord(operation: KeyOperation, result: OperationResult): object {
  const { type: op, key } = operation;
  if (result.type === 'failure' || op === 'increment') return toResultRecord(operation, result);
  return { op, key, ...(result.type === 'get' && valueFields(result.value)) };
}
