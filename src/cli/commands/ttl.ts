import type { CallOptions, Item } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure } from '../../shared/failures.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { count, formatTtl } from '../../shared/text/quantity.ts';
import { plain } from '../../terminal/styled-text.ts';
import { folderHint } from '../advice/folder-hint.ts';
import { allowPartialFlag, warnIfRestricted } from '../advice/restricted-reads.ts';
import { confirmFlags, requireConfirmable } from '../framework/arguments/confirm.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag, type OptionsOf, parseTtl } from '../framework/arguments/flags.ts';
import {
  emptySelectionError,
  keysNotFound,
  parseKeySelection,
  requireAllFlag,
  type Selection,
  selectionFlags,
} from '../framework/arguments/key-selection.ts';
import {
  ifRevFlag,
  noteFlag,
  requestIdFlag,
  revisionCondition,
} from '../framework/arguments/write-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import {
  formatWriteResult,
  printData,
  printNote,
  printResult,
} from '../framework/output/output.ts';
import { warnOrRefuse } from '../framework/safety.ts';
import { changeSelected } from './shared/keys/change-selected.ts';
import { RecordPrinter } from './shared/keys/record-printer.ts';

const flags = [
  ...selectionFlags('select all keys with this prefix'),
  flag('--all', 'select all keys in the cluster').conflicts('prefix'),
  flag(
    '--set <duration>',
    'set the TTL, e.g. 30s or 7d; a lease can still expire the key sooner',
    parseTtl,
  ),
  flag('--clear', 'remove the TTL and detach the key from its lease').conflicts('set'),
  allowPartialFlag,
  ifRevFlag,
  requestIdFlag,
  ...confirmFlags,
  noteFlag,
];

