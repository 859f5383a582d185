import type { Command } from 'commander';
import type { Item } from '../../../client/kv-api.ts';
import type { Item as StoredItem } from '../../../node/kv/items.ts';
import { snapshotParts } from '../../../node/server/administration/save-snapshot.ts';
import {
  type ByteString,
  byteStringOfText,
  bytesOf,
  isText,
  textOf,
} from '../../../shared/byte-string.ts';
import { formatBytes } from '../../../shared/quantity.ts';
import { version } from '../../../shared/version.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  addSubcommand,
  createGroup,
  refuseUnknownSubcommand,
} from '../../arguments/subcommands.ts';
import {
  type SaveFileOptions,
  savedSnapshotSchema,
  saveParts,
} from '../../cluster/save-snapshot.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { exportedLine } from '../../keys/files/export.ts';
import { LeftOutKeys } from '../../keys/left-out-keys.ts';
import { BufferedOutput, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addPlaceOptions,
  clusterRecord,
  type DataOptions,
  type DataSummary,
  dataOf,
  dataSchemaParts,
  placeText,
} from './directory.ts';
import { recoverSchemas, registerRecover } from './recover.ts';
import { registerRestore, restoreSchemas } from './restore.ts';

/** `mokv data`: works with the data directory of a node that does not run. */
export function register(program: Command, context: CommandContext): void {
  const data = createGroup(program, 'data', {
    sentence:
      'Read the data directory of a stopped node, recover a cluster from it, or restore a backup.',
    examples: [
      'mokv data info',
      'mokv data save backup.snap --data-dir /var/lib/mokv',
      'mokv data recover --data-dir /var/lib/mokv',
    ],
    exitCodes: [0, 1, 2, 4, 8, 9],
  });
  registerInfo(data, context);
  registerExport(data, context);
  registerSave(data, context);
  registerRestore(data, context);
  registerRecover(data, context);
  refuseUnknownSubcommand(data);
}

export const schemas: SchemasOf = (parts) => {
  const { z, addressedSchema, exportedKeySchema, revisionSchema, unixMs } = parts;
  const { place, cluster } = dataSchemaParts(parts);
  const info = z.object({
    node: z.string().describe('whose data it is'),
    cluster: cluster.nullable().describe('null: it has no id'),
    last: place.describe('entry of the log: the disk with the highest term, then index, has most'),
    commit_index: z.number().describe('known to be committed; what is behind it may be, too'),
    snapshot: place.nullable().describe('the last entry in it; null: none'),
    store: z
      .object({ keys: z.number(), bytes: z.number(), revision: revisionSchema })
      .describe('with every entry of the log applied'),
    last_write_ms: unixMs.nullable().describe('by the clock of the leader; null: unknown'),
    servers: z.array(addressedSchema.extend({ voter: z.boolean() })),
  });

  return {
    'data info': { json: info },
    'data export': { json: exportedKeySchema },
    'data save': { json: savedSnapshotSchema(parts) },
    ...restoreSchemas(parts),
    ...recoverSchemas(parts),
  };
};

function registerInfo(data: Command, context: CommandContext): void {
  const command = addSubcommand(data, 'info', {
    sentence: 'Show whose data it is, how far its log reaches, and what the store has then.',
    examples: ['mokv data info', 'mokv data info --data-dir /var/lib/mokv -j'],
    exitCodes: [0, 1, 2],
  });
  const comparison =
    'Of several disks of a cluster, the one whose last entry has the highest term, then index, has most.';
  command.addHelpText('after', `\n${comparison}`);
  addPlaceOptions(command);
  addOutputOptions(command);
  command.action((options: DataOptions) => showData(context, options));
}

function registerExport(data: Command, context: CommandContext): void {
  const command = addSubcommand(data, 'export', {
    sentence: "Print keys as 'mokv export' does.",
    examples: ['mokv data export > all.ndjson', 'mokv data export app/ | mokv -c new import -'],
    exitCodes: [0, 1, 2],
  });
  command.argument('[prefix]', 'only keys that start with this', '');
  addPlaceOptions(command);
  addOutputOptions(command, ['json', 'ndjson']);
  command.action((prefix: string, options: DataOptions) => exportData(context, prefix, options));
}

