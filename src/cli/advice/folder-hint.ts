import { hasKey } from '../../client/keys/read-keys.ts';
import type { ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { orFailure } from '../../shared/failures.ts';
import { samplesMax } from '../../shared/keys/key-samples.ts';
import { advice, type Hint } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { asFolder } from '../../terminal/key-path.ts';
import type { CommandContext, LocalRun } from '../framework/command-context.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { isJson } from '../framework/output/output.ts';
import { slashHint } from './slash-hint.ts';

/** The keys that were not found, plus the command to suggest if a key turns out to be a folder. */
interface AbsentKeys {
  readonly keys: readonly string[];
  readonly suggest: (folder: string) => Hint;
}

/**
 * Returns a hint if a missing key is actually a folder, or differs from an existing key by a leading slash. This costs
 * extra requests, so call it only after a failed lookup. Returns undefined if those requests fail.
 */
export async function folderHint(
  context: CommandContext,
  client: KvClient,
  read: ReadOptions,
  { keys, suggest }: AbsentKeys,
): Promise<Hint | undefined> {
  for (const key of keys.slice(0, samplesMax)) {
    const prefix = asFolder(key);
    if ((await orFailure(hasKey(client, { prefix }, read))) === true) {
      return advice`${quoted(prefix)} is a folder; try: ${suggest(relativeKeyPath(context, prefix))}`;
    }
    const slashSuggestion = await slashHint(context, client, read, key);
    if (slashSuggestion !== undefined) return slashSuggestion;
  }
  return undefined;
}

/** Whether the user would see a hint. */
export function showsHints({ options }: LocalRun): boolean {
  return !options.quiet && !isJson(options.output);
}

/**
 * Selects which missing keys to check for an "is a folder" hint, in commands where missing keys are routine. In
 * non-interactive use, only names that end in `/` are checked, to save requests.
 */
export function folderCandidates(run: LocalRun, keys: readonly string[]): readonly string[] {
  return showsHints(run) ? keys.filter((key) => run.stderr.isTTY || key.endsWith('/')) : [];
}
