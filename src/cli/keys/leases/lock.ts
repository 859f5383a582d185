import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { HeldLock } from '../../../client/keys/lock.ts';
import type { Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument, flag, parseDurationOrZero } from '../../arguments/flags.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import { noteTakenFlags } from '../../arguments/program-words.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { printNote } from '../../output/output.ts';
import { contactNotes } from '../contact-notes.ts';
import { keyToPaste, type Place } from '../key-to-paste.ts';
import { graceFlag, runWhileHeld } from './held-program.ts';
import { firstInQueue, queueTtlFlag } from './queue.ts';

const flags = [
  queueTtlFlag,
  flag('--wait <duration>', 'give up after this time; 0: unless it is free', parseDurationOrZero),
  graceFlag,
];

export const command = defineCommand({
  sentence: 'Run a program while holding a lock, and end with its exit code.',
  examples: [
    'mokv lock jobs/report -- ./report.sh',
    'mokv lock jobs/cron --wait 0 -- ./nightly.sh',
    "mokv lock db/migrate --wait 1m -- sh -c 'echo token $MOKV_FENCING_TOKEN'",
  ],
  exitCodes: [0, 1, 2, 4, 5, 6, 7],
  notes: `The program gets MOKV_LOCK (the name), MOKV_LOCK_KEY and MOKV_FENCING_TOKEN, a number that grows
from one holder to the next: what it writes to should refuse a smaller one than it has seen.
If the lock is lost, the program gets SIGTERM, after --grace SIGKILL, and the exit code is 1.
When the program is stopped, the lock is held until everything that it started has exited.
A program that is killed by a signal counts as 128 + the number of the signal.`,
  arguments: [
    argument('<lock>', 'name of the lock: the keys under LOCK/ are its queue'),
    argument('[words...]', 'the program to run, after --'),
  ],
  flags,
  formats: [],
  action: runUnderLock,
});

const limits = {
  /** With --wait 0: time to take a lock that was free a moment ago. */
  freeWaitMs: 1000,
} as const;

/** Runs the program while holding the lock, and ends with its exit code. */
async function runUnderLock(run: Run<typeof flags>, name: string, words: string[]): Promise<void> {
  checkKey(name);
  if (words.length === 0) {
    throw new MokvError('USAGE', 'there is no program to run', {
      hint: 'give it after --, as in: mokv lock NAME -- ./program',
    });
  }
  await noteTakenFlags(run, words);
  const exit = await withClient(run, async (client, call) => {
    await using held = await acquire(run, client, call, name);
    const variables = {
      MOKV_LOCK: name,
      MOKV_LOCK_KEY: held.key,
      MOKV_FENCING_TOKEN: `${held.fencingToken}`,
    };
    const code = await runWhileHeld(run, { words, variables, lost: held.lost });
    if (held.lost.aborted) throw lost(name, held.lost.reason);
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
  const { lock } = await import('../../../client/keys/lock.ts');
  const { options } = run;
  const first = await firstInQueue(client, name, call);
  if (options.wait === 0 && first !== undefined) throw alreadyHeld(run, name, first);
  if (first?.leaseId === 0) await printNote(run, 'waiting for the lock', strayHint(first));
  const waitMs = options.wait === 0 ? limits.freeWaitMs : options.wait;
  const timer = new AbortController();
  const timeout = waitMs === undefined ? undefined : setTimeout(() => timer.abort(), waitMs);
  try {
    const signal = AbortSignal.any([run.signal, timer.signal]);
    return await lock(client, name, { ttlMs: options.ttl, signal, ...contactNotes(run) });
  } catch (error) {
    if (!timer.signal.aborted || run.signal.aborted) throw error;
    // The time is also over when the cluster has not answered. Then this read says so.
    const again = { deadline: Date.now() + options.timeout, signal: run.signal };
    throw alreadyHeld(run, name, (await firstInQueue(client, name, again)) ?? first);
  } finally {
    clearTimeout(timeout);
  }
}

function alreadyHeld(place: Place, name: string, holder: Item | undefined): MokvError {
  const since =
    holder && `mokv get ${keyToPaste(place, holder.key, 'KEY')} --meta tells since when`;
  return new MokvError('CONDITION_FAILED', `somebody else holds the lock ${quoted(name)}`, {
    hint: holder?.leaseId === 0 ? strayHint(holder) : since,
  });
}

/** Every key under the name of a lock is in its queue, also one that nobody will release. */
function strayHint({ key }: Item): string {
  return `${quoted(key)} is in its queue and has no lease: delete it, or give the lock another name`;
}

function lost(name: string, reason: unknown): MokvError {
  return new MokvError('CANCELLED', `the lock ${quoted(name)} was lost: ${messageOf(reason)}`, {
    hint: 'the program was stopped; another process may hold the lock now',
  });
}
