import { once } from 'node:events';
import { hostname } from 'node:os';
import type { ElectedLeader } from '../../../client/keys/election.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { valueFields } from '../../../shared/key-json.ts';
import { quoted } from '../../../shared/quoted.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument, flag, parseWholeNumber } from '../../arguments/flags.ts';
import { checkKey, checkText } from '../../arguments/key-argument.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { isJson, printJson, printNote, write } from '../../output/output.ts';
import { renderValue, valueLine } from '../../output/value-output.ts';
import { contactNotes } from '../contact-notes.ts';
import { firstInQueue, queueTtlFlag } from './queue.ts';

export const command: Declaration = {
  sentence: 'Stand for an election, say so when it is won, and lead until Ctrl-C; or observe one.',
  examples: [
    'mokv elect jobs/leader web-1',
    'mokv elect jobs/leader --observe',
    'mokv elect jobs/leader --observe --count 1 -j',
  ],
  exitCodes: [0, 1, 2, 5, 6, 7],
  arguments: [
    argument('<election>', 'name of the election: the keys under ELECTION/ are its candidates'),
    argument('[value]', 'what observers see of this candidate (by default the name of this host)'),
  ],
  flags: [
    flag('--observe', 'print who leads, now and at each change'),
    flag('--count <n>', 'with --observe: end after so many lines', parseWholeNumber),
    queueTtlFlag,
  ],
  // One document for each line: this candidate once it leads, or each leader under --observe.
  schema: ({ z, valueShape }) =>
    z.object({
      leader: z
        .object({
          token: z.number().describe('grows from one leader to the next'),
          ...valueShape,
        })
        .nullable()
        .describe('null: nobody leads'),
    }),
  action: elect,
};

interface ElectOptions {
  readonly observe?: boolean;
  /** Milliseconds. */
  readonly ttl: number;
  readonly count?: number;
}

async function elect(run: Run<ElectOptions>, name: string, value?: string): Promise<void> {
  const { options } = run;
  checkKey(name);
  if (options.observe ? value !== undefined : options.count !== undefined) {
    const note = options.observe ? 'the value has no effect with' : '--count has no effect without';
    await printNote(run, `${note} --observe`);
  }
  if (options.observe) return observeLeaders(run, name);
  const shown = Buffer.from(checkText('the value', value ?? hostname()));
  return lead(run, name, shown);
}

/** Waits until this candidate is elected, and leads until a signal. */
async function lead(run: Run<ElectOptions>, name: string, value: Uint8Array): Promise<void> {
  const { campaign } = await import('../../../client/keys/election.ts');
  await withClient(run, async (client, call) => {
    await firstInQueue(client, name, call);
    const { signal } = run;
    await using leadership = await campaign(
      client,
      { name, value },
      { ttlMs: run.options.ttl, signal, ...contactNotes(run) },
    );
    await printLeader(run, { value, fencingToken: leadership.fencingToken });
    const over = AbortSignal.any([leadership.lost, signal]);
    if (!over.aborted) await once(over, 'abort');
    if (!signal.aborted) throw lost(name, leadership.lost.reason);
  });
  throw new MokvError('CANCELLED', 'interrupted');
}

/** Prints who leads, now and at each change. */
async function observeLeaders(run: Run<ElectOptions>, name: string): Promise<void> {
  const { observe } = await import('../../../client/keys/election.ts');
  let remaining = run.options.count ?? Number.POSITIVE_INFINITY;
  await withClient(run, async (client, call) => {
    await firstInQueue(client, name, call);
    const leaders = observe(client, name, { signal: run.signal, ...contactNotes(run) });
    for await (const leader of leaders) {
      await printLeader(run, leader);
      remaining -= 1;
      if (remaining === 0) return;
    }
  });
}

/** Prints the fencing token and the value of the leader, or "-" if there is none. */
function printLeader(run: Run, leader: ElectedLeader | undefined): Promise<void> {
  const { stdout, options } = run;
  if (isJson(options.output)) {
    const shown = leader && { token: leader.fencingToken, ...valueFields(leader.value) };
    return printJson(run, [{ leader: shown ?? null }]);
  }
  if (leader === undefined) return write(stdout, '-\n');
  const value = renderValue(leader.value, {}, stdout);
  return write(stdout, valueLine(`${leader.fencingToken}\t`, value));
}

function lost(name: string, reason: unknown): MokvError {
  return new MokvError(
    'CANCELLED',
    `the leadership of ${quoted(name)} was lost: ${messageOf(reason)}`,
    {
      hint: 'somebody else may lead now; run it again to stand again',
    },
  );
}
