import { type Command, Option } from 'commander';
import type { CallOptions, Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count, formatTtl } from '../../../shared/quantity.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { plain } from '../../../terminal/styled-text.ts';
import { addConfirmOptions, type ConfirmOptions, requireAnswer } from '../../arguments/confirm.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { parseTtl } from '../../arguments/flags.ts';
import {
  addRequestIdOption,
  addRevisionCondition,
  doneText,
  type RequestIdOptions,
  revisionCondition,
} from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { BufferedOutput, isJson, printNote, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { alignedRows, renderKey } from '../../output/value-output.ts';
import {
  addSelectionOptions,
  keysNotFound,
  noneSelected,
  type Selection,
  type SelectionOptions,
  selectionInsteadOf,
} from '../key-selection.ts';
import { LeftOutKeys } from '../left-out-keys.ts';
import { changeSelected } from './change-selected.ts';

interface TtlOptions
  extends ClientCommandOptions,
    SelectionOptions,
    ConfirmOptions,
    RequestIdOptions {
  readonly set?: number;
  readonly clear?: boolean;
  readonly ifRev?: number;
}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('ttl').argument('[key]', 'key to look at');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Print how long a key stays, in whole seconds or "never", or change that.',
    examples: [
      'mokv ttl session/7',
      'mokv ttl session/7 --set 30m',
      'mokv ttl session/7 --clear',
      'mokv ttl --prefix session/',
      'mokv ttl --prefix cache/ --set 1m -y',
    ],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  });
  addSelectionOptions(command, 'all keys that start with this');
  command.option(
    '--set <duration>',
    'let it end after this time, e.g. 30s or 7d, or before with its lease',
    parseTtl,
  );
  command.addOption(
    new Option('--clear', 'let it stay, and take it from its lease').conflicts('set'),
  );
  addRevisionCondition(command);
  addRequestIdOption(command);
  addConfirmOptions(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((key: string | undefined, options: TtlOptions) => ttl(context, key, options));
}

/** One document for each key, or one for the change of several. */
export const schemas: SchemasOf = ({ z, keySchema, revisionSchema, unixMs }) => ({
  ttl: {
    json: z.object({
      key: keySchema.optional().describe('absent after a change under --prefix or --match'),
      changed: z.number().optional().describe('how many keys that changed'),
      rev: revisionSchema,
      ttl_ms: z
        .number()
        .optional()
        .describe(
          'how long the key stays; absent: for ever, or as long as a lease that you may not see',
        ),
      expires_at_ms: unixMs.optional(),
      lease_id: z.string().optional().describe('the lease that it ends with'),
    }),
  },
});

async function ttl(
  context: CommandContext,
  key: string | undefined,
  options: TtlOptions,
): Promise<void> {
  const selection = selectionInsteadOf(key === undefined ? [] : [key], options);
  const ttlMs = options.clear ? 0 : options.set;
  if (selection === undefined) {
    return ttlMs === undefined
      ? show(context, key ?? '', options)
      : change(context, key ?? '', ttlMs, options);
  }
  if (options.ifRev !== undefined || options.requestId !== undefined) {
    throw new MokvError('USAGE', '--if-rev and --request-id are about one key');
  }
  return ttlMs === undefined
    ? showSelected(context, selection, options)
    : changeAll(context, selection, ttlMs, options);
}

async function change(
  context: CommandContext,
  key: string,
  ttlMs: number,
  options: TtlOptions,
): Promise<void> {
  const write = { condition: revisionCondition(options.ifRev), requestId: options.requestId };
  const { revision, expiresAtMs, remainingMs } = await withClient(
    context,
    options,
    (client, call) =>
      client.touch(key, ttlMs, { ...call, ...write }).catch((error: unknown) => {
        throw isNotFound(error) ? keysNotFound('ttl', [key]) : error;
      }),
  );
  const record = { key, rev: revision, expires_at_ms: expiresAtMs, ttl_ms: remainingMs };
  await printResult(context, options, { text: doneText(revision), record });
}

