import { inChangeset } from '../../../client/keys/changeset.ts';
import { singleKeyRange } from '../../../client/keys/key-range.ts';
import type { CallOptions, DeleteResult } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { hintOf, MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import type { Risk } from '../../../shared/safety-checks.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { folderCandidates, folderHint, showsHints } from '../../advice/folder-hint.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import {
  isInteractiveRun,
  isMeantAsPattern,
  keysNotFound,
  patternHint,
} from '../../framework/arguments/key-selection.ts';
import {
  ifRevFlag,
  requestIdFlag,
  revisionCondition,
} from '../../framework/arguments/write-options.ts';
import type { Run } from '../../framework/command-context.ts';
import { isStrict } from '../../framework/environment.ts';
import {
  formatWriteResult,
  printNote,
  printResult,
  type Result,
} from '../../framework/output/output.ts';
import { warnOrRefuse } from '../../framework/safety.ts';
import { withDoneCount } from '../shared/keys/change-selected.ts';

export const deleteKeysFlags = [
  ifRevFlag,
  flag('--must-exist', 'fail when there is nothing to delete'),
  flag('--if-exists', 'silently ignore missing keys, even if they contain *').conflicts(
    'mustExist',
  ),
  flag('--dry-run', 'only print how many keys would be deleted'),
  requestIdFlag,
];

interface Deletions {
  readonly deleted: number;
  readonly absent: readonly string[];
  readonly revision: number;
}

/** Deletes the given keys sequentially and reports how many existed. */
export async function deleteKeys(
  run: Run<typeof deleteKeysFlags>,
  keys: readonly string[],
): Promise<void> {
  const { options } = run;
  const isChecked = showsHints(run) || isStrict(run.environment);
  const { deleted, absent, revision, isKnown, suggestion } = await withClient(
    run,
    async (client, call) => {
      if (isInteractiveRun(run)) await rejectPatterns(run, client, keys, call);
      // Deduplicate the keys, except with --must-exist, where deleting a key twice fails.
      const each = options.mustExist ? keys : [...new Set(keys)];
      const write = each.length > 1 && !options.dryRun ? await inChangeset(client, call) : call;
      const done = await deleteEach(run, client, each, write);
      const isKnown = done.revision > 0 || (await hasRevisions(client, keys[0] ?? '', call));
      const absent = done.deleted === 0 ? done.absent : folderCandidates(run, done.absent);
      const candidates = isKnown && !options.ifExists && isChecked ? absent : [];
      const hintRequest = { keys: candidates, suggest };
      return { ...done, isKnown, suggestion: await folderHint(run, client, call, hintRequest) };
    },
  );
  const record = { keys, ...(isKnown ? { deleted, rev: revision } : {}) };
  const missing =
    isKnown && absent.length > 0 && !options.ifExists
      ? keysNotFound(run, 'delete', absent, suggestion)
      : undefined;
  const risk = deleted === 0 ? missedRisk(missing, absent, suggestion !== undefined) : undefined;
  warnOrRefuse(run, risk);
  // If the argument was a folder and nothing was deleted, don't print "OK" on a terminal, where it would suggest that
  // the folder is gone.
  if (!(suggestion && deleted === 0 && run.stdout.isTTY))
    await printDeleted(run, deleted, { text: formatWriteResult(revision), record });
  if (!isKnown || risk) return;
  const parts = [options.dryRun ? undefined : `${count(deleted, 'key')} deleted`, missing?.message];
  const note = parts.filter(Boolean).join('; ');
  if (note !== '') await printNote(run, note, missing && hintOf(missing));
}

const suggest = (folder: string) => sh`mokv delete -r ${folder}`;

/** Explains why nothing was deleted, if the names look like a folder or a pattern. */
export function missedRisk(
  missing: MokvError | undefined,
  names: readonly string[],
  isFolder = false,
): Risk | undefined {
  if (!missing?.hint || !(isFolder || names.some((name) => name.includes('*')))) return undefined;
  return {
    check: isFolder ? 'folder-as-key' : 'literal-wildcard',
    message: `${missing.message}; nothing was deleted`,
    hint: advice`if you mean it, add --if-exists; ${hintOf(missing)}`,
  };
}

/** Prints the result, or the expected result with --dry-run. */
export function printDeleted(run: Run<typeof deleteKeysFlags>, deleted: number, done: Result) {
  if (!run.options.dryRun) return printResult(run, done);
  const text = `would delete ${count(deleted, 'key')}`;
  return printResult(run, { text, record: { ...done.record, dry_run: true } });
}

/**
 * Throws USAGE before deleting anything if a key appears to be a glob pattern. The check is skipped with --if-exists,
 * --must-exist, --if-rev or --request-id.
 */
async function rejectPatterns(
  run: Run<typeof deleteKeysFlags>,
  client: KvClient,
  keys: readonly string[],
  call: CallOptions,
): Promise<void> {
  const { ifExists, mustExist, ifRev, requestId } = run.options;
  if (ifExists || mustExist || ifRev !== undefined || requestId !== undefined) return;
  for (const key of keys) {
    if (!(await isMeantAsPattern(client, key, singleKeyRange(key), call))) continue;
    const message = `key ${quoted(key)} not found (wildcards are not expanded); nothing was deleted`;
    throw new MokvError('USAGE', message, {
      hint: advice`${patternHint(run, 'delete', key)}; to treat it as a literal key, add --if-exists`,
    });
  }
}

async function deleteEach(
  run: Run<typeof deleteKeysFlags>,
  client: KvClient,
  keys: readonly string[],
  call: CallOptions,
): Promise<Deletions> {
  const { options } = run;
  const absent: string[] = [];
  let deleted = 0;
  let revision = 0;
  try {
    for (const key of keys) {
      const result = await deleteKey(client, key, call, options);
      if (options.mustExist && !result.deleted) {
        const hint = await folderHint(run, client, call, { keys: [key], suggest });
        throw keysNotFound(run, 'delete', [key], hint);
      }
      revision = result.revision;
      if (result.deleted) deleted += 1;
      else absent.push(key);
    }
  } catch (error) {
    // Go mökv servers respond with revision 0 and don't report whether a key existed, so count every processed key as
    // deleted.
    const done = revision === 0 ? absent.length : deleted;
    throw options.dryRun ? error : withDoneCount(error, done, `${keys.length} keys were deleted`);
  }
  return { deleted, absent, revision };
}

async function deleteKey(
  client: KvClient,
  key: string,
  call: CallOptions,
  { dryRun, ifRev, requestId }: OptionsOf<typeof deleteKeysFlags>,
): Promise<Omit<DeleteResult, 'previous'>> {
  if (!dryRun)
    return client.delete(key, { ...call, condition: revisionCondition(ifRev), requestId });
  const { deleted, revision } = await client.deleteRange(singleKeyRange(key), { ...call, dryRun });
  if (ifRev !== undefined && (await client.find(key, call))?.modRevision !== ifRev) {
    throw new MokvError(
      'CONDITION_FAILED',
      `the last change to ${quoted(key)} was not at revision ${ifRev}`,
    );
  }
  return { deleted: deleted > 0, revision };
}

/** Distinguishes a new, empty cluster from a Go mökv server, which has no revisions. Both respond with revision 0. */
async function hasRevisions(client: KvClient, key: string, call: CallOptions): Promise<boolean> {
  const probe = await orFailure(client.deleteRange(singleKeyRange(key), { ...call, dryRun: true }));
  return !(probe instanceof MokvError);
}
