import { InvalidArgumentError } from 'commander';
import { MokvError } from '../../../../shared/errors.ts';
import { limits } from '../../../../shared/keys/size-limits.ts';
import { documentFormats, exportFormats } from '../../../../trees/formats/file-format.ts';
import { readDesired } from '../../../../trees/formats/read-desired.ts';
import { type FilePlan, planFile } from '../../../../trees/plan/plan-file.ts';
import { allowPartialFlag } from '../../../advice/restricted-reads.ts';
import { flag, type OptionsOf, repeatable } from '../../../framework/arguments/flags.ts';
import { openInput } from '../../../framework/arguments/read-input.ts';
import type { Run } from '../../../framework/command-context.ts';
import { printWarning, writeLines } from '../../../framework/output/output.ts';
import { checkSafety } from '../../../framework/safety.ts';
import { withTreeContext } from './tree-context.ts';
import { listFlags, siblingsFlag } from './tree-flags.ts';

/** Help text on input formats, shared by `apply` and `diff`. */
export const planHelp = `Directory: each file becomes a key named after its path. Hidden files create no keys.
Export: any file that import accepts. apply uses its TTLs, and diff ignores them.
YAML, JSON, TOML: maps and lists become folders; nulls are skipped. This sets db/port and hosts/0:
  db:
    port: 5432
  hosts: [web-1]
.properties: db.port=5432 sets db.port.
.env: DB_PORT=5432 sets db/port if that key exists, and DB_PORT otherwise.
The plan marks keys with + (create), ~ (update) or - (delete). Plans up to ${limits.txnListMax} keys and 2 MiB
are atomic. Larger plans span several revisions; if interrupted, rerun the command.`;

export function planFlags(pruneDescription: string) {
  return [
    flag('--prefix <prefix>', 'prefix to prepend to every key'),
    flag('--prune', pruneDescription),
    siblingsFlag,
    ...listFlags,
    flag(
      '--allow-empty',
      'allow empty input to prune all keys, and a missing value to clear a key',
    ),
    flag('--update-hidden', 'let hidden files in a directory update their existing keys'),
    allowPartialFlag,
    flag('--format <format>', 'input format (detected by default)').choices([
      ...documentFormats,
      ...exportFormats,
    ]),
    flag(
      '--document <numbers>',
      'documents to read, e.g. 2, 1,3 or all; later documents take precedence',
      parseDocumentNumbers,
    ),
    flag('--var <name=value>', 'value of $NAME in a .env file; repeatable', repeatable),
    flag('--no-interpolate', 'do not expand $NAME in a .env file'),
  ];
}
type PlanOptions = OptionsOf<ReturnType<typeof planFlags>>;

function parseDocumentNumbers(text: string): 'all' | number[] {
  if (text === 'all') return text;
  if (/^[1-9]\d*(,[1-9]\d*)*$/.test(text)) return text.split(',').map(Number);
  throw new InvalidArgumentError('Expected a positive integer, a list such as 1,3, or all.');
}

/** Reads a file, a directory or stdin, and plans the changes that `mokv apply` makes. */
export async function planPath(run: Run<PlanOptions>, path: string): Promise<FilePlan> {
  checkPrune(run.options);
  const onSkipped = (notice: string) => writeLines(run.stderr, [notice]);
  const file = await readDesired(openInput(run, path), run.options, onSkipped);
  for (const note of file.warnings()) await printWarning(run, note);
  // With two readings of the file, even a diff could be wrong.
  await checkSafety(run, ...file.risks);
  return withTreeContext(run, (context) => planFile(context, file, run.options));
}

export function checkPrune({ prefix, prune }: PlanOptions): void {
  if (!prune || prefix) return;
  throw new MokvError('USAGE', '--prune requires --prefix to limit which keys are deleted', {
    hint: 'example: --prune --prefix cfg/',
  });
}
