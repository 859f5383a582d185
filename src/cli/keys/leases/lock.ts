import type { Command } from 'commander';
import type { HeldLock } from '../../../client/keys/lock.ts';
import type { Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import type { CallLimits } from '../../../client/routing/call-limits.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { wordToPaste } from '../../../shared/shell-word.ts';
import {
  addConnectionOptions,
  type ConnectionOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { durationOption, parseDuration } from '../../arguments/flags.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import type { CommandContext } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { addHelp } from '../../help/command-help.ts';
import { printNote } from '../../output/output.ts';
import { runChild } from '../../run-child.ts';
import { contactNotes } from '../contact-notes.ts';

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('lock')
    .argument('<lock>', 'name of the lock: the keys under LOCK/ are its queue')
    .argument('[words...]', 'the program to run, behind --')
    .optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Run a program while holding a lock, and end with its exit code.',
    examples: [
      'mokv lock jobs/report -- ./report.sh',
      'mokv lock jobs/cron --wait 0 -- ./nightly.sh',
      "mokv lock db/migrate --wait 1m -- sh -c 'echo token $MOKV_FENCING_TOKEN'",
    ],
    exitCodes: [0, 1, 2, 4, 5, 6, 7],
  });
  const ttl = 'how long others wait when this machine dies (1s or more)';
  command.addOption(durationOption('--ttl', ttl, '10s'));
  command.option('--wait <duration>', 'give up after this time; 0: unless it is free', parseWait);
  command.addHelpText('after', `\n${programHelp}`);
  addConnectionOptions(command);
  command.action((name: string, words: string[], options: LockOptions) =>
    lock(context, { name, words }, options),
  );
}

const programHelp = `The program gets MOKV_LOCK (the name), MOKV_LOCK_KEY and MOKV_FENCING_TOKEN, a number that grows
from one holder to the next: what it writes to should refuse a smaller one than it has seen.
When the lock is lost the program gets SIGTERM, 5 seconds later SIGKILL, and the exit code is 1.
A program that a signal ended counts as 128 + the number of the signal.`;

function parseWait(text: string): number {
  return text === '0' ? 0 : parseDuration(text);
}

async function lock(
  context: CommandContext,
  { name, words }: { readonly name: string; readonly words: readonly string[] },
  options: LockOptions,
): Promise<void> {
  checkKey(name);
  if (words.length === 0) {
    throw new MokvError('USAGE', 'there is no program to run', {
      hint: 'give it behind --, as in: mokv lock NAME -- ./program',
    });
  }
  await runUnderLock(context, { name, words }, options);
}

interface LockOptions extends ConnectionOptions {
  /** Milliseconds. */
  readonly ttl: number;
  /** Milliseconds. 0: do not wait. Undefined: wait forever. */
  readonly wait?: number;
}

const limits = {
  /** With --wait 0: time to take a lock that was free a moment ago. */
  freeWaitMs: 1000,
} as const;

interface LockedProgram {
  readonly name: string;
  readonly words: readonly string[];
}

/** Runs the program while holding the lock, and ends with its exit code. */
async function runUnderLock(
  context: CommandContext,
  program: LockedProgram,
  options: LockOptions,
): Promise<void> {
  const code = await withClient(context, options, async (client, call) => {
    await using held = await acquire(context, client, call, { name: program.name, options });
    return await runHolding(context, held, program);
  });
  if (code !== 0) throw new ReportedExit(code);
}

async function runHolding(
  context: CommandContext,
  held: HeldLock,
  { name, words }: LockedProgram,
): Promise<number> {
  const code = await runChild({
    words,
    variables: {
      MOKV_LOCK: name,
      MOKV_LOCK_KEY: held.key,
      MOKV_FENCING_TOKEN: `${held.fencingToken}`,
    },
    interruption: context.signal,
    end: held.lost,
  });
  if (held.lost.aborted) throw lost(name, held.lost.reason);
  return code;
}

interface LockRequest {
  readonly name: string;
  readonly options: LockOptions;
}

async function acquire(
  context: CommandContext,
  client: KvClient,
  call: CallLimits,
  { name, options }: LockRequest,
): Promise<HeldLock> {
  const { lock } = await import('../../../client/keys/lock.ts');
  // This read also fails within --timeout if the cluster cannot give out a lock.
  const first = await holderOf(client, name, call);
  if (options.wait === 0 && first !== undefined) throw alreadyHeld(name, first);
  if (first?.leaseId === 0) await printNote(context, {}, 'waiting for the lock', strayHint(first));
  const waitMs = options.wait === 0 ? limits.freeWaitMs : options.wait;
  const timer = new AbortController();
  const timeout = waitMs === undefined ? undefined : setTimeout(() => timer.abort(), waitMs);
  try {
    const signal = AbortSignal.any([context.signal, timer.signal]);
    return await lock(client, name, { ttlMs: options.ttl, signal, ...contactNotes(context) });
  } catch (error) {
    if (!timer.signal.aborted || context.signal.aborted) throw error;
    // The time is also over when the cluster has not answered. Then this read says so.
    const again = { deadline: Date.now() + options.timeout, signal: context.signal };
    throw alreadyHeld(name, (await holderOf(client, name, again)) ?? first);
  } finally {
    clearTimeout(timeout);
  }
}

/** Returns the first key in the queue. */
async function holderOf(
  client: KvClient,
  name: string,
  call: CallLimits,
): Promise<Item | undefined> {
  const { entries } = await client.range(
    { prefix: `${name}/` },
    { ...call, limit: 1, keysOnly: true },
  );
  const [first] = entries;
  return first?.type === 'item' ? first : undefined;
}

function alreadyHeld(name: string, holder: Item | undefined): MokvError {
  const since = holder && `mokv get ${wordToPaste(holder.key, 'KEY')} --meta tells since when`;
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
    hint: 'the program was told to end, and what it started may still run; somebody else may hold the lock now',
  });
}
