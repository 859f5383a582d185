import type { Item } from '../../../client/kv-api.ts';
import { valueTypeOf } from '../../../node/kv/stamp.ts';
import type { Item as StoredItem } from '../../../node/kv/tree/items.ts';
import { snapshotParts } from '../../../node/server/administration/save-snapshot.ts';
import type { OfflineData } from '../../../node/start/offline/offline-data.ts';
import {
  type ByteString,
  byteStringOfText,
  bytesOf,
  isText,
  textOf,
} from '../../../shared/keys/byte-string.ts';
import { typeNameOf } from '../../../shared/keys/value-type.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { version } from '../../../shared/version.ts';
import { withRemainingTtl } from '../../../trees/read-items.ts';
import { argument } from '../../framework/arguments/flags.ts';
import {
  defineCommand,
  type GroupDeclaration,
  type LocalRun,
} from '../../framework/command-context.ts';
import { fieldLines, printResult } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { exportSchema, formatExportLine } from '../export.ts';
import { printExportLines } from '../shared/export-output.ts';
import { SkippedKeys } from '../shared/keys/skipped-keys.ts';
import { replaceFileFlag, savedSnapshotSchema, saveParts } from '../snapshot/save-snapshot.ts';
import {
  clusterRecord,
  clusterSchema,
  type DataOptions,
  formatPosition,
  loadData,
  locationFlags,
  positionRecord,
  positionSchema,
} from './directory.ts';
import { recoverCommand } from './recover.ts';
import { restoreCommand } from './restore.ts';

const saveFlags = [replaceFileFlag, ...locationFlags()];

export const command: GroupDeclaration = {
  sentence: "Inspect, recover or restore a stopped node's data directory.",
  examples: [
    'mokv data info',
    'mokv data save backup.snap --data-dir /var/lib/mokv',
    'mokv data recover --data-dir /var/lib/mokv',
  ],
  subcommands: {
    info: defineCommand({
      sentence: 'Show the owner, last log entry and store size of a data directory.',
      examples: ['mokv data info', 'mokv data info --data-dir /var/lib/mokv -j'],
      exitCodes: [0, 1, 2],
      notes:
        'When comparing nodes, the most up-to-date one has the highest last term, then the highest index.',
      flags: locationFlags(),
      connection: 'none',
      schema: infoSchema,
      action: showData,
    }),
    export: defineCommand({
      sentence: "Print keys in the format of 'mokv export'.",
      examples: ['mokv data export > all.ndjson', 'mokv data export app/ | mokv -c new import -'],
      exitCodes: [0, 1, 2],
      arguments: [argument('[prefix]', 'only export keys with this prefix').default('')],
      flags: locationFlags(),
      formats: ['json', 'ndjson'],
      connection: 'none',
      schema: exportSchema,
      action: exportData,
    }),
    save: defineCommand({
      sentence: "Save a backup that 'mokv snapshot restore' can load.",
      examples: ['mokv data save backup.snap', 'mokv data save - | gzip > backup.snap.gz'],
      exitCodes: [0, 1, 2, 4],
      arguments: [argument('<file>', 'output file, or - for stdout')],
      flags: saveFlags,
      connection: 'none',
      schema: savedSnapshotSchema,
      action: saveData,
    }),
    restore: restoreCommand,
    recover: recoverCommand,
  },
};

async function showData(run: LocalRun<DataOptions>): Promise<void> {
  const data = await loadData(run);
  await printResult(run, { lines: dataLines(data), record: dataRecord(data) });
}

function exportData(run: LocalRun<DataOptions>, prefix: string): Promise<void> {
  return printExportLines(run, async (add) => {
    const { store } = await loadData(run);
    const skipped = new SkippedKeys(run);
    const start = byteStringOfText(prefix);
    for (const [key, item] of store.view().entries(start)) {
      if (!key.startsWith(start)) break;
      await add(await formatExportLine(withRemainingTtl(toClientItem(key, item)), skipped));
    }
    skipped.end();
  });
}

async function saveData(run: LocalRun<typeof saveFlags>, file: string): Promise<void> {
  await saveParts(run, file, async (take) => {
    const { store, nodeId, last } = await loadData(run);
    const source = { nodeId, version, term: last.term, timeMs: unixTimeMs() };
    return take(snapshotParts(store.view(), source));
  });
}

function toClientItem(key: ByteString, { value, expiresAtMs, ...rest }: StoredItem): Item {
  const expiry = expiresAtMs === 0 ? undefined : expiresAtMs;
  const raw = isText(key) ? {} : { rawKey: bytesOf(key) };
  const item = { ...rest, ...raw, key: textOf(key), value: bytesOf(value), expiresAtMs: expiry };
  const valueType = typeNameOf(valueTypeOf(rest.stamp));
  return valueType ? { ...item, valueType } : item;
}

function dataLines(data: OfflineData): string[] {
  const { nodeId, cluster, last, commitIndex, durable, servers, store } = data;
  const { snapshot } = durable;
  const members = servers.map(({ id, address, suffrage }) =>
    suffrage === 'voter' ? `${id} at ${address}` : `${id} at ${address} (non-voter)`,
  );
  return fieldLines({
    node: nodeId,
    cluster: cluster === undefined ? 'without an id' : `${cluster.id}, version ${cluster.version}`,
    'last entry': formatPosition(last),
    committed: commitIndex === 0 ? 'unknown' : `up to entry ${commitIndex} at least`,
    snapshot: snapshot === undefined ? 'none' : formatPosition(snapshot),
    members: members.join(', '),
    keys: `${store.keys}, ${formatBytes(store.bytes)}`,
    revision: `${store.revision}`,
    'last write': store.wallMs === 0 ? 'unknown' : new Date(store.wallMs).toISOString(),
  });
}

function dataRecord(data: OfflineData): object {
  const { nodeId, cluster, last, commitIndex, durable, servers, store } = data;
  return {
    node: nodeId,
    cluster: clusterRecord(cluster),
    last: positionRecord(last),
    commit_index: commitIndex,
    snapshot: durable.snapshot ? positionRecord(durable.snapshot) : null,
    store: { keys: store.keys, bytes: store.bytes, revision: store.revision },
    last_write_ms: store.wallMs === 0 ? null : store.wallMs,
    servers: servers.map(({ id, address, suffrage }) => ({
      id,
      addr: address,
      voter: suffrage === 'voter',
    })),
  };
}

function infoSchema(parts: SchemaParts) {
  const { z, addressedSchema, revisionSchema, unixMs } = parts;
  const place = positionSchema(parts);
  return z.object({
    node: z.string().describe('node that owns the data'),
    cluster: clusterSchema(parts).nullable().describe('null if the cluster has no ID'),
    last: place.describe(
      'last log entry; the node with the highest term, then index, is the most up to date',
    ),
    commit_index: z
      .number()
      .describe('highest index known to be committed; later entries may also be committed'),
    snapshot: place
      .nullable()
      .describe('last entry in the snapshot, or null if there is no snapshot'),
    store: z
      .object({ keys: z.number(), bytes: z.number(), revision: revisionSchema })
      .describe('store contents after applying the whole log'),
    last_write_ms: unixMs
      .nullable()
      .describe("time of the last write on the leader's clock, or null if unknown"),
    servers: z.array(addressedSchema.extend({ voter: z.boolean() })),
  });
}
