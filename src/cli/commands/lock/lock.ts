import { InvalidArgumentError } from 'commander';
import type { CallOptions, Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import type { LockKey } from '../../../client/locks/lock.ts';
import { isLockHeld, rejectStrayKey, strayKeyHint } from '../../../client/locks/lock-errors.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument, flag, parseDurationOrZero } from '../../framework/arguments/flags.ts';
import {
  keepChildrenFlag,
  rejectConsumedFlags,
  rejectProgramAsName,
} from '../../framework/arguments/program-arguments.ts';
import { hasFlag } from '../../framework/arguments/split-words.ts';
import { defineCommand, type Run, withOptions } from '../../framework/command-context.ts';
import { exitCodeOf, ReportedExit } from '../../framework/exit-codes.ts';
import { relativeKeyPath } from '../../framework/output/key-to-paste.ts';
import { noteWriter, printNote } from '../../framework/output/output.ts';
import { connectionListeners } from '../shared/keys/connection-listeners.ts';
import { firstInQueue, graceFlag, queueTtlFlag, runWhileHeld } from '../shared/locks.ts';
import { listLocks, locksSchema } from './list-locks.ts';

const flags = [
  flag('--list', 'show the holders and waiters of locks and elections instead'),
  queueTtlFlag,
  flag(
    '--wait <duration>',
    'maximum time to wait for the lock; unlimited by default',
    parseDurationOrZero,
  ),
  flag('--no-wait', 'fail immediately if the lock is held; same as --wait 0'),
  flag(
    '-E, --conflict-exit-code <n>',
    'exit with n instead of 4 if another process holds the lock',
    parseExitCode,
  ),
  graceFlag,
  keepChildrenFlag(),
];

export const command = defineCommand({
  sentence: 'Run a program while holding a lock, and exit with its exit code.',
  examples: [
    'mokv lock jobs/report -- ./report.sh',
    'mokv lock jobs/cron --no-wait -q -E 0 -- ./nightly.sh',
    "mokv lock db/migrate --wait 1m -- sh -c 'echo token $MOKV_FENCING_TOKEN'",
    'mokv lock --list jobs/',
  ],
  exitCodes: [0, 1, 2, 3, 4, 5, 6, 7],
  notes: `The program receives MOKV_LOCK (the name), MOKV_LOCK_KEY and MOKV_FENCING_TOKEN. The token
increases with each holder; protected resources should reject tokens lower than the highest seen.
If the lock is lost, the program gets SIGTERM, then SIGKILL after --grace, and mokv exits with 1.
When the program is stopped, the lock is held until all of its child processes have exited.
If a signal kills the program, the exit code is 128 + the signal number.
--timeout limits connecting to the cluster, not the wait for the lock or the program.
With -q, nothing is printed if another process holds the lock. -o and -j need --list.`,
  arguments: [
    argument('[lock]', 'lock name (waiters are queued under LOCK/), or a prefix with --list'),
    argument('[words...]', 'the program to run, after --'),
  ],
  flags,
  formats: ['plain', 'table', 'json', 'ndjson'],
  schema: locksSchema,
  traits: ({ list }) => (list ? { changesData: false, isPaged: true } : {}),
  action: lock,
});

async function lock(
  run: Run<typeof flags>,
  name: string | undefined,
  words: string[],
): Promise<void> {
  const hint = 'to see the holders: mokv lock --list; to run a program: mokv lock NAME -- PROGRAM';
  const reject = (message: string) => new MokvError('USAGE', message, { hint });
  if (run.options.list) {
    if (words.length > 0) throw reject('--list accepts one prefix and no program');
    return listLocks(run, name ?? '');
  }
  if (name === undefined) throw reject('no lock specified');
  checkKey(name);
  if (words.length === 0) throw reject('no program specified');
  if (run.host.name !== 'shell')
    throw reject('running a program under a lock is not available in the REPL');
  rejectProgramAsName(run, name);
  rejectConsumedFlags(run, words);
  if (run.parsed && hasFlag(run.parsed, '--output', '--write-out', '--json', '--color'))
    throw reject('-o, -j and --color require --list');
  // MOKV_OUTPUT must not silence the notes.
  return runUnderLock(withOptions(run, { ...run.options, output: 'plain' as const }), name, words);
}

/** Runs the program while holding the lock, and exits with its exit code. */
async function runUnderLock(run: Run<typeof flags>, name: string, words: string[]): Promise<void> {
  const exit = await withClient(run, async (client, call) => {
    await using held = await acquire(run, client, call, name);
    const variables = {
      MOKV_LOCK: name,
      MOKV_LOCK_KEY: held.key,
      MOKV_FENCING_TOKEN: `${held.revision}`,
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
  call: CallOptions,
  name: string,
): Promise<LockKey> {
  const { LockKey } = await import('../../../client/locks/lock.ts');
  const { options, signal } = run;
  const isTry = options.wait === false || options.wait === 0;
  const blocker = isTry ? undefined : await firstInQueue(client, name, call);
  if (blocker !== undefined) await explainWait(run, blocker);
  const waitMs = isTry ? options.timeout : options.wait;
  const timeoutMs = waitMs === undefined ? undefined : Number(waitMs);
  const settings = { ttlMs: options.ttl, timeoutMs, signal, ...connectionListeners(run) };
  try {
    return await LockKey.acquire(client, { name, value: '', isTry, blocker }, settings);
  } catch (error) {
    if (!isLockHeld(error)) throw error;
    const again = { timeoutMs: options.timeout, signal };
    if (!isTry) rejectStrayKey(name, await firstInQueue(client, name, again));
    return failAsHeld(run, name);
  }
}

/** Waiting is silent, unless it may never end or the user probably meant to limit it. */
async function explainWait(run: Run<typeof flags>, holder: Item): Promise<void> {
  const { wait, timeoutSource } = run.options;
  if (holder.leaseId === 0) noteWriter(run)('waiting for the lock', strayKeyHint(holder));
  else if (wait === undefined && timeoutSource === 'cli')
    await printNote(run, 'waiting for the lock', '--timeout does not limit this wait; use --wait');
}

async function failAsHeld(run: Run<typeof flags>, name: string): Promise<never> {
  const { quiet, conflictExitCode } = run.options;
  const message = `lock ${quoted(name)} is already held`;
  const hint = advice`to see who holds it: ${sh`mokv lock --list ${relativeKeyPath(run, `${name}/`)}`}`;
  if (!quiet && conflictExitCode === undefined)
    throw new MokvError('CONDITION_FAILED', message, { hint });
  await printNote(run, message, hint);
  throw new ReportedExit(conflictExitCode ?? exitCodeOf('CONDITION_FAILED', 'client'));
}

function parseExitCode(text: string): number {
  if (/^\d{1,3}$/.test(text) && Number(text) <= 255) return Number(text);
  throw new InvalidArgumentError('Expected an integer from 0 to 255.');
}

function lockLostError(name: string, reason: unknown): MokvError {
  return new MokvError('CANCELLED', `the lock ${quoted(name)} was lost: ${messageOf(reason)}`, {
    hint: 'the program was stopped; another process may hold the lock now',
  });
}
