import { quoted } from '../../../shared/quoted.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument, flag } from '../../arguments/flags.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import { doneText, ifRevFlag } from '../../arguments/write-options.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { printNote, printResult } from '../../output/output.ts';
import type { SchemaParts } from '../../output/schema-parts.ts';
import { type Move, moveKey } from './move-key.ts';

interface MoveOptions {
  readonly overwrite?: boolean;
  readonly ifRev?: number;
  readonly keepTtl?: boolean;
}

const moveFlags = [flag('--overwrite', 'replace a key that has the new name'), ifRevFlag];

export const copyCommand: Declaration = {
  sentence: 'Give another key the value of a key, in one transaction.',
  examples: ['mokv copy cfg/a cfg/a.old', 'mokv copy cfg/a.old cfg/a --overwrite'],
  exitCodes: [0, 2, 3, 4, 5, 6, 7],
  arguments: [argument('<key>', 'key to copy'), argument('<new-key>', 'the new name')],
  flags: [
    flag('--keep-ttl', 'the copy ends when the key does, by its time or its lease'),
    ...moveFlags,
  ],
  schema: movedSchema,
  action: (run: Run, from: string, to: string) => move(run, { from, to, keepsSource: true }),
};

export const renameCommand: Declaration = {
  sentence: 'Give a key another name, in one transaction; it keeps its time to live and its lease.',
  examples: ['mokv rename cfg/a cfg/b', 'mokv rename cfg/next cfg/live --overwrite --if-rev 48213'],
  exitCodes: [0, 2, 3, 4, 5, 6, 7],
  arguments: [argument('<key>', 'key to rename'), argument('<new-key>', 'the new name')],
  flags: moveFlags,
  schema: movedSchema,
  action: (run: Run, from: string, to: string) => move(run, { from, to, keepsSource: false }),
};

function movedSchema({ z, keySchema, revisionSchema }: SchemaParts) {
  return z.object({
    from: keySchema,
    key: keySchema.describe('the new name'),
    rev: revisionSchema,
    created: z.boolean().describe('false: a key was replaced'),
  });
}

async function move(run: Run<MoveOptions>, what: Omit<Move, 'overwrite'>): Promise<void> {
  const from = checkKey(what.from);
  const to = checkKey(what.to);
  const { overwrite = false, ifRev, keepTtl } = run.options;
  const { revision, created, droppedTtl } = await withClient(run, (client, call) =>
    moveKey(client, { ...what, overwrite, revision: ifRev, keepsTtl: keepTtl }, call),
  );
  const record = { from, key: to, rev: revision, created };
  await printResult(run, { text: doneText(revision), record });
  if (!created) await printNote(run, `${quoted(to)} was replaced`);
  if (droppedTtl) {
    const note = `${quoted(from)} expires and the copy does not; --keep-ttl lets both end`;
    await printNote(run, note);
  }
}
