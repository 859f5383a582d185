import { basename } from 'node:path';
import { mokv } from '../../../api/gen/messages.js';
import { count, formatBytes, formatTime } from '../../../shared/text/quantity.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import {
  listFormats,
  printListing,
  printNote,
  printWarning,
} from '../../framework/output/output.ts';
import { callEveryNode, failuresOf, successesOf, throwFailure } from '../shared/call-nodes.ts';

export const listCommand = defineCommand({
  sentence: 'List the scheduled backups on all members, newest first.',
  examples: [
    'mokv snapshot list',
    'ssh NODE sudo cat PATH | mokv revert cfg/a --from-backup - --dry-run',
  ],
  exitCodes: [0, 1, 2, 5, 6],
  notes: `Each path is on its node's machine. Backups of other clusters, such as one that
this cluster replaced, come last. On a member's machine, the command needs no
quorum. If a member does not respond, it lists the other members' backups and then
fails. It reads only headers, so check a file with 'mokv snapshot verify'.`,
  alias: 'ls',
  formats: listFormats,
  schema: ({ z, unixMs }) => {
    const backup = z.object({
      node: z.string().describe('a member that can read the path'),
      path: z.string(),
      time_ms: unixMs,
      file_bytes: z.number(),
      rev: z.number().nullable().describe("null if the file's header is corrupt or unreadable"),
      cluster_id: z.string().describe('the cluster that saved the backup'),
      other_cluster: z.boolean(),
    });
    const error = z.object({ code: z.string(), message: z.string() });
    const failed = z.array(z.object({ id: z.string(), error })).describe('members not listed');
    return { json: z.object({ backups: z.array(backup), failed }), ndjson: backup };
  },
  action: listBackups,
});

async function listBackups(run: Run): Promise<void> {
  const outcomes = await callEveryNode(run, ({ cluster }, call) => cluster.listBackups(call));
  const answers = successesOf(outcomes);
  const failed = failuresOf(outcomes).map(({ id, failure: { code, message } }) => ({
    id,
    error: { code, message },
  }));
  const items = mergeBackups(answers);
  await printListing(run, {
    items,
    columns: ['NODE', 'TIME', 'SIZE', 'REV', 'CLUSTER', 'PATH'],
    cells: (one) => [
      one.node,
      formatTime(one.time_ms),
      formatBytes(one.file_bytes),
      `${one.rev ?? 'unreadable'}`,
      one.other_cluster ? 'other' : 'this',
      one.path,
    ],
    name: ({ path }) => path,
    document: (backups) => ({ backups, failed }),
  });
  for (const { id, answer } of answers.filter(({ answer }) => answer.omitted > 0))
    await printWarning(
      run,
      `${id}: omitted ${count(answer.omitted, 'more backup')} in ${answer.directory}`,
    );
  throwFailure(
    outcomes,
    'the list is incomplete; to see the rest, look in backup-dir on that machine',
  );
  if (items.length > 0) return;
  await (answers.some(({ answer }) => answer.directory)
    ? printNote(
        run,
        'no backup-dir has any backups',
        "run 'mokv events' to see recent attempts; backup-command may have moved the files",
      )
    : printNote(
        run,
        'no scheduled backups: no member has backup-dir',
        "restart the members with --backup-dir DIR, or run 'mokv snapshot save FILE'",
      ));
}

/** Lists a file in a shared directory once, preferably on the node that saved it. */
function mergeBackups(answers: readonly { id: string; answer: mokv.v1.ListBackupsResponse }[]) {
  const all = answers.flatMap(({ id, answer }) =>
    answer.files.map((file) => ({ node: id, file: new mokv.v1.BackupFile(file) })),
  );
  const copies = Map.groupBy(all, ({ file }) =>
    [basename(file.path), file.bytes, file.revision].join(),
  );
  return [...copies.values()]
    .flatMap((same) => same.find(({ node, file }) => node === file.savedBy) ?? same.slice(0, 1))
    .map(({ node, file }) => ({
      node,
      path: file.path,
      time_ms: file.timeMs,
      file_bytes: file.bytes,
      rev: file.revision ?? null,
      cluster_id: file.clusterId,
      other_cluster: file.isOtherCluster,
    }))
    .sort((a, b) => Number(a.other_cluster) - Number(b.other_cluster) || b.time_ms - a.time_ms);
}