async function changeAll(
  context: CommandContext,
  selection: Selection,
  ttlMs: number,
  options: TtlOptions,
): Promise<void> {
  if (selection.range.prefix === undefined && selection.matching.match === undefined) {
    throw new MokvError('USAGE', 'the prefix is empty: every key starts with it', {
      hint: "to change all keys say --match '*'",
    });
  }
  requireAnswer(context, options, 'changing a range');
  const fate = ttlMs === 0 ? 'stay for ever' : `end in ${formatTtl(ttlMs)}`;
  const { changed, revision } = await changeSelected(context, options, {
    selection,
    questionOf: (keys) => `Let ${keys} ${fate}?`,
    operationOf: (key) => ({ type: 'touch', key, ttlMs }),
    done: 'changed',
  });
  if (changed === 0) throw noneSelected('ttl', selection);
  const text = `OK ${count(changed, 'key')} changed, rev ${revision}`;
  await printResult(context, options, { text, record: { changed, rev: revision } });
}

async function show(context: CommandContext, key: string, options: TtlOptions): Promise<void> {
  const [item, leases] = await withClient(context, options, async (client, call) => {
    const found = await client.find(key, call);
    if (found === undefined) throw keysNotFound('ttl', [key]);
    const { leaseId } = found;
    return [
      found,
      leaseId === 0 ? noLeases : await leaseTimes(client, { ...call, leaseId }),
    ] as const;
  });
  // --quiet only hides the result of a change, not the answer to a question.
  await printResult(context, { ...options, quiet: false }, answerOf(item, leases));
  if (item.leaseId !== 0) {
    await printNote(
      context,
      options,
      `it ends with lease ${item.leaseId}, which may be kept alive`,
    );
  }
  if (options.ifRev !== undefined) {
    await printNote(context, options, '--if-rev has no effect without --set or --clear');
  }
}

async function showSelected(
  context: CommandContext,
  selection: Selection,
  options: TtlOptions,
): Promise<void> {
  const { stdout } = context;
  const output = new BufferedOutput(stdout);
  const leftOut = new LeftOutKeys(context, options);
  const rows = await alignedRows(options, context);
  const print = (key: string, { text, record }: ReturnType<typeof answerOf>): Promise<void> => {
    if (rows !== undefined) return rows.add(plain(key, 'strong'), text);
    const line = `${renderKey(key, options, stdout)}\t${text}`;
    return output.add(`${isJson(options.output) ? jsonText(record) : line}\n`);
  };
  let leases: LeaseTimes | undefined;
  let isEmpty = true;
  await withClient(context, options, async (client, call) => {
    const read = { ...call, ...selection.matching, keysOnly: true };
    for await (const item of client.rangeAll(selection.range, read)) {
      if (item.type === 'group') continue;
      if (!(await leftOut.admits({ ...item, hasFields: true }))) continue;
      if (item.leaseId !== 0) leases ??= await leaseTimes(client, call);
      await print(item.key, answerOf(item, leases ?? noLeases));
      isEmpty = false;
    }
  }).finally(() => (rows ?? output).flush());
  leftOut.end();
  if (isEmpty) throw noneSelected('ttl', selection);
}

/** The milliseconds that leases have left, by their ids. */
type LeaseTimes = ReadonlyMap<number, number>;

const noLeases: LeaseTimes = new Map();

/** Leaves out a lease that the user may not see. */
async function leaseTimes(
  client: KvClient,
  call: CallOptions & { readonly leaseId?: number },
): Promise<LeaseTimes> {
  try {
    return new Map((await client.leases(call)).map(({ id, remainingMs = 0 }) => [id, remainingMs]));
  } catch (error) {
    if (isNotFound(error)) return noLeases;
    throw error;
  }
}

/** A key ends with its own time or with its lease, whichever comes first. */
function answerOf(
  { key, modRevision, expiresAtMs, remainingMs, leaseId }: Item,
  leases: LeaseTimes,
) {
  const ends = [remainingMs, leases.get(leaseId)].filter((ms) => ms !== undefined);
  const left = ends.length === 0 ? undefined : Math.min(...ends);
  const lease = leaseId === 0 ? undefined : `${leaseId}`;
  const endless = lease === undefined ? 'never' : 'unknown';
  return {
    text: left === undefined ? endless : `${Math.ceil(left / 1000)}`,
    record: { key, rev: modRevision, ttl_ms: left, expires_at_ms: expiresAtMs, lease_id: lease },
  };
}

function isNotFound(error: unknown): boolean {
  return error instanceof MokvError && error.code === 'NOT_FOUND';
}
