import type { CallOptions, Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import type { LocalRun } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import { printWarning } from '../../output/output.ts';
import { KeyTally } from '../key-selection.ts';

/** Whether a prefix lacks a separator such as `/` or `:` at its end, so that `app` also selects `apple`. */
export function endsInName(prefix: string): boolean {
  return /[\p{L}\p{M}\p{N}]$/u.test(prefix);
}

/** The key of a lease belongs to a running program. Its copy would be a lock or a service that nobody ends. */
export async function withoutLeased(run: LocalRun, items: readonly Item[]): Promise<Item[]> {
  await warnOfKeys(
    run,
    items.filter(({ leaseId }) => leaseId !== 0),
    'left out, because of a lease',
  );
  return items.filter(({ leaseId }) => leaseId === 0);
}

export async function warnOfKeys(
  run: LocalRun,
  items: readonly Item[],
  what: string,
): Promise<void> {
  const tally = new KeyTally();
  for (const { key } of items) tally.add(key);
  const note = tally.note(what);
  if (note !== undefined) await printWarning(run, note);
}

export function expiring(items: readonly Item[]): Item[] {
  return items.filter(({ expiresAtMs }) => expiresAtMs !== undefined);
}

/**
 * A list leaves out the keys that its user may not read, and does not tell. Returns a sentence if the user's rules can
 * hide keys under the prefix.
 */
export async function hiddenKeysNote(
  client: KvClient,
  prefix: string,
  call: CallOptions,
): Promise<string | undefined> {
  const caller = await orFailure(client.access.whoAmI(call), ['UNIMPLEMENTED']);
  if (caller instanceof MokvError || readsAll(caller.rules, prefix)) return undefined;
  return `user ${quoted(caller.user)} may read only a part of ${quoted(prefix)}`;
}

const readRule = /^p, (?:"(?:[^"]|"")*"|[^,]*), "?(?<object>.*?)"?, consume(?<deny>, deny)?$/s;

export function readsAll(lines: readonly string[], prefix: string): boolean {
  const rules = lines
    .map((line) => readRule.exec(line)?.groups)
    .filter((rule) => rule !== undefined)
    .map(({ object = '', deny }) => ({ object: object.replaceAll('""', '"'), deny }));
  const covers = (object: string): boolean =>
    object.endsWith('*') && prefix.startsWith(object.slice(0, -1));
  return (
    rules.some(({ object }) => covers(object)) &&
    !rules.some(({ object, deny }) => deny && (covers(object) || object.startsWith(prefix)))
  );
}
