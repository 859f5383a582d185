import type { KeyChange } from '../../../client/keys/key-changes.ts';
import { singleKeyRange } from '../../../client/keys/key-range.ts';
import type { RetentionRule } from '../../../client/keys/retention-client.ts';
import type { CallOptions, HistoryMessage } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatKeySamples } from '../../../shared/keys/key-samples.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { advice, type Hint, sh } from '../../../shared/text/hint.ts';
import { nearestName } from '../../../shared/text/nearest-name.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { folderHint } from '../../advice/folder-hint.ts';
import { warnIfRestricted } from '../../advice/restricted-reads.ts';
import { parsePeriodStart } from '../../framework/arguments/as-of-options.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument, flag, parseWholeNumber } from '../../framework/arguments/flags.ts';
import {
  createKeyFilter,
  describeSelection,
  parseKeySelection,
  parsePrefixSelection,
  patternHint,
  type Selection,
  selectionFlags,
  watchedRange,
} from '../../framework/arguments/key-selection.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { type FolderContext, relativeKeyPath } from '../../framework/output/key-to-paste.ts';
import { printNote, printWarning } from '../../framework/output/output.ts';
import { ChangePrinter } from '../shared/keys/change-printer.ts';
import { connectionListeners } from '../shared/keys/connection-listeners.ts';
import { recordFlags, recordFormats } from '../shared/keys/record-printer.ts';
import { findWindow, readWindow } from './history-window.ts';

const flags = [
  ...selectionFlags('select all keys with this prefix'),
  flag(
    '--since <when>',
    "start at a revision or time, e.g. 10m, 14:30 or '2026-01-31 14:30'",
    parsePeriodStart,
  ),
  flag('--by <user>', "show only this user's changes, to all keys unless you select some"),
  flag('--limit <n>', 'print only the latest n changes', parseWholeNumber),
  flag('--diff', 'show each change as a diff').conflicts(['raw', 'base64', 'hex', 'null']),
  ...recordFlags,
];

export const command = defineCommand({
  sentence: "Show a key's change history with authors and timestamps, oldest first.",
  examples: [
    'mokv history cfg/a',
    'mokv history cfg/a --diff',
    'mokv history cfg/a --limit 5',
    'mokv history --prefix cfg/ --since 1h -j',
    'mokv history --by alice --since 1d --diff',
    'mokv get cfg/a --rev 48213',
  ],
  exitCodes: [0, 2, 5, 6],
  notes: `Piped output includes authors only with -j or --diff. History covers the most recent
changes to the store, plus any versions retained by 'mokv retention' rules.`,
  arguments: [argument('[key]', 'key to inspect')],
  flags,
  formats: recordFormats,
  schema: ({ z, changeSchema, valueShape }) =>
    changeSchema.extend({
      previous: z.object(valueShape).optional().describe('previous value (with --diff)'),
    }),
  traits: ({ diff }) => ({
    isPaged: true,
    keyArgument: 'optional',
    shows: diff ? 'diff' : 'listing',
  }),
  action: history,
});

async function history(run: Run<typeof flags>, key: string | undefined): Promise<void> {
  const { since, limit, by } = run.options;
  const selection = parseSelection(run, key);
  const range = selection ? watchedRange(selection) : singleKeyRange(key ?? '');
  const isSelectedKey = selection ? createKeyFilter(selection) : () => true;
  const users = new Set<string>();
  const isSelected = ({ key, author }: KeyChange): boolean => {
    if (!isSelectedKey(key)) return false;
    if (author?.user) users.add(author.user);
    return by === undefined || author?.user === by;
  };
  const printer = new ChangePrinter(run);
  const truncations: TruncationWarning[] = [];
  const folderSuggestion = await withClient(run, async (client, call) => {
    const window = await findWindow(client, { range, isSelected, since, limit }, call);
    const options = {
      ...call,
      ...connectionListeners(run),
      ...warnIfRestricted(run, range),
      previous: run.options.diff,
    };
    for await (const message of readWindow(client, range, window, options)) {
      if (message.type !== 'start') await printer.addChange(message);
      else {
        const start = { ...message, cutKeys: message.cutKeys.filter(isSelectedKey) };
        truncations.push(
          ...(await findTruncations(run, start, range.prefix ?? key ?? '', { client, call })),
        );
      }
    }
    const keys = selection || printer.count > 0 ? [] : [key ?? ''];
    const suggest = (folder: string) => sh`mokv history --prefix=${folder}`;
    return folderHint(run, client, call, { keys, suggest });
  }).finally(() => printer.flush());
  if (printer.count === 0) {
    const lastAuthorHint =
      truncations.length > 0
        ? "run 'mokv get KEY --meta' to see who last changed a key"
        : undefined;
    const hint =
      userHint(by, users) ??
      folderSuggestion ??
      patternHint(run, 'history', selection?.range.prefix ?? key ?? '') ??
      lastAuthorHint;
    await printNote(run, describeNoChanges(run, selection, key), hint);
  }
  for (const { note, hint } of truncations) await printWarning(run, note, hint);
  printer.skipped.end();
}

