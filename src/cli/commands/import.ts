import { inChangeset } from '../../client/keys/changeset.ts';
import type { ImportedItem, ImportResult } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, wrapError } from '../../shared/failures.ts';
import { isStream } from '../../shared/files/stream-file.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { count } from '../../shared/text/quantity.ts';
import { exportFormats, isConfigFileName } from '../../trees/formats/file-format.ts';
import { readJsonRecords, rejectFailedExport } from '../../trees/formats/json-records.ts';
import { ExportReader } from '../../trees/formats/read-export.ts';
import { describeUntyped } from '../../trees/plan/read-target.ts';
import { checkSiblings } from '../../trees/plan/sibling-trees.ts';
import { endsMidSegment } from '../../trees/tree-prefix.ts';
import { rejectFullKeyInput } from '../advice/check-path.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import { openInput } from '../framework/arguments/read-input.ts';
import { noteFlag } from '../framework/arguments/write-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { printResult, printWarning } from '../framework/output/output.ts';
import { createProgress } from '../framework/output/progress.ts';
import { checkSafety, warnOrRefuse } from '../framework/safety.ts';
import { siblingsFlag } from './shared/trees/tree-flags.ts';

const flags = [
  flag('--prefix <prefix>', 'prefix to prepend to every key'),
  flag('--format <format>', 'input format (detected by default)').choices(exportFormats),
  flag('--if-absent', 'skip keys that already exist'),
  siblingsFlag,
  flag('--dry-run', 'validate the file and report what would be written'),
  noteFlag,
];

export const command = defineCommand({
  sentence: 'Import keys from an export; an interrupted import is not rolled back.',
  examples: [
    'mokv import app.ndjson',
    'mokv import app.ndjson --prefix copy/ --dry-run',
    'mokv -c old export app/ | mokv -c new import - --if-absent',
    'consul kv export app/ | mokv import -',
    "etcdctl get '' --prefix -w json | mokv import -",
  ],
  exitCodes: [0, 2, 5, 6, 7],
  notes: `The JSON may be pretty-printed, an array, or one key per line. Leased and expired keys, Consul flags
and non-UTF-8 keys are skipped and reported on stderr. Non-UTF-8 keys also cause exit code 2.`,
  arguments: [argument('<file>', 'mokv, Consul or etcd export, or - for stdin')],
  flags,
  connection: 'transfer',
  schema: ({ z, revisionSchema }) =>
    z.object({
      written: z.number(),
      skipped: z.number().describe('existing keys skipped by --if-absent'),
      leased: z.number().describe('keys skipped because they are attached to a lease'),
      rev: revisionSchema,
      dry_run: z.literal(true).optional().describe('nothing was written'),
    }),
  checkPaths: (run) => {
    const hint =
      "add '--prefix .' to import the keys into this folder, or '--prefix ~' to keep their names";
    if (run.options.prefix === undefined) rejectFullKeyInput(run, 'import', hint);
  },
  action: importKeys,
});

async function importKeys(run: Run<typeof flags>, file: string): Promise<void> {
  const { ifAbsent, dryRun = false } = run.options;
  const progress = createProgress(run, { label: 'importing', unit: 'keys' });
  const reader = new ExportReader(run.options.format);
  let sent = 0;
  let processed = 0;
  let untyped = 0;
  // Once keys have been sent, answering no could not leave the store unchanged.
  const onRisk = (risk: Risk) => (sent === 0 ? checkSafety : warnOrRefuse)(run, risk);
  async function* batches(keepsTypes: boolean): AsyncGenerator<ImportedItem[], void, void> {
    await checkFile(run, file);
    for await (const read of reader.items(readJsonRecords(openInput(run, file)), onRisk)) {
      if (!keepsTypes) untyped += read.filter(({ valueType }) => valueType).length;
      // Without its type, a marker would be delivered as an empty value.
      const items = keepsTypes ? read : read.filter((item) => !isMarker(item));
      yield withPrefix(run, items);
      progress.add(items.length);
      sent += items.length;
    }
  }
  const isRefusal = ({ metadata }: MokvError): boolean => sent === 0 && Boolean(metadata.check);
  const onProgress = (done: { readonly sent: number }): void => {
    processed = dryRun ? 0 : done.sent;
  };
  const result = await withClient(run, async (client, call) => {
    const write = dryRun ? call : await inChangeset(client, call);
    const keepsTypes = await client.recordsValueTypes(call);
    const options = { ...write, ifAbsent, dryRun, onProgress };
    return client.import(batches(keepsTypes), options).catch((error: unknown) => {
      const written = error instanceof MokvError ? Number(error.metadata.written) : 0;
      if (error instanceof MokvError && written > 0)
        throw wrapError(error, { message: `${error.message}; ${count(written, 'key')} imported` });
      if (!hasCode(error, 'USAGE') || isRefusal(error)) throw error;
      if (!reader.hasKeys) throw withApplyHint(run, error, file);
      // The client reports an error in the input only between batches, so the count is exact.
      const message = `${error.message}; ${count(processed, 'key')} imported before this error`;
      throw wrapError(error, { message });
    });
  }).finally(() => progress.end());
  await print(run, result, reader.leased.count);
  for (const note of reader.notes()) await printWarning(run, note);
  if (untyped > 0) await printWarning(run, describeUntyped(untyped));
  reader.rejectBinaryKeys();
}

function withPrefix(run: Run<typeof flags>, items: ImportedItem[]): ImportedItem[] {
  const { prefix } = run.options;
  if (!prefix) return items;
  const prefixed = items.map((item) => ({ ...item, key: checkKey(`${prefix}${item.key}`) }));
  warnOrRefuse(run, ...checkSiblings(prefix, prefixed, run.options));
  return prefixed;
}

function withApplyHint(run: Run<typeof flags>, error: MokvError, file: string): MokvError {
  if (!isConfigFileName(file)) return error;
  const { prefix } = run.options;
  const apply = sh`mokv apply ${file} --prefix=${prefix ? relativeKeyPath(run, prefix) : undefined}`;
  const hint = advice`import only reads exports; for a config file, run: ${apply}`;
  return wrapError(error, { hint });
}

/**
 * Finds a failed or truncated export, or a key outside the prefix's folder, before any write. Only the latter needs the
 * file to be parsed, which costs four times as much as splitting it.
 */
async function checkFile(run: Run<typeof flags>, file: string): Promise<void> {
  if (file === '-' || (await isStream(file))) return;
  const { prefix = '', format, includeSiblings } = run.options;
  const batches = readJsonRecords(openInput(run, file));
  if (endsMidSegment(prefix) && !includeSiblings) {
    for await (const items of new ExportReader(format).items(batches, () => undefined))
      withPrefix(run, items);
    return;
  }
  for await (const records of batches) {
    for (const record of records) {
      // The reader has better errors for a file that is not an export.
      if (!record.text.startsWith('{')) return;
      rejectFailedExport(record);
    }
  }
}

async function print(
  run: Run<typeof flags>,
  { written, skipped, revision }: ImportResult,
  leased: number,
): Promise<void> {
  const { dryRun } = run.options;
  const parts = [
    ...(skipped === 0 ? [] : [`${skipped} left as they were`]),
    ...(leased === 0 ? [] : [`${leased} of leases left out`]),
    ...(dryRun ? [] : [`rev ${revision}`]),
  ];
  const done = `${dryRun ? 'would write' : 'OK'} ${count(written, 'key')}`;
  await printResult(run, {
    text: [done, ...parts].join(', '),
    record: { written, skipped, leased, rev: revision, dry_run: dryRun },
  });
}
