import { inChangeset } from '../../../../client/keys/changeset.ts';
import type { MatchOptions, Operation, OperationResult } from '../../../../client/kv-api.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { wrapError } from '../../../../shared/failures.ts';
import { formatKeySamples } from '../../../../shared/keys/key-samples.ts';
import { limits } from '../../../../shared/keys/size-limits.ts';
import { count } from '../../../../shared/text/quantity.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { type PartialOptions, reportPartialRead } from '../../../advice/restricted-reads.ts';
import { type ConfirmOptions, confirm } from '../../../framework/arguments/confirm.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import {
  describeSelection,
  type Selection,
  watchedRange,
} from '../../../framework/arguments/key-selection.ts';
import type { Run } from '../../../framework/command-context.ts';
import { createProgress } from '../../../framework/output/progress.ts';

interface Change {
  readonly selection: Selection;
  /** Builds the confirmation prompt from a description such as `2 keys under "a/" ("a/1", "a/2")`. */
  readonly buildPrompt: (keys: string) => string;
  readonly buildOperation: (key: string) => Operation;
  /** Past participle for messages, e.g. "deleted". */
  readonly done: string;
}

/**
 * Lists the selected keys, asks for confirmation, then changes exactly those keys in transaction-sized batches. Keys
 * deleted in the meantime aren't counted.
 */
export async function changeSelected(
  run: Run<ConfirmOptions & PartialOptions>,
  { selection, buildPrompt, buildOperation, done }: Change,
): Promise<{ readonly changed: number; readonly revision: number }> {
  const onRestricted = () =>
    reportPartialRead(run, watchedRange(selection), `others would not be ${done}`);
  const { keys, ...listed } = await withClient(run, (client, call) =>
    selectedKeys(client, selection, { ...call, onRestricted }),
  );
  const total = keys.length;
  const result = { changed: 0, revision: listed.revision };
  if (total === 0) return result;
  const which = `${count(total, 'key')} ${describeSelection(selection)} (${formatKeySamples(keys, total)})`;
  await confirm(run, buildPrompt(which));
  const progress = createProgress(run, { label: done, unit: 'keys', total });
  try {
    await withClient(run, async (client, call) => {
      const write = total > limits.shortTxnListMax ? await inChangeset(client, call) : call;
      for (let start = 0; start < total; start += limits.shortTxnListMax) {
        const success = keys.slice(start, start + limits.shortTxnListMax).map(buildOperation);
        const { revision, results } = await client.txn({ success }, write);
        result.changed += results.filter(isChange).length;
        result.revision = revision;
        progress.add(success.length);
      }
    });
  } catch (error) {
    throw withDoneCount(error, result.changed, `${total} keys were ${done}`);
  } finally {
    progress.end();
  }
  return result;
}

async function selectedKeys(client: KvClient, { range, matching }: Selection, call: MatchOptions) {
  const { entries, revision } = await client.range(range, { ...call, ...matching, keysOnly: true });
  const items = entries.filter((entry) => entry.type === 'item');
  const raw = items.find(({ rawKey }) => rawKey);
  if (raw === undefined) return { keys: items.map(({ key }) => key), revision };
  throw new MokvError('INVALID_ARGUMENT', `the key ${quoted(raw.key)} is not UTF-8`, {
    hint: 'nothing was changed; exclude this key from the selection, or use an etcd client',
  });
}

function isChange(result: OperationResult): boolean {
  return result.type === 'delete' ? result.deleted : result.type !== 'failure';
}

/** Appends partial progress to an error, e.g. "(2 of 4 keys were deleted before the error)". */
export function withDoneCount(error: unknown, done: number, totalText: string): unknown {
  if (done === 0 || !(error instanceof MokvError)) return error;
  return wrapError(error, {
    message: `${error.message} (${done} of ${totalText} before the error)`,
  });
}
