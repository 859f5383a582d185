import type { Command } from 'commander';
import {
  checkMagic,
  readSnapshotFile,
  type SnapshotContents,
  snapshotData,
} from '../../api/snapshot-file.ts';
import { originRecord } from '../../api/snapshot-head.ts';
import { MokvError } from '../../shared/errors.ts';
import { count, formatBytes } from '../../shared/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConfirmOptions,
  type ConfirmOptions,
  confirm,
  requireAnswer,
} from '../arguments/confirm.ts';
import {
  addTransferOptions,
  type ClientCommandOptions,
  withTransferClient,
} from '../arguments/connection-options.ts';
import { withSpooledStdin } from '../arguments/read-input.ts';
import { addSubcommand, createGroup, refuseUnknownSubcommand } from '../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { type OutputOptions, printResult } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { createProgress } from '../output/progress.ts';
import {
  type SaveOptions,
  savedSnapshotSchema,
  saveSnapshot,
  snapshotOriginSchema,
} from './save-snapshot.ts';

/** `mokv snapshot`: saves and restores the whole store. */
export function register(program: Command, context: CommandContext): void {
  const snapshot = createGroup(program, 'snapshot', {
    sentence: 'Back the whole store up and restore it.',
    examples: [
      'mokv snapshot save backup.snap && mokv snapshot verify backup.snap',
      'mokv snapshot save - | gzip > backup.snap.gz',
      'mokv snapshot restore backup.snap --dry-run',
    ],
    exitCodes: [0, 2, 4, 5, 6, 7, 8, 9],
  });
  registerSave(snapshot, context);
  registerVerify(snapshot, context);
  registerInspect(snapshot, context);
  registerRestore(snapshot, context);
  refuseUnknownSubcommand(snapshot);
}

export const schemas: SchemasOf = (parts) => {
  const { z, revisionSchema } = parts;
  const contents = snapshotOriginSchema(parts).extend({
    key_bytes: z.number(),
    value_bytes: z.number(),
    expiring_keys: z.number(),
  });
  return {
    'snapshot save': { json: savedSnapshotSchema(parts) },
    'snapshot verify': { json: contents },
    'snapshot inspect': { json: contents },
    'snapshot restore': {
      json: z.object({
        rev: revisionSchema,
        keys: z.number().describe('that the store has now, or would have'),
        keys_before: z.number(),
        dry_run: z.boolean(),
      }),
    },
  };
};

function registerSave(snapshot: Command, context: CommandContext): void {
  const command = addSubcommand(snapshot, 'save', {
    sentence: 'Save all keys as they are at one revision; nothing stays behind when it fails.',
    examples: ['mokv snapshot save backup.snap', 'mokv snapshot save - | gzip > backup.snap.gz'],
    exitCodes: [0, 2, 4, 5, 6],
  });
  command.argument('<file>', 'where to; - writes it to stdout');
  command.option('--force', 'replace a file that is there');
  addOutputOptions(command);
  addTransferOptions(command);
  command.action((file: string, options: SaveOptions) => saveSnapshot(context, file, options));
}

function registerVerify(snapshot: Command, context: CommandContext): void {
  const command = addSubcommand(snapshot, 'verify', {
    sentence: 'Check digest, records and number of keys of a file; needs no cluster.',
    examples: ['mokv snapshot verify backup.snap', 'zcat backup.snap.gz | mokv snapshot verify -'],
    exitCodes: [0, 2, 8],
  });
  command.argument('<file>', 'what to check; - reads it from stdin');
  addOutputOptions(command);
  command.action((file: string, options: OutputOptions) => verifySnapshot(context, file, options));
}

function registerInspect(snapshot: Command, context: CommandContext): void {
  const command = addSubcommand(snapshot, 'inspect', {
    sentence: 'Show where a snapshot comes from and what it holds; needs no cluster.',
    examples: ['mokv snapshot inspect backup.snap', 'mokv snapshot inspect backup.snap -j'],
    exitCodes: [0, 2, 8],
  });
  command.argument('<file>', 'what to look at; - reads it from stdin');
  addOutputOptions(command);
  command.action((file: string, options: OutputOptions) => inspectSnapshot(context, file, options));
}

function registerRestore(snapshot: Command, context: CommandContext): void {
  const command = addSubcommand(snapshot, 'restore', {
    sentence: 'Replace everything in the store, on all nodes and at one revision.',
    examples: [
      'mokv snapshot restore backup.snap --dry-run',
      'mokv snapshot restore backup.snap',
      'zcat backup.snap.gz | mokv snapshot restore - -y',
    ],
    exitCodes: [0, 2, 4, 5, 6, 7, 8, 9],
  });
  command.argument('<file>', 'what to restore; - reads it from stdin');
  command.option('--dry-run', 'have the server check everything, and change nothing');
  addConfirmOptions(command);
  addOutputOptions(command);
  addTransferOptions(command);
  command.action((file: string, options: RestoreOptions) =>
    restoreSnapshot(context, file, options),
  );
}

interface RestoreOptions extends ClientCommandOptions, ConfirmOptions {
  readonly dryRun?: boolean;
}

