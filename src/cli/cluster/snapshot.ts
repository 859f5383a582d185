import {
  checkMagic,
  noUsersToRestore,
  readSnapshotFile,
  type SnapshotContents,
  snapshotData,
} from '../../api/snapshot-file.ts';
import { originRecord } from '../../api/snapshot-head.ts';
import { startingOver } from '../../client/start-over.ts';
import { count, formatBytes } from '../../shared/text/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { confirm, confirmFlags, requireAnswer } from '../arguments/confirm.ts';
import { withTransferClient } from '../arguments/connection-options.ts';
import { argument, flag, type OptionsOf } from '../arguments/flags.ts';
import { withSpooledStdin } from '../arguments/read-input.ts';
import {
  type CommandContext,
  defineCommand,
  type GroupDeclaration,
  type LocalRun,
  type Run,
} from '../command-context.ts';
import { hasCode, reworded } from '../errors.ts';
import { fieldLines, printNote, printResult, printWarning } from '../output/output.ts';
import { createProgress } from '../output/progress.ts';
import type { SchemaParts } from '../output/schema-parts.ts';
import {
  replaceFileFlag,
  savedSnapshotSchema,
  saveParts,
  snapshotOriginSchema,
} from './save-snapshot.ts';

const restoreFlags = [
  flag('--with-users', 'also replace users, roles, passwords and tokens'),
  flag(
    '--discard-existing',
    'empty the store first to make room; it stays empty if the restore fails',
  ),
  flag('--dry-run', 'have the server check everything, and change nothing'),
  ...confirmFlags,
];

export const command: GroupDeclaration = {
  sentence: 'Back the whole store up and restore it.',
  examples: [
    'mokv snapshot save backup.snap && mokv snapshot verify backup.snap',
    'mokv snapshot save - | gzip > backup.snap.gz',
    'mokv snapshot restore backup.snap --dry-run',
  ],
  subcommands: {
    save: defineCommand({
      sentence: 'Save all keys as they are at one revision; a failure leaves no file.',
      examples: ['mokv snapshot save backup.snap', 'mokv snapshot save - | gzip > backup.snap.gz'],
      exitCodes: [0, 2, 4, 5, 6],
      arguments: [argument('<file>', 'the file to write; - writes it to stdout')],
      flags: [replaceFileFlag],
      connection: 'transfer',
      schema: savedSnapshotSchema,
      action: saveSnapshot,
    }),
    verify: defineCommand({
      sentence: 'Check digest, records and number of keys of a file; needs no cluster.',
      examples: [
        'mokv snapshot verify backup.snap',
        'zcat backup.snap.gz | mokv snapshot verify -',
      ],
      exitCodes: [0, 2, 8],
      arguments: [argument('<file>', 'what to check; - reads it from stdin')],
      connection: 'none',
      schema: contentsSchema,
      action: verifySnapshot,
    }),
    inspect: defineCommand({
      sentence: 'Show where a snapshot comes from and what it holds; needs no cluster.',
      examples: ['mokv snapshot inspect backup.snap', 'mokv snapshot inspect backup.snap -j'],
      exitCodes: [0, 2, 8],
      arguments: [argument('<file>', 'what to look at; - reads it from stdin')],
      connection: 'none',
      schema: contentsSchema,
      action: inspectSnapshot,
    }),
    restore: defineCommand({
      sentence: 'Replace all keys, on all nodes and at one revision.',
      examples: [
        'mokv snapshot restore backup.snap --dry-run',
        'mokv snapshot restore backup.snap',
        'mokv snapshot restore backup.snap --with-users',
        'zcat backup.snap.gz | mokv snapshot restore - -y',
      ],
      exitCodes: [0, 2, 4, 5, 6, 7, 8, 9],
      arguments: [argument('<file>', 'what to restore; - reads it from stdin')],
      flags: restoreFlags,
      connection: 'transfer',
      schema: ({ z, revisionSchema }) =>
        z.object({
          rev: revisionSchema,
          keys: z.number().describe('that the store has now, or would have'),
          keys_before: z.number(),
          dry_run: z.boolean(),
          ...usersSchema(z, 'with --with-users'),
        }),
      action: restoreSnapshot,
    }),
  },
};

const whatComesBack = 'removed users, revoked tokens and old passwords come back';

function saveSnapshot(run: Run<typeof replaceFileFlag>, file: string): Promise<void> {
  return saveParts(run, file, (take) =>
    withTransferClient(run, ({ cluster }, call) => {
      // What was written to stdout cannot be taken back.
      if (file === '-') return take(cluster.saveSnapshot(call));
      return startingOver((begun) => take(notifying(cluster.saveSnapshot(call), begun)));
    }),
  );
}

async function* notifying<Part>(
  parts: AsyncIterable<Part>,
  onPart: () => void,
): AsyncIterable<Part> {
  for await (const part of parts) {
    onPart();
    yield part;
  }
}

/** Throws UNHEALTHY when the file is damaged. */
async function verifySnapshot(run: LocalRun, file: string): Promise<void> {
  const contents = await withFile(run, file, (path) => examined(run, path));
  await printResult(run, {
    text: escapeLine(`OK: ${file === '-' ? 'stdin' : file} has ${summaryOf(contents)}`),
    record: contentsRecord(contents),
  });
}