function registerSave(data: Command, context: CommandContext): void {
  const command = addSubcommand(data, 'save', {
    sentence: "Save all keys as 'mokv snapshot save' does, for 'mokv snapshot restore'.",
    examples: ['mokv data save backup.snap', 'mokv data save - | gzip > backup.snap.gz'],
    exitCodes: [0, 1, 2, 4],
  });
  command.argument('<file>', 'where to; - writes it to stdout');
  command.option('--force', 'replace a file that is there');
  addPlaceOptions(command);
  addOutputOptions(command);
  command.action((file: string, options: DataOptions & SaveFileOptions) =>
    saveData(context, file, options),
  );
}

async function showData(context: CommandContext, options: DataOptions): Promise<void> {
  const data = await dataOf(context, options);
  await printResult(context, options, { text: dataText(data), record: dataRecord(data) });
}

async function exportData(
  context: CommandContext,
  prefix: string,
  options: DataOptions,
): Promise<void> {
  const { store } = await dataOf(context, options);
  const output = new BufferedOutput(context.stdout);
  const leftOut = new LeftOutKeys({ ...context, options });
  const start = byteStringOfText(prefix);
  for (const [key, item] of store.view().entries(start)) {
    if (!key.startsWith(start)) break;
    await output.add(await exportedLine(itemOf(key, item), leftOut, Date.now()));
  }
  await output.flush();
  leftOut.end();
}

async function saveData(
  context: CommandContext,
  file: string,
  options: DataOptions & SaveFileOptions,
): Promise<void> {
  await saveParts(context, file, options, async (take) => {
    const { store, nodeId, last } = await dataOf(context, options);
    const source = { nodeId, version, term: last.term, timeMs: Date.now() };
    return take(snapshotParts(store.view(), source));
  });
}

function itemOf(key: ByteString, { value, expiresAtMs, ...rest }: StoredItem): Item {
  const expiry = expiresAtMs === 0 ? undefined : expiresAtMs;
  const raw = isText(key) ? {} : { rawKey: bytesOf(key) };
  return { ...rest, ...raw, key: textOf(key), value: bytesOf(value), expiresAtMs: expiry };
}

function dataText(data: DataSummary): string {
  const { nodeId, cluster, last, commitIndex, durable, servers, store } = data;
  const { snapshot } = durable;
  const members = servers.map(({ id, address, suffrage }) =>
    suffrage === 'voter' ? `${id} at ${address}` : `${id} at ${address} (non-voter)`,
  );
  const rows = [
    ['node', nodeId],
    [
      'cluster',
      cluster === undefined ? 'without an id' : `${cluster.id}, version ${cluster.version}`,
    ],
    ['last entry', placeText(last)],
    ['committed', commitIndex === 0 ? 'unknown' : `up to entry ${commitIndex} at least`],
    ['snapshot', snapshot === undefined ? 'none' : placeText(snapshot)],
    ['members', members.join(', ')],
    ['keys', `${store.keys}, ${formatBytes(store.bytes)}`],
    ['revision', `${store.revision}`],
    ['last write', store.timeMs === 0 ? 'unknown' : new Date(store.timeMs).toISOString()],
  ] as const;
  return rows.map(([name, text]) => escapeLine(`${`${name}:`.padEnd(12)}${text}`)).join('\n');
}

function dataRecord(data: DataSummary): object {
  const { nodeId, cluster, last, commitIndex, durable, servers, store } = data;
  return {
    node: nodeId,
    cluster: clusterRecord(cluster),
    last: { term: last.term, index: last.index },
    commit_index: commitIndex,
    snapshot: durable.snapshot
      ? { term: durable.snapshot.term, index: durable.snapshot.index }
      : null,
    store: { keys: store.keys, bytes: store.bytes, revision: store.revision },
    last_write_ms: store.timeMs === 0 ? null : store.timeMs,
    servers: servers.map(({ id, address, suffrage }) => ({
      ...{ id, addr: address, voter: suffrage === 'voter' },
    })),
  };
}
