import { inChangeset } from '../../client/keys/changeset.ts';
import type { OperationResult } from '../../client/kv-api.ts';
import { isOutage } from '../../client/routing/call-errors.ts';
import { hintOf, MokvError } from '../../shared/errors.ts';
import { malformedInputError } from '../../shared/failures.ts';
import type { InputLine } from '../../shared/files/input.ts';
import { parseJsonRecord } from '../../shared/formats/json.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { limits as sizeLimits } from '../../shared/keys/size-limits.ts';
import { refusal } from '../../shared/safety-checks.ts';
import { jsonText } from '../../shared/text/quoted.ts';
import { hasBareJson, splitText } from '../../terminal/shell-words.ts';
import { rejectFullKeyInput } from '../advice/check-path.ts';
import { lostQuotesError } from '../advice/lost-quotes.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument } from '../framework/arguments/flags.ts';
import { readLines } from '../framework/arguments/read-input.ts';
import { noteFlag, parseIncrement } from '../framework/arguments/write-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { isGuarded } from '../framework/empty-values.ts';
import { exitCodeOf, ReportedExit } from '../framework/exit-codes.ts';
import {
  formatResultLine,
  missingKeyNote,
  toResultRecord,
} from '../framework/output/operation-output.ts';
import {
  BufferedOutput,
  formatStderrMessage,
  isJson,
  printNote,
  write,
} from '../framework/output/output.ts';
import type { KeyOperation } from '../framework/traits.ts';
import { ifExistsFlag, runOperation } from './shared/keys/key-operations.ts';
import { parseOperation } from './shared/keys/parse-operation.ts';

export const command = defineCommand({
  sentence: 'Run many independent operations concurrently; --timeout applies to each.',
  examples: [
    'mokv batch operations.txt',
    "printf 'set a 1\\nset b 2\\nget a\\n' | mokv batch",
    'mokv batch - -o ndjson < operations.ndjson',
  ],
  exitCodes: [0, 1, 2, 3, 4, 5, 6, 7],
  notes: `Each line is  set KEY VALUE,  get KEY,  delete KEY,  incr KEY [N]  (with shell quoting),
or JSON:
  {"op":"set","key":"a","value":"1","ttl":"30s","if_rev":7,"request_id":"job-1/7"}
  {"op":"set","key":"a","value_b64":"AP8=","if_absent":true}
  {"op":"delete","key":"a","if_value":"1"}    {"op":"incr","key":"n","by":5}
  {"op":"get","key":"a"}    {"op":"touch","key":"a","ttl":"1h"}
Results are printed one per line, in input order. Operations on the same key run in order.
A failed operation does not stop the others; the first failure determines the exit code.
A malformed line stops the batch, but the lines before it are still executed. So does an outage
that fails 1,024 operations in a row.`,
  arguments: [argument('[file]', 'file with one operation per line; reads stdin if omitted or -')],
  // One JSON document per input line.
  flags: [ifExistsFlag, noteFlag],
  schema: ({ z, operationResultShape }) =>
    z.object({
      line: z.number().describe('input line number, starting at 1'),
      ...operationResultShape,
    }),
  traits: { onClosedPipe },
  checkPaths: (run) => rejectFullKeyInput(run, 'batch'),
  action: runBatch,
});

function onClosedPipe(): never {
  throw new MokvError('OUTCOME_UNKNOWN', 'stdout was closed, so the batch may be incomplete', {
    hint: 'redirect the results to a file, or suppress them with -q',
  });
}

const limits = {
  /** Maximum concurrent operations, matching the server's per-client limit. */
  inFlightMax: 1024,
  /** Input and expected results of the operations that have not been printed yet. */
  heldBytesMax: 32 * 1024 * 1024,
  /** How much of a get's expected size remains after each smaller result. Small gets reach full speed in 3 round trips. */
  sizeDecay: 0.96,
} as const;

