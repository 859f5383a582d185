import type { CallLimits } from '../../client/connection/call-limits.ts';
import type { HeldLock } from '../../client/keys/lock.ts';
import type { Item } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag, parseDurationOrZero } from '../framework/arguments/flags.ts';
import {
  keepChildrenFlag,
  warnAboutConsumedFlags,
} from '../framework/arguments/program-arguments.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { ReportedExit } from '../framework/exit-codes.ts';
import { type FolderContext, keyToPaste } from '../framework/output/key-to-paste.ts';
import { printNote } from '../framework/output/output.ts';
import { connectionListeners } from './shared/keys/connection-listeners.ts';
import { firstInQueue, graceFlag, queueTtlFlag, runWhileHeld } from './shared/locks.ts';

const flags = [
  queueTtlFlag,
  flag(
    '--wait <duration>',
    'maximum time to wait; use 0 to fail immediately if the lock is held',
    parseDurationOrZero,
  ),
  graceFlag,
  keepChildrenFlag(),
];

export const command = defineCommand({
  sentence: 'Run a program while holding a lock, and exit with its exit code.',
  examples: [
    'mokv lock jobs/report -- ./report.sh',
    'mokv lock jobs/cron --wait 0 -- ./nightly.sh',
    "mokv lock db/migrate --wait 1m -- sh -c 'echo token $MOKV_FENCING_TOKEN'",
  ],
  exitCodes: [0, 1, 2, 4, 5, 6, 7],
  notes: `The program receives MOKV_LOCK (the name), MOKV_LOCK_KEY and MOKV_FENCING_TOKEN. The token
increases with each holder; protected resources should reject tokens lower than the highest seen.
If the lock is lost, the program gets SIGTERM, then SIGKILL after --grace, and mokv exits with 1.
When the program is stopped, the lock is held until all of its child processes have exited.
If a signal kills the program, the exit code is 128 + the signal number.`,
  arguments: [
    argument('<lock>', 'lock name; waiters are queued under LOCK/'),
    argument('[words...]', 'the program to run, after --'),
  ],
  flags,
  formats: [],
  action: runUnderLock,
});

const limits = {
  /** Timeout for acquiring the lock with --wait 0, after a read has shown that the lock is free. */
  freeWaitMs: 1000,
} as const;

/** Runs the program while holding the lock, and exits with its exit code. */
async function runUnderLock(run: Run<typeof flags>, name: string, words: string[]): Promise<void> {
  checkKey(name);
  if (words.length === 0) {
    throw new MokvError('USAGE', 'no program specified', {
      hint: 'specify the program after --, for example: mokv lock NAME -- ./program',
    });
  }
  warnAboutConsumedFlags(run, words);
  const exit = await withClient(run, async (client, call) => {
    await using held = await acquire(run, client, call, name);
    const variables = {
      MOKV_LOCK: name,
      MOKV_LOCK_KEY: held.key,
      MOKV_FENCING_TOKEN: `${held.fencingToken}`,
    };
    const code = await runWhileHeld(run, { words, variables, lost: held.lost });
    if (held.lost.aborted) throw lockLostError(name, held.lost.reason);
    return code;
  });
  if (exit !== 0) throw new ReportedExit(exit);
}

async function acquire(
  run: Run<typeof flags>,
  client: KvClient,
  call: CallLimits,
  name: string,
): Promise<HeldLock> {
  const { lock } = await import('../../client/keys/lock.ts');
  const { options } = run;
  const first = await firstInQueue(client, name, call);
  if (options.wait === 0 && first !== undefined) throw alreadyHeldError(run, name, first);
  if (first?.leaseId === 0) await printNote(run, 'waiting for the lock', strayKeyHint(first));
  const waitMs = options.wait === 0 ? limits.freeWaitMs : options.wait;
  using timer = new LinkedAbortController(run.signal);
  const timeout = waitMs === undefined ? undefined : setTimeout(() => timer.abort(), waitMs);
  try {
    const { signal } = timer;
    return await lock(client, name, { ttlMs: options.ttl, signal, ...connectionListeners(run) });
  } catch (error) {
    if (!timer.signal.aborted || run.signal.aborted) throw error;
    // --wait has expired, either because the lock is held or because the cluster is unreachable. Read the current
    // holder to distinguish the two: the read throws if the cluster is unreachable.
    const again = { deadline: Date.now() + options.timeout, signal: run.signal };
    throw alreadyHeldError(run, name, (await firstInQueue(client, name, again)) ?? first);
  } finally {
    clearTimeout(timeout);
  }
}

function alreadyHeldError(place: FolderContext, name: string, holder: Item | undefined): MokvError {
  const since =
    holder &&
    `to see when it was acquired: mokv get ${keyToPaste(place, holder.key, 'KEY')} --meta`;
  return new MokvError('CONDITION_FAILED', `lock ${quoted(name)} is already held`, {
    hint: holder?.leaseId === 0 ? strayKeyHint(holder) : since,
  });
}

/**
 * Returns the hint for an unleased key under the lock's prefix. Every key under that prefix counts as a waiter, so an
 * unleased key can block the lock indefinitely.
 */
function strayKeyHint({ key }: Item): string {
  return `${quoted(key)} is blocking the lock and has no lease; delete the key or use a different lock name`;
}

function lockLostError(name: string, reason: unknown): MokvError {
  return new MokvError('CANCELLED', `the lock ${quoted(name)} was lost: ${messageOf(reason)}`, {
    hint: 'the program was stopped; another process may hold the lock now',
  });
}
