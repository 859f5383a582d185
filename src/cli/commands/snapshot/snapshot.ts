import {
  checkMagic,
  noUsersToRestore,
  readSnapshotData,
  readSnapshotFile,
  type SnapshotContents,
} from '../../../api/snapshot-file.ts';
import { encodeOrigin } from '../../../api/snapshot-head.ts';
import { runWithRestarts } from '../../../client/run-with-restarts.ts';
import { MokvError } from '../../../shared/errors.ts';
import { isStream } from '../../../shared/files/stream-file.ts';
import { count, formatBytes, listSome } from '../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { confirm, confirmFlags, requireConfirmable } from '../../framework/arguments/confirm.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument, flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import { withSpooledInput } from '../../framework/arguments/read-input.ts';
import {
  type CommandContext,
  defineCommand,
  type GroupDeclaration,
  type LocalRun,
  type Run,
} from '../../framework/command-context.ts';
import { fieldLines, printNote, printResult, printWarning } from '../../framework/output/output.ts';
import { createProgress } from '../../framework/output/progress.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { checkSafety } from '../../framework/safety.ts';
import { allowEmptyFlag, checkEmptyRestore } from '../shared/empty-restore.ts';
import { toBackupError } from '../shared/read-backup.ts';
import { listCommand } from './list-backups.ts';
import {
  replaceFileFlag,
  savedSnapshotSchema,
  saveParts,
  snapshotOriginSchema,
} from './save-snapshot.ts';

const restoreFlags = [
  flag('--with-users', 'also replace users, roles, passwords and tokens'),
  flag('--with-revoked', 'with --with-users, reinstate revoked tokens and old passwords'),
  flag(
    '--without-revoked',
    "with --with-users, leave them out of a related cluster's backup too",
  ).conflicts('withRevoked'),
  flag(
    '--discard-existing',
    'empty the store first to free space; it stays empty if the restore fails',
  ),
  allowEmptyFlag,
  flag('--dry-run', 'validate the snapshot on the server without restoring it'),
  ...confirmFlags,
];

export const command: GroupDeclaration = {
  sentence: 'Back up and restore the store.',
  examples: [
    'mokv snapshot save backup.snap && mokv snapshot verify backup.snap',
    'mokv snapshot save - | gzip > backup.snap.gz',
    'mokv snapshot list',
    'mokv revert cfg/a --from-backup backup.snap',
    'mokv snapshot restore backup.snap --dry-run',
  ],
  subcommands: {
    save: defineCommand({
      sentence: 'Save a consistent snapshot of all keys; no file is left on failure.',
      examples: ['mokv snapshot save backup.snap', 'mokv snapshot save - | gzip > backup.snap.gz'],
      exitCodes: [0, 2, 4, 5, 6],
      arguments: [argument('<file>', 'output file, or - for stdout')],
      flags: [replaceFileFlag],
      connection: 'transfer',
      schema: savedSnapshotSchema,
      action: saveSnapshot,
    }),
    list: listCommand,
    verify: defineCommand({
      sentence: "Verify a snapshot file's digest, records and key count offline.",
      examples: [
        'mokv snapshot verify backup.snap',
        'zcat backup.snap.gz | mokv snapshot verify -',
      ],
      exitCodes: [0, 2, 8],
      arguments: [argument('<file>', 'snapshot file, or - for stdin')],
      connection: 'none',
      schema: contentsSchema,
      action: verifySnapshot,
    }),
    inspect: defineCommand({
      sentence: "Show a snapshot file's origin and a summary of its contents offline.",
      examples: ['mokv snapshot inspect backup.snap', 'mokv snapshot inspect backup.snap -j'],
      exitCodes: [0, 2, 8],
      arguments: [argument('<file>', 'snapshot file, or - for stdin')],
      connection: 'none',
      schema: contentsSchema,
      action: inspectSnapshot,
    }),
    restore: defineCommand({
      sentence: 'Atomically replace all keys in the cluster with those in a snapshot.',
      examples: [
        'mokv snapshot restore backup.snap --dry-run',
        'mokv snapshot restore backup.snap',
        'mokv snapshot restore backup.snap --with-users',
        'zcat backup.snap.gz | mokv snapshot restore - -y',
      ],
      exitCodes: [0, 2, 4, 5, 6, 7, 8, 9],
      arguments: [argument('<file>', 'snapshot file, or - for stdin')],
      flags: restoreFlags,
      connection: 'transfer',
      schema: ({ z, revisionSchema }) =>
        z.object({
          rev: revisionSchema,
          keys: z.number().describe('number of keys after the restore (projected with --dry-run)'),
          keys_before: z.number(),
          dry_run: z.boolean(),
          ...usersSchema(z, 'only with --with-users'),
          revoked: z
            .array(z.string())
            .optional()
            .describe('tokens and passwords that were left out, or reinstated by --with-revoked'),
        }),
      action: restoreSnapshot,
    }),
    dismiss: defineCommand({
      sentence: 'Dismiss the warning that scheduled backups have stopped.',
      examples: ['mokv snapshot dismiss'],
      exitCodes: [0, 2, 4, 5, 6, 7],
      notes: 'Fails while any member has backup-dir, even a member that is down.',
      schema: ({ z }) => z.object({ dismissed: z.literal(true) }),
      action: dismissStoppedBackups,
    }),
  },
};

