import { singleKeyRange } from '../../client/keys/key-range.ts';
import { hasKey } from '../../client/keys/read-keys.ts';
import type { ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { quoteOrPlaceholder } from '../../shared/text/shell-word.ts';
import { asFolder } from '../../terminal/key-path.ts';
import type { CommandContext } from '../framework/command-context.ts';
import { keyToPaste } from '../framework/output/key-to-paste.ts';

/**
 * Returns a hint if a missing key or folder exists with the leading slash added or removed. The check costs up to two
 * requests, so it runs only on a terminal or after `cd` in the REPL.
 */
export async function slashHint(
  context: CommandContext,
  client: KvClient,
  read: ReadOptions,
  name: string,
): Promise<string | undefined> {
  if (context.folder === undefined && !context.stderr.isTTY) return undefined;
  if (name === '' || name === '/') return undefined;
  const other = name.startsWith('/') ? name.slice(1) : `/${name}`;
  for (const range of [singleKeyRange(other), { prefix: asFolder(other) }]) {
    if ((await orFailure(hasKey(client, range, read))) === true)
      return existsHint(context, other, range.prefix ?? other);
  }
  return undefined;
}

function existsHint(context: CommandContext, name: string, found: string): string {
  const needsRoot = context.folder?.prefix && !name.startsWith('/');
  const path = needsRoot ? quoteOrPlaceholder(`~/${name}`, '~/NAME') : keyToPaste(context, name);
  return `a leading / is part of the key; for ${quoted(found)}, write ${path}`;
}
