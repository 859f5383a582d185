import { type SafetyCheck, safetyChecks } from '../../../src/shared/safety-checks.ts';
import { compareStores } from './compare.ts';
import type { Divergence } from './divergence.ts';
import { identityFields, prefixFamilies } from './generator/vocabulary.ts';
import { writesBetween } from './step.ts';

interface Exception {
  readonly reason: string;
  applies(divergence: Divergence): boolean;
}

/** Every way in which the current build may differ from a release. Keep each predicate as narrow as its reason. */
const exceptions: readonly Exception[] = [
  // Corrected wrong results
  {
    reason: '0.3 and earlier gave a list item the leftover fields of another item',
    applies: (d) =>
      d.release.isAtMost('0.3') && isRefusedBy(d, 'wrong-list-item') && inheritsFromOtherItem(d),
  },
  {
    reason: '0.3 and earlier pruned a sibling tree, such as shop-eu/ for the prefix shop',
    applies: (d) =>
      d.release.isAtMost('0.3') && isRefusedBy(d, 'sibling-tree') && prunesOtherTree(d),
  },
  {
    reason: 'in REPL scripts, 0.1 joined a value and the next output without a newline',
    applies: (d) =>
      d.release.isAtMost('0.1') &&
      isOutputOf(d, 'repl') &&
      isSameExcept(d, (output) => output.replaceAll('\n', '')),
  },
  {
    reason: '`delete KEY KEY --dry-run` counted the same key twice in 0.1',
    applies: (d) =>
      d.release.isAtMost('0.1') &&
      isOutputOf(d, 'delete') &&
      d.step.args.includes('--dry-run') &&
      d.step.args[1] === d.step.args[2],
  },

  // Conflicts between releases
  {
    reason:
      '`revert --prefix` undid the last revision in 0.3, and all revisions of the last command in 0.4',
    applies: (d) => d.release.isAtMost('0.3') && revertsSeveralRevisions(d),
  },
  {
    reason: '0.3 read a .properties file as YAML, and 0.4 keeps quotes and comments, as Java does',
    applies: (d) =>
      d.release.isAtMost('0.3') && warnsOfReading(d, 'app.properties', /^[^=]*: .*['"#]/m),
  },
  {
    reason: 'in a .env file, 0.3 kept $$ before a name, and 0.4 reads it as $',
    applies: (d) => d.release.isAtMost('0.3') && warnsOfReading(d, '.env', /\$\$\w/),
  },
  {
    reason:
      '0.3 decoded Base64 in records with reordered Consul fields, and 0.2 and 0.4 store it as written',
    applies: (d) =>
      d.release.is('0.3') && warnsOfReading(d, 'consul.ndjson', /"value":"[^"]*","flags"/),
  },
  {
    reason: 'YAML exports had "3.7" in 0.3, and 3.7 in 0.4, which turns a version into a number',
    applies: (d) =>
      d.release.is('0.4') &&
      isOutputOf(d, 'export') &&
      isSameExcept(d, (yaml) => yaml.replace(/ "(\d+\.\d+)"$/gm, ' $1')),
  },
];

export function isExcused(divergence: Divergence): boolean {
  return exceptions.some(({ applies }) => applies(divergence));
}

function isOutputOf({ aspect, step }: Divergence, command: string): boolean {
  return aspect === 'output' && step.args[0] === command;
}

function isSameExcept(
  { released, current }: Divergence,
  normalize: (output: string) => string,
): boolean {
  return normalize(released.stdout) === normalize(current.stdout);
}

/** Whether the input contains the ambiguous text, and the current build accepts it with a warning. */
function warnsOfReading({ step, current }: Divergence, path: string, ambiguous: RegExp): boolean {
  return (
    step.input?.path === path &&
    ambiguous.test(step.input.files[path] ?? '') &&
    current.code !== 2 &&
    current.stderr.includes('[ambiguous-value]')
  );
}

/** Only a check for a wrong result may refuse a script, and it must do so before any change. */
function isRefusedBy({ before, current }: Divergence, check: SafetyCheck): boolean {
  return (
    safetyChecks[check] === 'wrong-result' &&
    current.code === 2 &&
    current.stderr.includes(`[${check}]`) &&
    compareStores(before, current.store) === undefined
  );
}

/** Whether the file puts an item where another one is stored, and omits some of that one's fields. */
function inheritsFromOtherItem({ step, before }: Divergence): boolean {
  return (step.items ?? []).some(({ folder, fields, identity }) => {
    const stored = [...before.keys.keys()].flatMap((key) =>
      key.startsWith(folder) ? key.slice(folder.length) : [],
    );
    return (
      stored.some((field) => identityFields.includes(field)) &&
      before.keys.get(folder + identity.field)?.value !== identity.value &&
      stored.some((field) => !fields.includes(field))
    );
  });
}

/** Whether the step deletes a key of a longer prefix, which no earlier step has written with the step's own. */
function prunesOtherTree({ step, before, released, past }: Divergence): boolean {
  const { prefix } = step;
  if (prefix === undefined) return false;
  const siblings = prefixFamilies.flat().filter((other) => other.length > prefix.length);
  const ownKeys = past
    .filter((earlier) => earlier.step.prefix === prefix)
    .flatMap((earlier) => writesBetween(earlier.before, earlier.after).map(({ key }) => key));
  return writesBetween(before, released.store).some(
    ({ op, key }) =>
      op === 'delete' && siblings.some((other) => key.startsWith(other)) && !ownKeys.includes(key),
  );
}

/** Whether the step reverts the last change under a prefix, and that was a command with several revisions. */
function revertsSeveralRevisions({ step: { args }, past, current }: Divergence): boolean {
  const [command, flag, prefix = ''] = args;
  if (command !== 'revert' || flag !== '--prefix' || current.code !== 0) return false;
  if (args.includes('--to') || args.includes('--undo')) return false;
  const last = past.findLast(({ before, after }) =>
    writesBetween(before, after).some(
      ({ key }) => key.startsWith(prefix) && !after.keys.get(key)?.expires,
    ),
  );
  return last !== undefined && last.after.revision > last.before.revision + 1;
}