function describeReinstated(withRevoked = false): string {
  const what = withRevoked
    ? 'removed users, revoked tokens and old passwords become valid again'
    : 'removed users and permissions come back';
  return `${what}, and in a new cluster, certificates and tokens revoked since the backup may work again`;
}

async function dismissStoppedBackups(run: Run): Promise<void> {
  await withClient(run, ({ cluster }, call) => cluster.dismissBackups(call));
  await printResult(run, { text: 'OK', record: { dismissed: true } });
}

function saveSnapshot(run: Run<typeof replaceFileFlag>, file: string): Promise<void> {
  return saveParts(run, file, (consume, canRestart) =>
    withClient(run, ({ cluster }, call) => {
      if (!canRestart) return consume(cluster.saveSnapshot(call));
      return runWithRestarts((started) => consume(tapParts(cluster.saveSnapshot(call), started)));
    }),
  );
}

async function* tapParts<Part>(
  parts: AsyncIterable<Part>,
  onPart: () => void,
): AsyncIterable<Part> {
  for await (const part of parts) {
    onPart();
    yield part;
  }
}

/** Throws UNHEALTHY if the file is corrupt. */
async function verifySnapshot(run: LocalRun, file: string): Promise<void> {
  const contents = await withFile(run, file, verifySnapshotFile.bind(undefined, run));
  await printResult(run, {
    text: escapeLine(`OK: ${file === '-' ? 'stdin' : file} has ${describeSnapshot(contents)}`),
    record: contentsRecord(contents),
  });
}

async function inspectSnapshot(run: LocalRun, file: string): Promise<void> {
  const contents = await withFile(run, file, verifySnapshotFile.bind(undefined, run));
  const { origin, fileBytes, keyBytes, valueBytes, expiringKeys } = contents;
  const lines = fieldLines({
    from: `${origin.nodeId}, mokv ${origin.version}`,
    taken: new Date(origin.timeMs).toISOString(),
    revision: `${origin.revision}`,
    log: `entry ${origin.index} of term ${origin.term}`,
    keys: `${origin.keys}, ${expiringKeys} of them expiring`,
    ...(contents.keptBytes > 0 && {
      kept: `${formatBytes(contents.keptBytes)} of rules and earlier versions`,
    }),
    ...(hasUsers(contents) && { access: describeUsers(contents) }),
    size: `keys ${formatBytes(keyBytes)}, values ${formatBytes(valueBytes)}`,
    file: formatBytes(fileBytes),
  });
  await printResult(run, { lines, record: contentsRecord(contents) });
}

/** Verifies the whole file before prompting the user or sending any data. */
async function restoreSnapshot(run: Run<typeof restoreFlags>, file: string): Promise<void> {
  if ((run.options.withRevoked || run.options.withoutRevoked) && !run.options.withUsers)
    throw new MokvError('USAGE', '--with-revoked and --without-revoked require --with-users');
  if (!run.options.dryRun) requireConfirmable(run, 'replacing all keys');
  await withFile(run, file, async (path, name) => {
    const contents = await verifySnapshotFile(run, path, name);
    if (run.options.withUsers && !hasUsers(contents)) throw noUsersToRestore();
    if (contents.lastExpiryMs <= unixTimeMs()) {
      const { keys } = await fetchStatus(run);
      const why = `the backup has no ${contents.origin.keys > 0 ? 'unexpired ' : ''}keys`;
      await checkSafety(run, checkEmptyRestore(run, why, keys));
    }
    if (!run.options.dryRun && !run.options.yes) await confirmRestore(run, contents);
    await restore(run, path, contents);
  });
}

function fetchStatus(run: Run) {
  return withClient(run, ({ cluster }, call) => cluster.leaderStatus(call));
}

async function confirmRestore(
  run: Run<typeof restoreFlags>,
  contents: SnapshotContents,
): Promise<void> {
  const { keys, revision } = await fetchStatus(run);
  const now = `all ${count(keys, 'key')} at revision ${revision}`;
  const users = run.options.withUsers
    ? `, and all users and roles with ${describeUsers(contents)} (${describeReinstated(run.options.withRevoked)})`
    : '';
  const risk = run.options.discardExisting
    ? 'The store is emptied first, and stays empty if the restore fails. '
    : '';
  await confirm(run, `${risk}Replace ${now} with ${describeSnapshot(contents)}${users}?`);
}