/** Runs operations concurrently and prints their results in input order. */
async function runBatch(run: Run<typeof ifExistsFlag>, file: string | undefined): Promise<void> {
  const printer = new ResultPrinter(run);
  const stoppedAt = await withClient(run, async (client, given) => {
    // Ignore errors here: if the cluster is unavailable, each operation reports its own failure.
    const call = await inChangeset(client, given).catch(() => given);
    const open: Promise<void>[] = [];
    const isFull = (): boolean =>
      open.length >= limits.inFlightMax || printer.heldBytes >= limits.heldBytesMax;
    // A guarded `set` can take several RPCs, so later operations on its key must wait to stay in order.
    const guarded = new Map<string, Promise<OperationResult>>();
    try {
      for await (const line of readLines(run, file, (text) => splitText(text).open)) {
        // Otherwise a long input would wait for one timeout after another.
        if (printer.outagesInRow >= limits.inFlightMax) return line.number;
        const operation = parseLine(line);
        const { key } = operation;
        if (guarded.has(key)) await guarded.get(key);
        let result = runOperation(run, client, operation, call).catch(asFailure);
        if (isGuarded(operation)) {
          result = result.finally(() => guarded.delete(key));
          guarded.set(key, result);
        }
        open.push(printer.print(line, operation, result));
        while (isFull()) await open.shift();
      }
      return undefined;
    } finally {
      await printer.end();
    }
  });
  if (run.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (stoppedAt !== undefined) {
    const message = `the cluster is unavailable, so line ${stoppedAt} and the later ones were not executed`;
    await write(run.stderr, formatStderrMessage(message, "check 'mokv status'"));
  }
  if (printer.firstFailure !== undefined) throw new ReportedExit(printer.firstFailure);
}

/** Throws USAGE with the line number if the line is malformed. */
function parseLine({ number, text }: InputLine): KeyOperation {
  try {
    return text.trimStart().startsWith('{')
      ? parseOperation(parseJsonRecord(text))
      : parseTextOperation(text);
  } catch (error) {
    throw malformedInputError(
      `line ${number}`,
      error,
      "see 'mokv batch --help'; the preceding lines were executed",
    );
  }
}

function parseTextOperation(text: string): KeyOperation {
  const { commands, open } = splitText(text);
  if (hasBareJson(text, commands)) throw lostQuotesError();
  const [words = [], ...others] = commands.filter((command) => command.length > 0);
  const [name, key = '', value, ...rest] = words.map((word) => word.value);
  const isSingleCommand = others.length === 0 && rest.length === 0 && open === undefined;
  if (isSingleCommand && name === 'set' && value !== undefined) {
    if (/^--(if-|ttl|keep-ttl|lease)/.test(text.slice(words[2]?.start))) throw flagAsValueError();
    return { type: 'set', key: checkKey(key), value: Buffer.from(value) };
  }
  if (isSingleCommand && name === 'incr')
    return { type: 'increment', key: checkKey(key), by: parseIncrement(value) };
  if (isSingleCommand && (name === 'get' || name === 'delete') && value === undefined) {
    return { type: name, key: checkKey(key) };
  }
  throw new MokvError('USAGE', 'invalid operation', {
    hint: 'expected set KEY VALUE, get KEY, delete KEY, incr KEY or a JSON object',
  });
}

function flagAsValueError(): MokvError {
  const hint = 'use a JSON line for conditions and TTLs, or quote the value';
  return refusal({ check: 'flag-as-value', message: 'the value is a flag of set', hint });
}

function asFailure(error: unknown): OperationResult {
  if (error instanceof MokvError) return { type: 'failure', error };
  throw error;
}

/** Prints results in input order. */
class ResultPrinter {
  /** The exit code of the first operation that failed. */
  firstFailure: number | undefined;
  heldBytes = 0;
  outagesInRow = 0;
  /** A result's size is unknown until it arrives, so assume the largest value at first, and then follow recent ones. */
  #expectedGetBytes: number = sizeLimits.valueBytesMax;
  readonly #run: Run;
  readonly #output: BufferedOutput;
  #printed: Promise<void> = Promise.resolve();
  #inFlight = 0;

  constructor(run: Run) {
    this.#run = run;

    this.#output = new BufferedOutput(run.stdout);
  }

  print(line: InputLine, operation: KeyOperation, result: Promise<OperationResult>): Promise<void> {
    const bytes = line.text.length + (operation.type === 'get' ? this.#expectedGetBytes : 0);
    this.#inFlight += 1;
    this.heldBytes += bytes;
    this.#printed = this.#printed.then(async () => {
      await this.#printResult(line.number, operation, await result);
      this.heldBytes -= bytes;
    });
    // The caller awaits this promise later; without a handler, an early rejection would crash the process.
    this.#printed.catch(() => undefined);
    return this.#printed;
  }

  async end(): Promise<void> {
    await this.#printed;
    await this.#output.flush();
  }

  async #printResult(
    number: number,
    operation: KeyOperation,
    result: OperationResult,
  ): Promise<void> {
    const { stdout, stderr, options } = this.#run;
    this.#inFlight -= 1;
    if (operation.type === 'get') {
      const decayed = Math.floor(this.#expectedGetBytes * limits.sizeDecay);
      this.#expectedGetBytes = Math.max(decayed, result.type === 'get' ? result.value.length : 0);
    }
    const isLost = result.type === 'failure' && isOutage(result.error);
    this.outagesInRow = isLost ? this.outagesInRow + 1 : 0;
    if (result.type === 'failure') {
      this.firstFailure ??= exitCodeOf(result.error.code, 'client');
      const hint = result.error.metadata.check && hintOf(result.error);
      await write(stderr, formatStderrMessage(`line ${number}: ${result.error.message}`, hint));
    }
    const note = missingKeyNote(operation, result);
    if (note) await printNote(this.#run, `line ${number}: ${note}`);
    if (isJson(options.output)) {
      const record = { line: number, ...toResultRecord(operation, result) };
      await this.#output.add(`${jsonText(record)}\n`);
    } else if (!options.quiet || result.type === 'get') {
      await this.#output.add(formatResultLine(result, stdout));
    }
    if (this.#inFlight === 0) await this.#output.flush();
  }
}
