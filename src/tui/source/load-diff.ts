import { singleKeyRange } from '../../client/keys/key-range.ts';
import { hasCode } from '../../shared/failures.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueDiff } from '../../terminal/value-diff.ts';
import { type Sealed, sealLines } from '../lists/sealed.ts';
import { consistencyOf } from '../state/staleness.ts';
import type { OpenChange } from '../state/state.ts';
import { poll, type SourceContext } from './source-context.ts';

/** Returns a job that retries until it has loaded a change's diff. Lists hold only the start of each value. */
export function loadDiff(context: SourceContext, change: OpenChange) {
  let value: Sealed<readonly Line[]> | undefined;
  return (signal: AbortSignal): Promise<number> =>
    poll(context, 'diff', signal, async () => {
      if (value !== undefined) return;
      value = await readDiff(context, change, signal);
      if (!signal.aborted) context.updates.add({ type: 'diff', value }, 'now');
    });
}

async function readDiff(
  { client, getState }: SourceContext,
  change: OpenChange,
  signal: AbortSignal,
): Promise<Sealed<readonly Line[]>> {
  const read = async (revision: number) => {
    const options = { consistency: consistencyOf(getState()), kept: true, revision, signal };
    const result = await client.range(singleKeyRange(change.key), options).catch((error) => {
      if (!hasCode(error, 'COMPACTED')) throw error;
    });
    return result?.entries.find((entry) => entry.type === 'item');
  };
  const after = change.isDeletion ? undefined : await read(change.revision);
  if (!after && !change.isDeletion)
    return () => [plain('this version has been compacted', 'warning')];
  const isNew = after?.version === 1;
  const before = isNew ? undefined : await read(change.revision - 1);
  return sealLines([change.key], (secrets) => [
    ...(before || isNew ? [] : [plain('the previous value has been compacted', 'warning')]),
    ...(before || after
      ? valueDiff(...secrets.maskChange(change.key, before?.value, after?.value))
      : []),
  ]);
}