function parseSelection(
  { options }: Run<typeof flags>,
  key: string | undefined,
): Selection | undefined {
  if (options.by === '') throw new MokvError('USAGE', 'the user for --by is empty');
  if (key !== undefined) return parseKeySelection([key], options);
  return options.by ? parsePrefixSelection(undefined, options) : parseKeySelection([], options);
}

function describeNoChanges(
  run: Run<typeof flags>,
  selection: Selection | undefined,
  key = '',
): string {
  const { by, since } = run.options;
  const subject = selection ? `keys ${describeSelection(selection)}` : quoted(key);
  const period = since === undefined ? '' : ' in that period';
  return `no changes${by ? ` by ${quoted(by)}` : ''} found for ${subject}${period}`;
}

/** `authors` are the users who have changed the selected keys. */
function userHint(by: string | undefined, authors: ReadonlySet<string>): string | undefined {
  if (by === undefined || authors.size === 0 || authors.has(by)) return undefined;
  const nearest = nearestName(by, [...authors]);
  return nearest
    ? `did you mean ${quoted(nearest)}?`
    : `the authors are ${formatKeySamples([...authors])}`;
}

interface TruncationWarning {
  readonly note: string;
  readonly hint: Hint | undefined;
}

/** Returns warnings about truncated history for a key or prefix, with hints on how to retain more. */
async function findTruncations(
  place: FolderContext,
  { completeFrom, cutKeys }: Extract<HistoryMessage, { type: 'start' }>,
  name: string,
  { client, call }: { readonly client: KvClient; readonly call: CallOptions },
): Promise<TruncationWarning[]> {
  const [cutKey] = cutKeys;
  if (completeFrom === 1 && cutKey === undefined) return [];
  const note = `changes before revision ${completeFrom} have been compacted`;
  const rules = await client.retention.list(call);
  const ruleOf = (key: string) => rules.findLast(({ prefix }) => key.startsWith(prefix));
  const truncations: TruncationWarning[] = [];
  if (completeFrom > 1) {
    const overlappingRule = ruleOf(name) ?? rules.find(({ prefix }) => prefix.startsWith(name));
    const folder = name.replace(/(?<=\/)[^/]*$/, '') || 'PREFIX';
    truncations.push({
      note: overlappingRule ? `changes before revision ${completeFrom} may be missing` : note,
      hint: ruleOf(name) ? undefined : retentionHint(place, { prefix: folder, versions: 0 }),
    });
  }
  if (cutKey !== undefined) {
    const rule = ruleOf(cutKey);
    truncations.push({
      note: `the oldest versions of ${formatKeySamples(cutKeys)} were not retained`,
      hint: rule && retentionHint(place, rule),
    });
  }
  return truncations;
}

function retentionHint(
  place: FolderContext,
  { prefix, versions }: Pick<RetentionRule, 'prefix' | 'versions'>,
): Hint | undefined {
  const more = Math.min(Math.max(2 * versions, 50), limits.versionsMax);
  if (more === versions) return undefined;
  return advice`to retain more history: ${sh`mokv retention set ${relativeKeyPath(place, prefix)} --versions=${more}`}`;
}
