import type { OperationResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../shared/failures.ts';
import { valueFields } from '../../../shared/keys/key-json.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type Line, plain } from '../../../terminal/styled-text.ts';
import { run as runCommand } from '../../dispatch.ts';
import { confirm } from '../../framework/arguments/confirm.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import {
  type CommandContext,
  isTyped,
  type LocalRun,
  type ParsedCommand,
  type Run,
  withOptions,
} from '../../framework/command-context.ts';
import { txnUnlessErasing } from '../../framework/empty-values.ts';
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
import { inFolder } from './in-folder.ts';

const transactionKeywords: readonly string[] = ['multi', 'exec', 'discard'];

/** Queues the operations between `multi` and `exec`, and applies them atomically at one revision. */
export class Transactions {
  /** The queued operations, or undefined if no transaction is open. */
  #operations: KeyOperation[] | undefined;
  #hasFailure = false;
  /** The --timeout of the last queued command. */
  #timeoutMs = 0;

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

  /** Handles `multi`, `exec`, `discard` and the commands between them. Returns undefined for any other command. */
  async handle(context: CommandContext, parsed: ParsedCommand): Promise<number | undefined> {
    const keyword = parseKeyword(parsed.words);
    const operations = this.#operations;
    if (operations === undefined) {
      if (keyword === undefined) return undefined;
      if (keyword !== 'multi') throw notInTransaction(keyword);
      this.#operations = [];
      this.#hasFailure = false;
    } else if (keyword === undefined || keyword === 'multi') return this.run(context, [parsed]);
    else if (keyword === 'exec') await this.#commit(context, operations);
    else this.#operations = undefined;
    return 0;
  }

  /** After a rejected command, a script fails. A user may have retyped the command, and is asked instead. */
  async #commit(context: CommandContext, operations: readonly KeyOperation[]): Promise<void> {
    const canAsk = this.#hasFailure && isTyped(context) && context.stdin.isTTY;
    if (canAsk && hasWrite(operations)) await confirmCommit(context, operations.length);
    this.#operations = undefined;
    if (this.#hasFailure && !canAsk) throw discardedError();
    await execute(withOptions(context, { timeout: this.#timeoutMs }), operations);
  }

  /**
   * Adds all of the commands to the open transaction, or none on error. If no transaction is open, runs them as their
   * own transaction. Returns the exit code.
   */
  async run(context: CommandContext, commands: readonly ParsedCommand[]): Promise<number> {
    const operations = [...(this.#operations ?? [])];
    const reply = ['queued'];
    for (const parsed of commands) {
      const queued = withQueueAction(parsed, (run, added) => {
        operations.push(...added);
        this.#timeoutMs = run.options.timeout;
        if (isTyped(run)) reply.push(...(run.resolvedKeys?.splice(0) ?? []));
      });
      const exit = await runCommand(context, context.folder ? inFolder(queued) : queued);
      if (exit === 0) continue;
      this.noteFailure();
      return exit;
    }
    if (operations.length > limits.txnListMax) {
      const message = `a transaction can have at most ${limits.txnListMax} operations`;
      throw new MokvError('USAGE', message, {
        hint: "use 'batch' to run any number of operations non-atomically",
      });
    }
    if (this.isOpen) this.#operations = operations;
    else await execute(withOptions(context, { timeout: this.#timeoutMs }), operations);
    if (this.isOpen && isTyped(context)) await writeLines(context.stderr, [reply.join('  ')]);
    return 0;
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

/** Replaces only the command's action, so that it is parsed and checked as it would be on its own. */
function withQueueAction(
  parsed: ParsedCommand,
  queue: (run: Run, operations: readonly KeyOperation[]) => void,
): ParsedCommand {
  const { entry, declaration, flags, words } = parsed;
  // Running an unknown command only reports it.
  if (entry === undefined && !parseKeyword(words)) return parsed;
  const transaction = declaration?.transaction;
  const supported = ['--strict', ...(transaction?.flags ?? [])];
  if (!transaction || flags.some(({ option }) => !supported.includes(option.long ?? '')))
    throw unsupportedOperationError(parsed);
  const action = async (run: LocalRun, ...values: unknown[]): Promise<void> => {
    const operations = await transaction.operations(run, ...values);
    if (operations.length === 0) throw unsupportedOperationError(parsed);
    // Every command with a transaction form connects to a cluster.
    queue(run as Run, operations);
  };
  return { ...parsed, declaration: { ...declaration, action } };
}

function unsupportedOperationError({ name, declaration }: ParsedCommand): MokvError {
  const what = `${declaration?.transaction ? 'this form of ' : ''}${quoted(name ?? '')}`;
  return new MokvError('USAGE', `${what} is not allowed in a transaction`, {
    hint: "only get, set, delete, incr and ttl --set are supported; use 'txn' for conditions",
  });
}

/** Sends the operations and prints the result of each. */
async function execute(context: Run, success: readonly KeyOperation[]): Promise<void> {
  if (success.length === 0) return;
  const transaction = { compares: [], success, failure: [] };
  const { results } = await withClient(context, (client, call) =>
    txnUnlessErasing(client, transaction, call),
  );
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