async function restore(
  run: Run<typeof restoreFlags>,
  path: string,
  contents: SnapshotContents,
): Promise<void> {
  const { dryRun = false, withUsers = false, discardExisting = false } = run.options;
  const withRevoked = run.options.withoutRevoked ? false : run.options.withRevoked;
  const settings = {
    dryRun,
    withUsers,
    discardExisting,
    withRevoked,
  };
  const label = dryRun ? 'checking' : 'restoring';
  const task = { label, unit: 'bytes', total: contents.fileBytes } as const;
  const progress = createProgress(run, task);
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    progress.set(0);
    for await (const data of readSnapshotData(path)) {
      progress.add(data.length);
      yield data;
    }
  }
  const snapshot = { read, digest: contents.digest, size: contents.size };
  const response = await withClient(run, ({ cluster }, call) =>
    cluster.restoreSnapshot(snapshot, { ...call, ...settings }),
  ).finally(() => progress.end());
  const { revision, keys, keysBefore, revoked } = response;
  const text = dryRun
    ? `would replace ${count(keysBefore, 'key')} by ${count(keys, 'key')} of revision ${contents.origin.revision}`
    : `OK rev ${revision}: ${count(keys, 'key')} in place of ${keysBefore}`;
  const record = { rev: revision, keys, keys_before: keysBefore, dry_run: dryRun };
  await printRestored(run, contents, {
    lines: [text],
    record: { ...record, ...(withUsers && { revoked }) },
  });
  if (revoked.length > 0) {
    const fate = withRevoked ? 'become valid' : 'stay invalid';
    await printNote(run, `credentials that were revoked or changed ${fate}: ${listSome(revoked)}`);
  }
  // Restoring key versions needs cluster version 6.
  if (!response.keepsVersions) {
    await printWarning(
      run,
      'key versions and creation order can be restored only after all members have been upgraded to this release, without hold-version',
    );
  }
}

/** Prints the result of a restore, including whether the backup's users were restored. */
export async function printRestored(
  run: LocalRun<Partial<OptionsOf<typeof restoreFlags>>>,
  contents: SnapshotContents,
  result: { readonly lines: readonly string[]; readonly record: object },
): Promise<void> {
  const { dryRun, withUsers } = run.options;
  const users = describeUsers(contents);
  if (!withUsers) {
    await printResult(run, result);
    if (hasUsers(contents))
      await printNote(
        run,
        `the backup contains ${users}; pass --with-users to restore them and accept their access files`,
      );
    return;
  }
  const [first = '', ...others] = result.lines;
  const line = dryRun ? `would replace all users and roles by ${users}` : `restored ${users}`;
  await printResult(run, {
    lines: [first, line, ...others],
    record: { ...result.record, ...usersRecord(contents) },
  });
  await printWarning(run, describeReinstated(run.options.withRevoked));
  if (!dryRun)
    await printNote(
      run,
      "the restored users' access files and contexts work if the CA and an endpoint are unchanged; if this is a new cluster, restart running clients",
    );
}

function hasUsers({ users, roles }: SnapshotContents): boolean {
  return users + roles > 0;
}

function describeUsers({ users, roles }: SnapshotContents): string {
  return `${count(users, 'user')} and ${count(roles, 'role')}`;
}

function usersRecord(contents: SnapshotContents): object {
  return hasUsers(contents) ? { users: contents.users, roles: contents.roles } : {};
}

export function usersSchema(z: SchemaParts['z'], when: string) {
  const number = () => z.number().optional().describe(when);
  return { users: number(), roles: number() };
}

/** Reads and verifies a snapshot file. Throws UNHEALTHY if it is corrupt. */
export async function verifySnapshotFile(
  run: LocalRun,
  path: string,
  name: string,
): Promise<SnapshotContents> {
  const progress = createProgress(run, { label: 'reading', unit: 'bytes' });
  try {
    return await readSnapshotFile(path, (bytes) => progress.add(bytes), name);
  } catch (error) {
    throw toBackupError(error, path);
  } finally {
    progress.end();
  }
}

/** Calls `use` with a path that it can read repeatedly, and its name in errors. Spools a stream, or stdin for `-`. */
export async function withFile<Result>(
  context: CommandContext,
  file: string,
  use: (path: string, name: string) => Promise<Result>,
): Promise<Result> {
  if (file !== '-' && !(await isStream(file))) return use(file, file);
  const name = file === '-' ? 'stdin' : file;
  const readSpooled = (path: string) => use(path, name);
  return withSpooledInput(context, file, (head) => checkMagic(head, name), readSpooled);
}

export function describeSnapshot({ origin }: SnapshotContents): string {
  const date = new Date(origin.timeMs).toISOString();
  return `${count(origin.keys, 'key')} of revision ${origin.revision}, taken from ${origin.nodeId} on ${date}`;
}

function contentsRecord(contents: SnapshotContents): object {
  const { origin, fileBytes, keyBytes, valueBytes, expiringKeys } = contents;
  return {
    ...encodeOrigin(origin),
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
    kept_bytes: z
      .number()
      .optional()
      .describe('size of the retention rules and retained versions, if any'),
    expiring_keys: z.number(),
    ...usersSchema(z, 'only if the snapshot contains users or roles'),
  });
}