/** Throws UNHEALTHY when the file is damaged. */
async function verifySnapshot(
  context: CommandContext,
  file: string,
  options: OutputOptions,
): Promise<void> {
  const contents = await withFile(context, file, (path) => examined(context, options, path));
  await printResult(context, options, {
    text: escapeLine(`OK: ${nameOf(file)} has ${summaryOf(contents)}`),
    record: contentsRecord(contents),
  });
}

async function inspectSnapshot(
  context: CommandContext,
  file: string,
  options: OutputOptions,
): Promise<void> {
  const contents = await withFile(context, file, (path) => examined(context, options, path));
  const { origin, fileBytes, keyBytes, valueBytes, expiringKeys } = contents;
  const rows = [
    ['from', `${origin.nodeId}, mokv ${origin.version}`],
    ['taken', new Date(origin.timeMs).toISOString()],
    ['revision', `${origin.revision}`],
    ['log', `entry ${origin.index} of term ${origin.term}`],
    ['keys', `${origin.keys}, ${expiringKeys} of them with an end`],
    ['size', `keys ${formatBytes(keyBytes)}, values ${formatBytes(valueBytes)}`],
    ['file', formatBytes(fileBytes)],
  ] as const;
  await printResult(context, options, {
    text: rows.map(([name, text]) => escapeLine(`${`${name}:`.padEnd(10)}${text}`)).join('\n'),
    record: contentsRecord(contents),
  });
}

/** Reads the whole file before it asks the user or sends anything. */
async function restoreSnapshot(
  context: CommandContext,
  file: string,
  options: RestoreOptions,
): Promise<void> {
  if (!options.dryRun) requireAnswer(context, options, 'replacing all keys');
  await withFile(context, file, async (path) => {
    const contents = await examined(context, options, path);
    if (!options.dryRun && !options.yes) await confirmRestore(context, options, contents);
    await restore(context, options, { path, contents });
  });
}

async function confirmRestore(
  context: CommandContext,
  options: RestoreOptions,
  contents: SnapshotContents,
): Promise<void> {
  const { keys, revision } = await withTransferClient(context, options, ({ cluster }, call) =>
    cluster.leaderStatus(call),
  );
  const now = `all ${count(keys, 'key')} of revision ${revision}`;
  await confirm(context, options, `Replace ${now} by ${summaryOf(contents)}?`);
}

async function restore(
  context: CommandContext,
  options: RestoreOptions,
  { path, contents }: { readonly path: string; readonly contents: SnapshotContents },
): Promise<void> {
  const dryRun = options.dryRun ?? false;
  const label = dryRun ? 'checking' : 'restoring';
  const task = { label, unit: 'bytes', total: contents.fileBytes } as const;
  const progress = createProgress(context, options, task);
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const data of snapshotData(path)) {
      progress.add(data.length);
      yield data;
    }
  }
  const snapshot = { read, digest: contents.digest };
  const answer = await withTransferClient(context, options, ({ cluster }, call) =>
    cluster.restoreSnapshot(snapshot, { ...call, dryRun }),
  ).finally(() => progress.end());
  const { revision, keys, keysBefore } = answer;
  const text = dryRun
    ? `would replace ${count(keysBefore, 'key')} by ${count(keys, 'key')} of revision ${contents.origin.revision}`
    : `OK rev ${revision}: ${count(keys, 'key')} in place of ${keysBefore}`;
  const record = { rev: revision, keys, keys_before: keysBefore, dry_run: dryRun };
  await printResult(context, options, { text, record });
}

/** Reports a CORRUPT file as UNHEALTHY, because these commands check whether the file is whole. */
export async function examined(
  context: CommandContext,
  options: OutputOptions,
  path: string,
): Promise<SnapshotContents> {
  const progress = createProgress(context, options, { label: 'reading', unit: 'bytes' });
  try {
    return await readSnapshotFile(path, (bytes) => progress.add(bytes));
  } catch (error) {
    throw error instanceof MokvError && error.code === 'CORRUPT' ? unhealthy(error) : error;
  } finally {
    progress.end();
  }
}

function unhealthy(error: MokvError): MokvError {
  return new MokvError('UNHEALTHY', error.message, { hint: error.hint, cause: error });
}

/** Keeps the data of a pipe in a temporary file while `use` runs. */
export function withFile<Result>(
  context: CommandContext,
  file: string,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  return file === '-'
    ? withSpooledStdin(context, (head) => checkMagic(head, 'stdin'), use)
    : use(file);
}

function nameOf(file: string): string {
  return file === '-' ? 'stdin' : file;
}

export function summaryOf({ origin }: SnapshotContents): string {
  const date = new Date(origin.timeMs).toISOString();
  return `${count(origin.keys, 'key')} of revision ${origin.revision}, taken from ${origin.nodeId} on ${date}`;
}

function contentsRecord(contents: SnapshotContents): object {
  const { origin, fileBytes, keyBytes, valueBytes, expiringKeys } = contents;
  return {
    ...originRecord(origin),
    file_bytes: fileBytes,
    key_bytes: keyBytes,
    value_bytes: valueBytes,
    expiring_keys: expiringKeys,
  };
}
