import { inChangeset } from '../../../client/keys/changeset.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { type Move, moveKey } from '../../../trees/plan/move-key.ts';
import { checkNewKey, folderHint } from '../../advice/folder-hint.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { keyToPaste, relativeKeyPath } from '../../framework/output/key-to-paste.ts';
import { formatWriteResult, printNote, printResult } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { leftOutShape, outcomeSchema } from '../shared/trees/plan-output.ts';
import { excessHint, patternHelp, rejectTreeFlags } from '../shared/trees/tree-flags.ts';
import { copyFlags, copyTree, type MoveOptions, renameFlags, renameTree } from './move-tree.ts';

const treeHelp = `With -r, prints a plan, prompts before replacing or deleting keys, and fails if any of them is
modified concurrently. The plan shows whether multiple revisions are needed. Leased keys are
skipped, and --timeout acts as an idle timeout.`;

export const copyCommand = defineCommand({
  sentence: 'Copy a key atomically, with its remaining TTL.',
  examples: [
    'mokv copy cfg/a cfg/a.old',
    'mokv copy cfg/a.old cfg/a --overwrite',
    'mokv copy -r cfg/prod/ cfg/qa/',
    'mokv copy -r cfg/ cfg/ --to-context prod --overwrite --prune',
    "mokv copy -r cfg/staging/ cfg/prod/ --overwrite --exclude db/host --exclude '*password*'",
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  notes: `${treeHelp}\n${patternHelp}`,
  arguments: [argument('<key>', 'key to copy'), argument('<new-key>', 'destination key')],
  flags: copyFlags,
  traits: ({ recursive }) => ({ shows: recursive && 'listing', excessHint }),
  schema: (parts) =>
    parts.z.union([
      movedSchema(parts),
      outcomeSchema(parts).extend(leftOutShape(parts)).describe('with -r'),
    ]),
  action: (run, from: string, to: string) => move(run, { from, to, keepsSource: true }),
});

export const renameCommand = defineCommand({
  sentence: 'Rename a key atomically, preserving its TTL and lease.',
  examples: [
    'mokv rename cfg/a cfg/b',
    'mokv rename cfg/next cfg/live --overwrite --if-rev 48213',
    'mokv rename -r cfg/api/ cfg/gateway/',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  notes: treeHelp,
  arguments: [argument('<key>', 'key to rename'), argument('<new-key>', 'destination key')],
  flags: renameFlags,
  traits: ({ recursive }) => ({ shows: recursive && 'listing' }),
  schema: (parts) => parts.z.union([movedSchema(parts), outcomeSchema(parts).describe('with -r')]),
  action: (run, from: string, to: string) => move(run, { from, to, keepsSource: false }),
});

function movedSchema({ z, keySchema, revisionSchema }: SchemaParts) {
  return z.object({
    from: keySchema,
    key: keySchema.describe('destination key'),
    rev: revisionSchema,
    created: z.boolean().describe('false if an existing key was replaced'),
  });
}

async function move(run: Run<MoveOptions>, request: Omit<Move, 'overwrite'>): Promise<void> {
  const { recursive, prune, replaceLists, dryRun, overwrite = false, ifRev } = run.options;
  if (recursive) {
    if (ifRev !== undefined) throw new MokvError('USAGE', '--if-rev cannot be used with -r');
    return (request.keepsSource ? copyTree : renameTree)(run, request.from, request.to);
  }
  rejectTreeFlags(run.options, {
    '--prune': prune,
    '--replace-lists': replaceLists,
    '--merge-lists': run.options.mergeLists,
    '--allow-empty': run.options.allowEmpty,
    '--dry-run': dryRun,
  });
  const from = checkKey(request.from);
  const to = checkKey(request.to);
  const command = request.keepsSource ? 'copy' : 'rename';
  if (!from.endsWith('/')) {
    const inside = keyToPaste(run, to + from.replace(/.*\//s, ''));
    await checkNewKey(run, to, `to ${command} into that folder, use the destination ${inside}`);
  }
  const { ttl: keepsTtl, keepTtl: keepsLease } = run.options;
  const { revision, created } = await withClient(run, async (client, call) => {
    const write = request.keepsSource ? call : await inChangeset(client, call, true);
    return moveKey(
      client,
      { ...request, overwrite, revision: ifRev, keepsTtl, keepsLease },
      write,
    ).catch(async (error: unknown) => {
      if (!hasCode(error, 'NOT_FOUND')) throw error;
      const suggest = (folder: string) =>
        sh`mokv ${command} -r ${folder} ${relativeKeyPath(run, to)}`;
      throw wrapError(error, {
        hint: await folderHint(run, client, call, { keys: [from], suggest }),
      });
    });
  });
  const record = { from, key: to, rev: revision, created };
  await printResult(run, { text: formatWriteResult(revision), record });
  if (!created) await printNote(run, `${quoted(to)} was replaced`);
}
