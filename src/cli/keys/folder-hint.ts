import type { ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { quoted } from '../../shared/quoted.ts';
import { wordToPaste } from '../../shared/shell-word.ts';
import { asFolder, pathTo } from '../../terminal/key-path.ts';
import type { CommandContext, LocalRun } from '../command-context.ts';
import { orFailure } from '../errors.ts';
import { isJson } from '../output/output.ts';
import { samplesMax } from './key-selection.ts';
import { hasKey } from './read-keys.ts';

/** Keys that were not found, and how to run the command on a folder instead. */
interface AbsentKeys {
  readonly keys: readonly string[];
  /** The words before the folder, such as `get --prefix`. */
  readonly command: string;
  /** The words after it. */
  readonly rest?: string;
}

/**
 * The hint for an absent key that is the name of a folder. It costs a call, so ask only after the key was not found.
 * Undefined if there is no such folder, or if the cluster does not say.
 */
export async function folderHint(
  context: CommandContext,
  client: KvClient,
  read: ReadOptions,
  { keys, command, rest }: AbsentKeys,
): Promise<string | undefined> {
  for (const key of keys.slice(0, samplesMax)) {
    const prefix = asFolder(key);
    if ((await orFailure(hasKey(client, { prefix }, read))) === true) {
      const words = [command, keyToPaste(context, prefix), rest].filter(Boolean);
      return `${quoted(prefix)} is a folder; for its keys: mokv ${words.join(' ')}`;
    }
    // In a folder of the REPL, a leading slash looks like the way to the root.
    const meant = context.folder?.prefix && key.startsWith('/') ? key.slice(1) : '';
    if (meant !== '' && (await orFailure(hasKey(client, { prefix: meant }, read))) === true)
      return `a leading / is part of the key; from the root, write ${keyToPaste(context, meant)}`;
  }
  return undefined;
}

/** For a command in which an absent key is routine: a script pays for the hint only if a name ends in `/`. */
export function mayBeFolders(
  { options, stderr }: LocalRun,
  keys: readonly string[],
): readonly string[] {
  if (options.quiet || isJson(options.output)) return [];
  return keys.filter((key) => stderr.isTTY || key.endsWith('/'));
}

/** A key or a prefix as the user would type it here. */
export function keyToPaste({ folder }: CommandContext, key: string): string {
  return wordToPaste(folder === undefined ? key : pathTo(folder.prefix, key), 'NAME');
}
