import { hasKey, peek } from '../../client/keys/read-keys.ts';
import type { ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { ignoreUnlessOutage } from '../../client/routing/call-errors.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { samplesMax } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { advice, type Hint } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { asFolder } from '../../terminal/key-path.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import type { CommandContext, LocalRun, Run } from '../framework/command-context.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { isJson } from '../framework/output/output.ts';
import { checkSafety, isLiteral } from '../framework/safety.ts';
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
    const hasKeys = await isFolder(client, key, read).catch(ignoreMokvError);
    if (hasKeys === undefined) break;
    if (hasKeys) {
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

/** Whether any key is under `name`. False if the lookup is refused, e.g. for a write-only user. */
export async function isFolder(
  client: KvClient,
  name: string,
  read: ReadOptions,
): Promise<boolean> {
  return (
    (await hasKey(client, { prefix: asFolder(name) }, read).catch(ignoreUnlessOutage)) === true
  );
}

export function folderRisk(name: string, hint: Hint): Risk {
  return { check: 'folder-as-key', message: `${quoted(name)} is a folder, not a key`, hint };
}

/** Refuses to create a key that ends with / and has keys under it. One that exists is a folder marker, as in Consul. */
export async function checkNewKey(run: Run, key: string, alternative: Hint): Promise<void> {
  if (!key.endsWith('/') || isLiteral(run)) return;
  const found = await withClient(run, (client, call) =>
    orFailure(peek(client, { prefix: key }, call), ['PERMISSION_DENIED', 'UNIMPLEMENTED']),
  );
  if (found instanceof MokvError || (found.first?.key ?? key) === key) return;
  const hint = advice`${alternative}; to create a key with this name, put -- after the flags`;
  await checkSafety(run, folderRisk(key, hint));
}