async function inspectSnapshot(run: LocalRun, file: string): Promise<void> {
  const contents = await withFile(run, file, (path) => examined(run, path));
  const { origin, fileBytes, keyBytes, valueBytes, expiringKeys } = contents;
  const lines = fieldLines({
    from: `${origin.nodeId}, mokv ${origin.version}`,
    taken: new Date(origin.timeMs).toISOString(),
    revision: `${origin.revision}`,
    log: `entry ${origin.index} of term ${origin.term}`,
    keys: `${origin.keys}, ${expiringKeys} of them with an end`,
    ...(contents.keptBytes > 0 && {
      kept: `${formatBytes(contents.keptBytes)} of rules and earlier versions`,
    }),
    ...(hasUsers(contents) && { access: usersOf(contents) }),
    size: `keys ${formatBytes(keyBytes)}, values ${formatBytes(valueBytes)}`,
    file: formatBytes(fileBytes),
  });
  await printResult(run, { lines, record: contentsRecord(contents) });
}

/** Reads the whole file before it asks the user or sends anything. */
async function restoreSnapshot(run: Run<typeof restoreFlags>, file: string): Promise<void> {
  if (!run.options.dryRun) requireAnswer(run, 'replacing all keys');
  await withFile(run, file, async (path) => {
    const contents = await examined(run, path);
    if (run.options.withUsers && !hasUsers(contents)) throw noUsersToRestore();
    if (!run.options.dryRun && !run.options.yes) await confirmRestore(run, contents);
    await restore(run, path, contents);
  });
}

async function confirmRestore(
  run: Run<typeof restoreFlags>,
  contents: SnapshotContents,
): Promise<void> {
  const { keys, revision } = await withTransferClient(run, ({ cluster }, call) =>
    cluster.leaderStatus(call),
  );
  const now = `all ${count(keys, 'key')} of revision ${revision}`;
  const users = run.options.withUsers
    ? `, and all users and roles by ${usersOf(contents)}, so that ${whatComesBack}`
    : '';
  const risk = run.options.discardExisting
    ? 'The store is emptied first, and stays empty if the restore fails. '
    : '';
  await confirm(run, `${risk}Replace ${now} by ${summaryOf(contents)}${users}?`);
}

async function restore(
  run: Run<typeof restoreFlags>,
  path: string,
  contents: SnapshotContents,
): Promise<void> {
  const { dryRun = false, withUsers = false, discardExisting = false } = run.options;
  const label = dryRun ? 'checking' : 'restoring';
  const task = { label, unit: 'bytes', total: contents.fileBytes } as const;
  const progress = createProgress(run, task);
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    progress.set(0);
    for await (const data of snapshotData(path)) {
      progress.add(data.length);
      yield data;
    }
  }
  const snapshot = { read, digest: contents.digest, size: contents.size };
  const answer = await withTransferClient(run, ({ cluster }, call) =>
    cluster.restoreSnapshot(snapshot, { ...call, dryRun, withUsers, discardExisting }),
  ).finally(() => progress.end());
  const { revision, keys, keysBefore } = answer;
  const text = dryRun
    ? `would replace ${count(keysBefore, 'key')} by ${count(keys, 'key')} of revision ${contents.origin.revision}`
    : `OK rev ${revision}: ${count(keys, 'key')} in place of ${keysBefore}`;
  const record = { rev: revision, keys, keys_before: keysBefore, dry_run: dryRun };
  await printRestored(run, contents, { lines: [text], record });
  if (!answer.keepsVersions) {
    await printWarning(
      run,
      'versions and the order of creation are restored only once all members have run this release',
    );
  }
}

/** Prints the result of a restore, and what became of the users of the backup. */
export async function printRestored(
  run: LocalRun<Partial<OptionsOf<typeof restoreFlags>>>,
  contents: SnapshotContents,
  result: { readonly lines: readonly string[]; readonly record: object },
): Promise<void> {
  const { dryRun, withUsers } = run.options;
  const users = usersOf(contents);
  if (!withUsers) {
    await printResult(run, result);
    if (hasUsers(contents))
      await printNote(run, `the backup has ${users}, which only --with-users restores`);
    return;
  }
  const [first = '', ...others] = result.lines;
  const line = dryRun ? `would replace all users and roles by ${users}` : `restored ${users}`;
  await printResult(run, {
    lines: [first, line, ...others],
    record: { ...result.record, ...usersRecord(contents) },
  });
  await printWarning(run, whatComesBack);
}

function hasUsers({ users, roles }: SnapshotContents): boolean {
  return users + roles > 0;
}

function usersOf({ users, roles }: SnapshotContents): string {
  return `${count(users, 'user')} and ${count(roles, 'role')}`;
}

function usersRecord(contents: SnapshotContents): object {
  return hasUsers(contents) ? { users: contents.users, roles: contents.roles } : {};
}

export function usersSchema(z: SchemaParts['z'], when: string) {
  const number = () => z.number().optional().describe(when);
  return { users: number(), roles: number() };
}

/** Reports a CORRUPT file as UNHEALTHY, because these commands check whether the file is whole. */
export async function examined(run: LocalRun, path: string): Promise<SnapshotContents> {
  const progress = createProgress(run, { label: 'reading', unit: 'bytes' });
  try {
    return await readSnapshotFile(path, (bytes) => progress.add(bytes));
  } catch (error) {
    throw hasCode(error, 'CORRUPT') ? reworded(error, { code: 'UNHEALTHY' }) : error;
  } finally {
    progress.end();
  }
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
    kept_bytes: contents.keptBytes || undefined,
    ...usersRecord(contents),
  };
}

function contentsSchema(parts: SchemaParts) {
  const { z } = parts;
  return snapshotOriginSchema(parts).extend({
    key_bytes: z.number(),
    value_bytes: z.number(),
    kept_bytes: z.number().optional().describe('rules of retention and kept versions, if any'),
    expiring_keys: z.number(),
    ...usersSchema(z, 'if it has users or roles'),
  });
}
