import { percentUsed, type Quota, type Quotas, quotasOf } from '../../client/keys/guard-client.ts';
import { underPrefix } from '../../client/keys/key-range.ts';
import { largestFirst, type Usage, type UsageReport } from '../../client/keys/read-range.ts';
import { hasCode } from '../../shared/failures.ts';
import { count, formatBytes } from '../../shared/text/quantity.ts';
import { treePrefix } from '../../trees/tree-prefix.ts';
import { warnIfRestricted } from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { argument, flag, parseWholeNumber } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { listFormats, printListing, printWarning } from '../framework/output/output.ts';
import { folderNotFound, quotingHint } from './shared/keys/find-folder.ts';

const flags = [
  flag(
    '--limit <n>',
    'show the n largest folders, and sum up the others',
    parseWholeNumber,
  ).default(100),
  ...consistencyFlags,
];

export const command = defineCommand({
  sentence: 'Show the keys and bytes of each folder, largest first.',
  examples: ['mokv du', 'mokv du pay/ --limit 10', 'mokv du -j'],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `SIZE counts the current keys and values, which is what a quota limits. RETAINED
counts the previous versions that retention rules keep, also of deleted keys.
Folders are sorted by the sum of both. Only keys that you may read are counted.`,
  arguments: [argument('[prefix]', 'folder to measure; app means app/')],
  flags,
  formats: listFormats,
  schema: ({ z, listSchemas, revisionSchema }) => {
    const row = z.object({
      type: z
        .enum(['folder', 'direct', 'others', 'total'])
        .describe('a folder, the keys directly in the prefix, the folders beyond --limit, or all'),
      prefix: z.string(),
      folders: z.number().optional().describe('for others: the number of folders'),
      keys: z.number(),
      bytes: z.number().describe('size of the current keys and values'),
      retained_bytes: z.number(),
      quota_bytes: z.number().optional(),
      quota_used_bytes: z.number().optional().describe('includes keys that you may not read'),
    });
    return listSchemas('usage', row, { rev: revisionSchema });
  },
  traits: { isPaged: true, excessHint: quotingHint('du') },
  action: du,
});

interface Row extends Usage {
  readonly type: 'folder' | 'direct' | 'others' | 'total';
  readonly prefix: string;
  readonly folders?: number;
  readonly quota?: Quota | undefined;
}

async function du(run: Run<typeof flags>, path: string | undefined = ''): Promise<void> {
  const prefix = treePrefix(path);
  const { limit, consistency, output } = run.options;
  const { rows, rev } = await withReadClient(run, async (client, read) => {
    const restricted = warnIfRestricted(run, underPrefix(prefix), 'the sizes may be too low');
    const report = await client.usage(prefix, { ...read, ...restricted, limit });
    if (prefix !== '' && isEmpty(report.total))
      throw await folderNotFound(run, client, read, { path, prefix });
    const { signal, patienceMs } = read;
    const guards = await (consistency === 'stale'
      ? printWarning(run, 'a stale read does not show quotas')
      : client.guards.list({ signal, patienceMs }).catch((error: unknown) => {
          // During an upgrade, the leader may be older than the node that measured the folders.
          if (!hasCode(error, 'UNIMPLEMENTED')) throw error;
        }));
    return { rows: rowsOf(prefix, report, quotasOf(guards ?? [])), rev: report.revision };
  });
  const isTable = (output ?? (run.stdout.isTTY ? 'table' : 'plain')) === 'table';
  const format = isTable ? formatBytes : String;
  await printListing(run, {
    items: output === 'name' ? rows.filter(({ type }) => type === 'folder') : rows,
    columns: ['FOLDER', 'KEYS', 'SIZE', 'RETAINED', 'QUOTA', 'USED'],
    cells: ({ quota, ...row }) => [
      labelOf(row),
      `${row.keys}`,
      format(row.bytes),
      format(row.retainedBytes),
      quota ? format(quota.quotaBytes) : '-',
      quota ? percentUsed(quota) : '-',
    ],
    record: ({ retainedBytes, quota, ...row }) => ({
      ...row,
      retained_bytes: retainedBytes,
      quota_bytes: quota?.quotaBytes,
      quota_used_bytes: quota?.usedBytes,
    }),
    document: (usage) => ({ rev, usage }),
  });
}

function rowsOf(
  prefix: string,
  { folders, direct, others, total }: UsageReport,
  quotas: Quotas,
): Row[] {
  const parts: Row[] = [
    ...folders.map((one): Row => ({ type: 'folder', ...one, quota: quotas.get(one.prefix) })),
    { type: 'direct', prefix, ...direct },
  ];
  parts.sort(largestFirst).push({ type: 'others', prefix, ...others });
  const last: Row = { type: 'total', prefix, ...total, quota: quotas.get(prefix) };
  return [...parts.filter((row) => !isEmpty(row)), last];
}

function isEmpty({ keys, retainedBytes }: Usage): boolean {
  return keys + retainedBytes === 0;
}

/** A folder's name ends in a slash, so it cannot be mistaken for one of the other labels. */
function labelOf({ type, prefix, folders = 0 }: Row): string {
  const others = `(${count(folders, 'other folder')})`;
  return { folder: prefix, direct: '(direct keys)', others, total: '(total)' }[type];
}
