import { type SafetyCheck, safetyChecks } from '../../src/shared/safety-checks.ts';
import { code, table } from './markdown.ts';

const listFlags = '`--merge-lists` or `--replace-lists`';

/** What each check detects, and how to state the intent, which silences it. */
const descriptions: Record<SafetyCheck, readonly [detects: string, intent: string]> = {
  // Keys
  'empty-input': [
    '`set` reads an empty value from stdin or a file; `apply` prunes with an empty file, or clears a key that has no value in the file',
    "`--allow-empty`, or the value `''`",
  ],
  'flag-as-value': [
    'A flag lacks its value and consumes the next flag, as in `-m $UNSET --json`',
    '`--note=--json`',
  ],
  'ignored-condition': [
    'A write would ignore `--dry-run` or a condition: `-m $UNSET --dry-run`, or `-modify-index` without `-cas`',
    '`--note=--dry-run`, or add `-cas`',
  ],
  'unused-flag': ['A flag has no effect, such as `ttl --if-rev` without `--set`', 'Omit it'],
  assignment: ['`set a=1 b=2` writes one key, named `a=1`', '`--` before the key'],
  'lost-quotes': [
    'A value such as `{a:1}` looks like JSON whose quotes the shell removed, or JSON in `batch` would lose them',
    '`--` before the value; in `batch`, single quotes',
  ],
  'broken-json': [
    '`edit` makes a [JSON or YAML document](cli-behavior.md#single-keys) invalid',
    '`--no-validate`',
  ],
  'folder-as-key': [
    '`delete`, `edit`, `copy`, `rename` or `retention purge` takes a folder such as `a/` for one key',
    '`--` before the key; for `delete`, `--if-exists`',
  ],
  'literal-wildcard': [
    '`delete`, `watch` or `retention` takes a `*` literally',
    '`--` after the flags; for `watch`, `--prefix`; for `delete`, `--if-exists`',
  ],
  'ambiguous-time': [
    'Daylight saving time repeats or skips the time of `--at` or `revert --to`, and the keys changed between its two readings',
    'Add a UTC offset',
  ],
  'clock-skew': ['A time matches several versions, because a clock was wrong', 'Pass a revision'],
  'shell-syntax': [
    'A word typed in the REPL, or a key that a REPL script writes, looks like shell syntax, such as `job&`',
    'Quote it',
  ],
  'shell-operator': [
    'The words after an operator would be deleted as keys, as in `delete a && get b`',
    'Quote it',
  ],

  // Trees
  'wrong-list-item': [
    '`apply` gives a [list item](../using/trees.md#lists) the fields of another item',
    listFlags,
  ],
  'inherited-fields': ['A list item keeps stored fields, but may be another item', listFlags],
  'list-leftovers': ['`apply` leaves items of a longer list in the store', listFlags],
  'ambiguous-prefix': [
    '`apply` or `revert` with `--prefix shop` changes a key [outside `shop/`](../using/trees.md#sibling-trees), such as `shop-eu/port` or `shopport`',
    '`--prefix shop/`, or `--include-siblings`',
  ],
  'partial-export': [
    '`apply --prune` reads an etcd export that `--limit` truncated',
    'Remove its `more` field',
  ],
  'partial-rename': ['`revert` deletes renamed keys without restoring the originals', '`--force`'],

  // Files
  'empty-backup': [
    '`revert --from-backup` only deletes keys, because the backup has none of the selected ones',
    '`--allow-empty`',
  ],
  'ambiguous-format': [
    'The name of the input gives no format, and it reads differently as `.env` and as `.properties`, TOML or YAML',
    '`--format`',
  ],
  'ambiguous-value': [
    'A value has [two readings](files.md#ambiguous-values): quotes or `#` in `.properties`, `$$` in `.env`, or Base64 in an export',
    '`--format`, or `--no-interpolate`',
  ],
  'unused-anchor': [
    'YAML drops the first word of a value such as `&Co Ltd`',
    'Quote the value, remove the anchor, or pass `--format yaml`',
  ],

  // Programs
  'empty-prefix': [
    'A prefix of `run` is empty, or becomes unreadable after the start',
    '`--allow-empty`, or omit the prefix',
  ],
  'readable-files': [
    'A private file would be on a [file system without permissions](files.md#file-systems-without-permissions)',
    '`--allow-readable-files`',
  ],
  'dir-in-use': ['A `run` with other prefixes is using the `--dir`', '`--share-dir`'],
  'folder-as-file': ['The file of `--template` or `--cache` ends with a slash', 'Name the file'],
  'shadowed-variable': ['An inherited variable hides a key from `run`', '`--skip-var NAME`'],
  'template-type': [
    'A template tests or compares a string as if it were a boolean or number',
    '`data.NAME`, or `!= nil`',
  ],
  'template-map': [
    'A template uses `size` or `first` on a map or folder that does not support it',
    '`folder["NAME"].keys.size`, or `MAP["size"]` for a key',
  ],
  'program-argument': [
    'A flag follows the program of `run` or `lock`, or the only word after the `--` of `elect` could be a value or a program',
    "Put mokv's arguments before `--`, and the program after it",
  ],

  // Clusters
  'password-in-name': [
    "`user add` takes etcdctl's `NAME:PASSWORD` for a name",
    '`--` before the name',
  ],
  'separate-rotation': [
    '`cert rotate-ca trust` runs in the former CA directory of a managed cluster',
    '`--offline`',
  ],
  'outdated-credentials': [
    'A `cert rotate-ca` step breaks access files that still work',
    '`--force`',
  ],
  'empty-setting': [
    'A node without data would create a cluster while `MOKV_JOIN`, `MOKV_FOUNDERS` or a related setting is empty',
    'Unset it, or `--bootstrap`',
  ],
};

export function safetyChecksPage(): string {
  const rows = Object.entries(safetyChecks).map(([check, kind]) => [
    code(check),
    kind,
    ...descriptions[check as SafetyCheck],
  ]);
  return `# Safety checks

Before it changes anything, mokv checks for calls that are probably accidents. One rule decides what happens then:

| Kind         | By default                        | In strict mode |
| ------------ | --------------------------------- | -------------- |
| wrong result | refuses                           | refuses        |
| data loss    | continues, and warns despite \`-q\` | refuses        |
| mistake      | continues, and warns              | refuses        |

Turn on strict mode in your scripts with \`export MOKV_STRICT=true\`, or pass \`--strict\`. A later release may add
checks, which strict mode then enforces.

Only \`edit\` and the writes that you type in the REPL or the dashboard ask whether to continue, unless you pass \`--yes\`
or \`--no-input\`. If a command overwrites a value after a warning, a hint usually gives the command that undoes the
write, such as \`mokv revert site/motd --undo 48214\`.

A refusal exits with code 2, and answering no exits with code 9. Neither changes anything, except that \`import\`,
\`batch\` and REPL scripts keep the writes of earlier lines. Each message ends with the code of its check in brackets, and
a JSON error has it in \`check\`. The codes are stable.

A node never asks. It logs a warning, or refuses by exiting with code 78 (\`mokv init\` exits with code 2).

${table(['Code', 'Kind', 'Detects', 'If you mean it'], rows)}
`;
}
