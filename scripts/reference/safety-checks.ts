import { type SafetyCheck, safetyChecks } from '../../src/shared/safety-checks.ts';
import { code, table } from './markdown.ts';

const listFlags = '`--merge-lists` or `--replace-lists`';

/** What each check detects, and how to state the intent, which silences it. */
const descriptions: Record<SafetyCheck, readonly [detects: string, intent: string]> = {
  // Keys
  'empty-input': [
    'A value or a tree would be erased by an empty pipe, file or editor buffer, or by a key without a value',
    "`--allow-empty`, or the value `''`",
  ],
  'flag-as-value': [
    'A flag lacks its value and consumes the next flag, as in `-m $UNSET -c staging`',
    '`--note=-c`',
  ],
  'ignored-condition': [
    'A write would ignore `--dry-run` or a condition: `-m $UNSET --dry-run`, or `-modify-index` without `-cas`',
    '`--note=--dry-run`, or add `-cas`',
  ],
  'unused-flag': ['A flag has no effect, such as `ttl --if-rev` without `--set`', 'Omit it'],
  assignment: ['`set a=1 b=2` writes one key, named `a=1`', '`--` before the key'],
  'lost-quotes': [
    'Unquoted JSON in the REPL or `batch` would lose its double quotes',
    'Single quotes',
  ],
  'broken-json': [
    '`edit` makes a [JSON or YAML document](cli-behavior.md#single-keys) invalid',
    '`--no-validate`',
  ],
  'folder-as-key': [
    '`delete`, `edit`, `copy`, `rename`, `guard set` or `retention purge` takes a folder such as `a/` for a key that does not exist',
    '`--` before the key; for `delete`, `--if-exists`',
  ],
  'masked-value': ['`set` would store `••••` in place of a secret', '`--` before the key'],
  'literal-wildcard': [
    '`delete`, `watch` or `retention` takes a `*` literally, and no key has that name',
    '`--` after the flags; for `watch`, `--prefix`; for `delete`, `--if-exists`',
  ],
  'ambiguous-time': [
    'Daylight saving time repeats or skips the time of `--at` or `revert --to`, and the keys changed between its two readings',
    'Add a UTC offset',
  ],
  'clock-skew': ['A time matches several versions, because a clock was wrong', 'Pass a revision'],
  'shell-syntax': [
    'In the REPL, a `delete` of several keys contains shell syntax, as in `delete a|grep b`',
    'Quote it',
  ],
  'shell-operator': [
    'The words after an operator would be deleted as keys, as in `delete a && get b`',
    'Quote it',
  ],

  // Trees
  'ambiguous-list': [
    'Merging and replacing a [list](../using/trees.md#lists) differ, in `apply`, `copy -r`, `rename -r` or the prefixes of `run`; or `copy -r` selects part of a list and would leave a gap',
    listFlags,
  ],
  'ambiguous-prefix': [
    '`apply`, `import` or `revert` with `--prefix shop` changes a key [outside `shop/`](../using/trees.md#sibling-trees), such as `shop-eu/port` or `shopport`',
    '`--prefix shop/`, or `--include-siblings`',
  ],
  'partial-export': [
    "`apply --prune` reads an export that lacks keys, as after etcdctl's `--limit` or `--allow-partial`",
    'Remove its `more` or `partial` fields',
  ],
  'partial-rename': [
    '`revert` discards the keys that `rename` wrote without restoring the originals',
    '`--force`',
  ],
  'unused-exclude': [
    'An `--exclude` of `copy -r` matches no key in either tree, as with `cfg/qa/db/host` for `db/host`',
    '`--allow-empty`',
  ],

  // Files
  'empty-backup': [
    '`snapshot restore`, `from-etcd` or `revert --from-backup` only deletes keys, because its source has none',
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
  'hidden-file': [
    '`apply` finds a [hidden file](files.md#values) that differs from its existing key',
    '`--update-hidden`',
  ],
  'unused-anchor': [
    'YAML drops the first word of a value such as `&Co Ltd`',
    'Quote the value, remove the anchor, or pass `--format yaml`',
  ],

  // Programs
  'empty-prefix': [
    'One of the prefixes of `run` is empty, or becomes unreadable after the start',
    '`--allow-empty`, or omit the prefix',
  ],
  'readable-files': [
    'A private file would be on a [file system without permissions](files.md#file-systems-without-permissions)',
    '`--allow-readable-files`',
  ],
  'dir-in-use': ['A `run` with other prefixes is using the `--dir`', '`--share-dir`'],
  'folder-as-file': ['The file of `--template` or `--cache` ends with a slash', 'Name the file'],
  'shadowed-variable': ['An inherited variable hides a key from `run`', '`--skip-var NAME`'],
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

If a command would lose data or give a wrong result, it **refuses** before it changes anything, and its hint says how
to state that you mean it. \`--yes\` does not. \`edit\`, and some commands that you type in the REPL or the dashboard, ask
instead. A harmless mistake gets a **warning**, which \`-q\` hides, and \`--strict\` or \`MOKV_STRICT=true\` turns into a
refusal.

A refusal exits with code 2, and answering no exits with code 9. \`import\`, \`batch\` and REPL scripts keep the writes of
their other lines. Each message ends with the code of its check in brackets, and a JSON error has it in \`check\`. The
codes are stable. A node refuses to start by exiting with code 78.

Two rules apply to every selection of keys:

- A command changes every key only with \`--all\`, so that an unset variable in \`--match "$PREFIX*"\` is harmless.
- If you may read only some of the keys, a command whose result stands for all of them exits with code 5, unless you
  pass \`--allow-partial\`. Commands that browse, such as \`list\`, show what you may read and say so.

${table(['Code', 'Action', 'Detects', 'If you mean it'], rows)}
`;
}
