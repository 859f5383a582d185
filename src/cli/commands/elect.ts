import { hostname } from 'node:os';
import type { ElectedLeader } from '../../client/locks/election.ts';
import { race } from '../../shared/async/abort.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { checkKey, checkText } from '../../shared/keys/check-key.ts';
import { valueFields } from '../../shared/keys/key-json.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag, parseWholeNumber } from '../framework/arguments/flags.ts';
import { keepChildrenFlag, rejectProgramAsName } from '../framework/arguments/program-arguments.ts';
import { revealFlag } from '../framework/arguments/reveal-flag.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { exitCodeOfSignal, ReportedExit } from '../framework/exit-codes.ts';
import { maskerOf } from '../framework/output/masking.ts';
import { isJson, printJson, printNote, write } from '../framework/output/output.ts';
import { renderValue, valueLine } from '../framework/output/value-output.ts';
import { warnOrRefuse } from '../framework/safety.ts';
import { connectionListeners } from './shared/keys/connection-listeners.ts';
import { firstInQueue, graceFlag, queueTtlFlag, runWhileHeld } from './shared/locks.ts';

const flags = [
  flag('--observe', 'print the current leader and every leader change'),
  flag('--count <n>', 'exit after n lines (with --observe)', parseWholeNumber),
  queueTtlFlag,
  graceFlag,
  keepChildrenFlag(),
  revealFlag,
];

export const command = defineCommand({
  sentence: 'Join or observe a leader election, optionally running a program as the leader.',
  examples: [
    'mokv elect jobs/leader web-1',
    'mokv elect jobs/leader web-1 -- ./scheduler',
    'mokv elect jobs/leader --observe',
    'mokv elect jobs/leader --observe --count 1 -j',
  ],
  exitCodes: [0, 1, 2, 3, 5, 6, 7],
  notes: `The program starts once this candidate is elected, and is supervised as in 'mokv lock'.
It receives MOKV_ELECTION (the name) and MOKV_FENCING_TOKEN. mokv exits with its exit code.`,
  arguments: [
    argument('<election>', 'election name; candidates are stored under ELECTION/'),
    argument('[value]', 'value shown to observers (defaults to the hostname)'),
    argument('[words...]', 'program to run once elected; must follow VALUE and --'),
  ],
  flags,
  // One JSON document per line: this candidate once elected, or each leader with --observe.
  schema: ({ z, valueShape }) =>
    z.object({
      leader: z
        .object({
          token: z.number().describe('fencing token; increases with each new leader'),
          ...valueShape,
        })
        .nullable()
        .describe('null if there is no leader'),
    }),
  traits: ({ observe }) => ({ isFollowing: observe === true, shows: observe && 'listing' }),
  action: elect,
});

interface Candidate {
  readonly value: string | undefined;
  /** The program and its arguments; empty if there is none. */
  readonly words: readonly string[];
}

async function elect(
  run: Run<typeof flags>,
  name: string,
  value: string | undefined,
  words: readonly string[],
): Promise<void> {
  const { options } = run;
  checkKey(name);
  if (!options.observe) rejectProgramAsName(run, name);
  const candidate = parseCandidate(run, { value, words });
  if (options.observe ? value !== undefined : options.count !== undefined) {
    const note = options.observe ? 'the value has no effect with' : '--count has no effect without';
    warnOrRefuse(run, { check: 'unused-flag', message: `${note} --observe`, hint: 'omit it' });
  }
  return options.observe ? observeLeaders(run, name) : lead(run, name, candidate);
}

/** Separates the value from the program after `--`. A single word there is the value, which may start with a dash. */
function parseCandidate(run: Run<typeof flags>, given: Candidate): Candidate {
  const { value = '', words } = given;
  const afterDashes = run.parsed?.literals?.length ?? 0;
  const hint = 'to run a program: mokv elect NAME VALUE -- PROGRAM';
  if (words.length === 0) {
    const isAmbiguous = afterDashes === 1 && given.value !== undefined && !value.startsWith('-');
    const message = `${quoted(value)} could be the candidate's value or a program`;
    const fix = `for a value, omit --; ${hint}`;
    if (isAmbiguous) warnOrRefuse(run, { check: 'program-argument', message, hint: fix });
    return given;
  }
  if (run.options.observe) throw new MokvError('USAGE', '--observe cannot run a program');
  if (run.host.name !== 'shell')
    throw new MokvError('USAGE', 'elect cannot run a program inside the REPL');
  if (afterDashes === words.length) return given;
  if (afterDashes === words.length + 1) return { value: undefined, words: [value, ...words] };
  throw new MokvError('USAGE', 'too many arguments', { hint });
}

/** Waits to be elected, then holds leadership until a signal arrives or the program exits. */
async function lead(run: Run<typeof flags>, name: string, candidate: Candidate): Promise<void> {
  const { campaign } = await import('../../client/locks/election.ts');
  const { words } = candidate;
  const value = Buffer.from(checkText('the value', candidate.value ?? hostname()));
  const exit = await withClient(run, async (client, call) => {
    await firstInQueue(client, name, call);
    const { signal } = run;
    await using leadership = await campaign(
      client,
      { name, value },
      { ttlMs: run.options.ttl, signal, ...connectionListeners(run) },
    );
    const { fencingToken } = leadership;
    // When running a program, report the election on stderr and leave stdout to the program.
    if (words.length > 0) await printNote(run, `elected leader with token ${fencingToken}`);
    else await printLeader(run, name, { value, fencingToken });
    const variables = { MOKV_ELECTION: name, MOKV_FENCING_TOKEN: `${fencingToken}` };
    const code =
      words.length > 0
        ? await runWhileHeld(run, { words, variables, lost: leadership.lost })
        : await untilInterrupted(run, leadership.lost);
    if (leadership.lost.aborted && !signal.aborted)
      throw leadershipLostError(name, leadership.lost.reason);
    return code;
  });
  if (exit !== 0) throw new ReportedExit(exit);
}

async function untilInterrupted({ signal }: Run, lost: AbortSignal): Promise<number> {
  await race(lost, signal);
  return exitCodeOfSignal(signal.reason);
}

/** Prints the current leader and every leader change. */
async function observeLeaders(run: Run<typeof flags>, name: string): Promise<void> {
  const { observe } = await import('../../client/locks/election.ts');
  let remaining = run.options.count ?? Number.POSITIVE_INFINITY;
  await withClient(run, async (client, call) => {
    await firstInQueue(client, name, call);
    const leaders = observe(client, name, { signal: run.signal, ...connectionListeners(run) });
    for await (const leader of leaders) {
      await printLeader(run, name, leader);
      remaining -= 1;
      if (remaining === 0) return;
    }
  });
}

/** Prints the leader's fencing token and value, or "-" if there is no leader. */
async function printLeader(
  run: Run,
  name: string,
  leader: ElectedLeader | undefined,
): Promise<void> {
  const { stdout, options } = run;
  if (isJson(options.output)) {
    const shown = leader && { token: leader.fencingToken, ...valueFields(leader.value) };
    return printJson(run, [{ leader: shown ?? null }]);
  }
  if (leader === undefined) return write(stdout, '-\n');
  const masked = await maskerOf(run, 'listing')?.value(`${name}/`, leader.value);
  const value = renderValue(masked ?? leader.value, {}, stdout);
  return write(stdout, valueLine(`${leader.fencingToken}\t`, value));
}

function leadershipLostError(name: string, reason: unknown): MokvError {
  return new MokvError('CANCELLED', `lost leadership of ${quoted(name)}: ${messageOf(reason)}`, {
    hint: 'another candidate may be the leader now; rerun the command to campaign again',
  });
}