export const command = defineCommand({
  sentence: `Show a key's remaining TTL in seconds (or "never"), or change it.`,
  examples: [
    'mokv ttl session/7',
    'mokv ttl session/7 --set 30m',
    'mokv ttl session/7 --clear',
    'mokv ttl --prefix session/',
    'mokv ttl --prefix cache/ --set 1m -y',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  arguments: [argument('[key]', 'key to inspect or change')],
  flags,
  // One JSON document per key, or a single summary for a bulk change.
  schema: ({ z, keySchema, revisionSchema, unixMs }) =>
    z.object({
      key: keySchema.optional().describe('omitted for changes made with --prefix or --match'),
      changed: z.number().optional().describe('number of keys changed'),
      rev: revisionSchema,
      ttl_ms: z
        .number()
        .optional()
        .describe('remaining TTL; omitted if the key never expires or you cannot view its lease'),
      expires_at_ms: unixMs.optional(),
      lease_id: z.string().optional().describe('lease that the key is attached to'),
    }),
  traits: ({ set, clear }) => ({ changesData: Boolean(set || clear), isPaged: true }),
  transaction: {
    flags: ['--set', '--clear'],
    operations: ({ options }, key: string = '') => {
      const ttlMs = newTtl(options);
      return ttlMs === undefined ? [] : [{ type: 'touch', key: checkKey(key), ttlMs }];
    },
  },
  action: ttl,
});

function newTtl({ set, clear }: OptionsOf<typeof flags>): number | undefined {
  return clear ? 0 : set;
}

async function ttl(run: Run<typeof flags>, key: string | undefined): Promise<void> {
  const { options } = run;
  const match = options.match ?? (options.all ? '*' : undefined);
  const selection = parseKeySelection(key === undefined ? [] : [key], { ...options, match });
  const ttlMs = newTtl(options);
  if (selection === undefined) {
    return ttlMs === undefined ? show(run, key ?? '') : change(run, key ?? '', ttlMs);
  }
  if (options.ifRev !== undefined || options.requestId !== undefined) {
    throw new MokvError('USAGE', '--if-rev and --request-id require a single key');
  }
  return ttlMs === undefined ? showSelected(run, selection) : changeAll(run, selection, ttlMs);
}

async function change(run: Run<typeof flags>, key: string, ttlMs: number): Promise<void> {
  const { ifRev, requestId } = run.options;
  const write = { condition: revisionCondition(ifRev), requestId };
  const { revision, expiresAtMs, remainingMs } = await withClient(run, (client, call) =>
    client.touch(key, ttlMs, { ...call, ...write }).catch(async (error: unknown) => {
      throw hasCode(error, 'NOT_FOUND') ? await notFound(run, client, call, key) : error;
    }),
  );
  const record = { key, rev: revision, expires_at_ms: expiresAtMs, ttl_ms: remainingMs };
  await printResult(run, { text: formatWriteResult(revision), record });
}

async function notFound(
  run: Run<typeof flags>,
  client: KvClient,
  call: CallOptions,
  key: string,
): Promise<MokvError> {
  const { set, clear } = run.options;
  const ttl = set && (set % 1000 === 0 ? `${set / 1000}s` : `${set}ms`);
  const suggest = (folder: string) =>
    advice`${sh`mokv ttl --prefix=${folder} --set=${ttl}`}${clear ? ' --clear' : ''}`;
  const hint = await folderHint(run, client, call, { keys: [key], suggest });
  return keysNotFound(run, 'ttl', [key], hint);
}

async function changeAll(
  run: Run<typeof flags>,
  selection: Selection,
  ttlMs: number,
): Promise<void> {
  requireAllFlag(run.options, selection);
  requireConfirmable(run, 'changing the TTL of multiple keys');
  const expiry = ttlMs === 0 ? 'never expire' : `expire in ${formatTtl(ttlMs)}`;
  const { changed, revision } = await changeSelected(run, {
    selection,
    buildPrompt: (keys) => `Set ${keys} to ${expiry}?`,
    buildOperation: (key) => ({ type: 'touch', key, ttlMs }),
    done: 'changed',
  });
  if (changed === 0) throw emptySelectionError(run, 'ttl', selection);
  const text = `OK ${count(changed, 'key')} changed, rev ${revision}`;
  await printResult(run, { text, record: { changed, rev: revision } });
}

async function show(run: Run<typeof flags>, key: string): Promise<void> {
  if (run.options.ifRev !== undefined) {
    const message = '--if-rev has no effect without --set or --clear';
    warnOrRefuse(run, { check: 'unused-flag', message, hint: 'add one of them, or omit --if-rev' });
  }
  const [item, leases] = await withClient(run, async (client, call) => {
    const found = await client.find(key, call);
    if (found === undefined) throw await notFound(run, client, call, key);
    const { leaseId } = found;
    return [
      found,
      leaseId === 0 ? noLeases : await leaseTimes(client, { ...call, leaseId }),
    ] as const;
  });
  await printData(run, formatTtlResult(item, leases));
  if (item.leaseId !== 0) {
    await printNote(run, `the key is attached to lease ${item.leaseId}, which may be renewed`);
  }
}

async function showSelected(run: Run<typeof flags>, selection: Selection): Promise<void> {
  const printer = new RecordPrinter(run);
  let leases: LeaseTimes | undefined;
  await withClient(run, async (client, call) => {
    const read = {
      ...call,
      ...selection.matching,
      ...warnIfRestricted(run, selection.range),
      keysOnly: true,
    };
    for await (const item of client.rangeAll(selection.range, read)) {
      if (item.type === 'group') continue;
      const { key, rawKey, leaseId } = item;
      if (leaseId !== 0) leases ??= await leaseTimes(client, call);
      const { text, record } = formatTtlResult(item, leases ?? noLeases);
      const row = () => [plain(key, 'strong'), text] as const;
      await printer.add({ key, rawKey, after: text, json: () => record, row });
    }
  }).finally(() => printer.flush());
  printer.skipped.end();
  if (printer.count === 0) throw emptySelectionError(run, 'ttl', selection);
}

/** Remaining TTL in milliseconds, by lease ID. */
type LeaseTimes = ReadonlyMap<number, number>;

const noLeases: LeaseTimes = new Map();

/** Reads lease TTLs, omitting leases that the user can't view. */
async function leaseTimes(
  client: KvClient,
  call: CallOptions & { readonly leaseId?: number },
): Promise<LeaseTimes> {
  const leases = await orFailure(client.leases(call), ['NOT_FOUND']);
  if (leases instanceof MokvError) return noLeases;
  return new Map(leases.map(({ id, remainingMs = 0 }) => [id, remainingMs]));
}

/** The effective TTL is the smaller of the key's own TTL and its lease's. */
function formatTtlResult(
  { key, modRevision, expiresAtMs, remainingMs, leaseId }: Item,
  leases: LeaseTimes,
) {
  const ttls = [remainingMs, leases.get(leaseId)].filter((ms) => ms !== undefined);
  const left = ttls.length === 0 ? undefined : Math.min(...ttls);
  const lease = leaseId === 0 ? undefined : `${leaseId}`;
  const fallbackText = lease === undefined ? 'never' : 'unknown';
  return {
    text: left === undefined ? fallbackText : `${Math.ceil(left / 1000)}`,
    record: { key, rev: modRevision, ttl_ms: left, expires_at_ms: expiresAtMs, lease_id: lease },
  };
}
