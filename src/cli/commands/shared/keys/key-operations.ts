import { singleKeyRange } from '../../../../client/keys/key-range.ts';
import type {
  AnyOperation,
  CallOptions,
  DeleteResult,
  OperationResult,
  ReadOptions,
} from '../../../../client/kv-api.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import { ignoreUnlessOutage } from '../../../../client/routing/call-errors.ts';
import type { Risk } from '../../../../shared/safety-checks.ts';
import { advice, sh } from '../../../../shared/text/hint.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { asFolder } from '../../../../terminal/key-path.ts';
import { folderRisk, isFolder } from '../../../advice/folder-hint.ts';
import { flag } from '../../../framework/arguments/flags.ts';
import { patternHint } from '../../../framework/arguments/key-selection.ts';
import type { LocalRun } from '../../../framework/command-context.ts';
import { setUnlessErasing } from '../../../framework/empty-values.ts';
import { relativeKeyPath } from '../../../framework/output/key-to-paste.ts';
import { warnOrRefuse } from '../../../framework/safety.ts';
import type { KeyOperation } from '../../../framework/traits.ts';

const limits = {
  /** Deletes that are checked concurrently. */
  checksMax: 64,
} as const;

export const ifExistsFlag = flag(
  '--if-exists',
  'ignore a missing key, even if it is a folder or contains *',
);

type CheckedRun = LocalRun<Partial<{ readonly ifExists: boolean | undefined }>>;

/** `batch` and `txn` check only these names. A lookup for every missing key would make a cleanup four times as slow. */
export function looksLikeMany(name: string): boolean {
  return name.endsWith('/') || name.includes('*');
}

/** Runs one operation of a batch, with the safety checks of its command. */
export async function runOperation(
  run: CheckedRun,
  client: KvClient,
  operation: KeyOperation,
  call: CallOptions,
): Promise<OperationResult> {
  switch (operation.type) {
    case 'get':
      return { type: 'get', ...(await client.get(operation.key, call)) };
    case 'set':
      return { type: 'set', ...(await setUnlessErasing(client, operation, call)) };
    case 'delete': {
      const { type, key, ...options } = operation;
      const deletion = looksLikeMany(key)
        ? runDelete(run, client, operation, call)
        : client.delete(key, { ...options, ...call });
      return { type, ...(await deletion) };
    }
    case 'increment': {
      const { key, by, requestId } = operation;
      return { type: 'set', ...(await client.increment(key, by, { ...call, requestId })) };
    }
    case 'touch': {
      const { type, key, ttlMs } = operation;
      return { type, ...(await client.touch(key, ttlMs, call)) };
    }
  }
}

/** Checks only after a delete that found nothing, and so changed nothing. Other deletes pay nothing for the check. */
export async function runDelete(
  run: CheckedRun,
  client: KvClient,
  operation: Extract<KeyOperation, { readonly type: 'delete' }>,
  call: CallOptions,
): Promise<DeleteResult> {
  const { type, key, ...options } = operation;
  const result = await client.delete(key, { ...options, ...call });
  const { deleted, revision } = result;
  if (!deleted && revision > 0) await checkDeletes(run, client, [operation], { ...call, revision });
  return result;
}

/**
 * Refuses a delete that finds nothing because it names a folder or a pattern. Pass `revision` for deletes that have
 * found nothing at that revision.
 */
export async function checkDeletes(
  run: CheckedRun,
  client: KvClient,
  operations: readonly AnyOperation[],
  read: ReadOptions,
): Promise<void> {
  if (run.options.ifExists) return;
  const { revision, ...call } = read;
  for (let start = 0; start < operations.length; start += limits.checksMax) {
    const checks = operations.slice(start, start + limits.checksMax).map(async (operation) => {
      const risk = await riskIfMissing(run, client, operation, read);
      return risk && (revision || (await findsNothing(client, operation, call))) ? risk : undefined;
    });
    warnOrRefuse(run, ...(await Promise.all(checks)));
  }
}

async function riskIfMissing(
  run: CheckedRun,
  client: KvClient,
  operation: AnyOperation,
  read: ReadOptions,
): Promise<Risk | undefined> {
  if (operation.type !== 'delete' && operation.type !== 'deleteRange') return undefined;
  const [name = '', missing] =
    operation.type === 'delete'
      ? [operation.key, 'no key is named']
      : [operation.range.prefix, 'no key starts with'];
  const intent = `to ignore a missing key, run ${run.parsed?.entry?.name} with --if-exists`;
  if (name.includes('*')) {
    const message = `${missing} ${quoted(name)}, and * is not a wildcard here`;
    const hint = advice`${patternHint(run, 'delete', name) ?? 'use --match'}; ${intent}`;
    return { check: 'literal-wildcard', message, hint };
  }
  if (operation.type !== 'delete' || !(await isFolder(client, name, read))) return undefined;
  const command = sh`mokv delete -r ${relativeKeyPath(run, asFolder(name))}`;
  return folderRisk(name, advice`to delete its keys: ${command}; ${intent}`);
}

/** Uses a dry run, which needs no permission to read. */
async function findsNothing(
  client: KvClient,
  operation: AnyOperation,
  call: CallOptions,
): Promise<boolean> {
  const range = 'range' in operation ? operation.range : singleKeyRange(operation.key);
  const dryRun = { ...call, dryRun: true };
  return (await client.deleteRange(range, dryRun).catch(ignoreUnlessOutage))?.deleted === 0;
}
