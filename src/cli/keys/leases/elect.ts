import { hostname } from 'node:os';
import { type Command, Option } from 'commander';
import type { ElectedLeader, Leadership } from '../../../client/keys/election.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { jsonText, quoted } from '../../../shared/quoted.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { durationOption, parseWholeNumber } from '../../arguments/flags.ts';
import { checkKey, checkText } from '../../arguments/key-argument.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { isJson, printNote, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { renderValue, valueFields } from '../../output/value-output.ts';
import { contactNotes } from '../contact-notes.ts';

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('elect')
    .argument('<election>', 'name of the election: the keys under ELECTION/ are its candidates')
    .argument('[value]', 'what observers see of this candidate (by default the name of this host)')
    .optionsGroup('Command:');
  addHelp(command, {
    sentence:
      'Stand for an election, say so when it is won, and lead until Ctrl-C; or observe one.',
    examples: [
      'mokv elect jobs/leader web-1',
      'mokv elect jobs/leader --observe',
      'mokv elect jobs/leader --observe --count 1 -j',
    ],
    exitCodes: [0, 1, 2, 5, 6, 7],
  });
  command.option('--observe', 'print who leads, now and at each change');
  const count = new Option('--count <n>', 'with --observe: end after so many lines');
  command.addOption(count.argParser(parseWholeNumber));
  const ttl = 'how long others wait when this machine dies (1s or more)';
  command.addOption(durationOption('--ttl', ttl, '10s'));
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action(async (name: string, value: string | undefined, options: ElectOptions) => {
    checkKey(name);
    if (options.observe ? value !== undefined : options.count !== undefined) {
      const note = options.observe
        ? 'the value has no effect with'
        : '--count has no effect without';
      await printNote(context, options, `${note} --observe`);
    }
    if (options.observe) return observeLeaders(context, name, options);
    const shown = Buffer.from(checkText('the value', value ?? hostname()));
    return lead(context, { name, value: shown }, options);
  });
}

/** One document for each line: this candidate once it leads, or each leader under --observe. */
export const schemas: SchemasOf = ({ z, valueShape }) => ({
  elect: {
    json: z.object({
      leader: z
        .object({
          token: z.number().describe('grows from one leader to the next'),
          ...valueShape,
        })
        .nullable()
        .describe('null: nobody leads'),
    }),
  },
});

interface ElectOptions extends ClientCommandOptions {
  readonly observe?: boolean;
  /** Milliseconds. */
  readonly ttl: number;
  readonly count?: number;
}

/** Waits until this candidate is elected, and leads until a signal. */
async function lead(
  context: CommandContext,
  { name, value }: { readonly name: string; readonly value: Uint8Array },
  options: ElectOptions,
): Promise<void> {
  const { campaign } = await import('../../../client/keys/election.ts');
  await withClient(context, options, async (client, call) => {
    // This read fails within --timeout if the cluster cannot hold an election.
    await client.range({ prefix: `${name}/` }, { ...call, limit: 1, keysOnly: true });
    const { signal } = context;
    await using leadership = await campaign(
      client,
      { name, value },
      { ttlMs: options.ttl, signal, ...contactNotes(context) },
    );
    await printLeader(context, options, { value, fencingToken: leadership.fencingToken });
    await untilOver(leadership, signal);
    if (!signal.aborted) throw lost(name, leadership.lost.reason);
  });
  throw new MokvError('CANCELLED', 'interrupted');
}

/** Prints who leads, now and at each change. */
async function observeLeaders(
  context: CommandContext,
  name: string,
  options: ElectOptions,
): Promise<void> {
  const { observe } = await import('../../../client/keys/election.ts');
  let remaining = options.count ?? Number.POSITIVE_INFINITY;
  await withClient(context, options, async (client, call) => {
    await client.range({ prefix: `${name}/` }, { ...call, limit: 1, keysOnly: true });
    const leaders = observe(client, name, { signal: context.signal, ...contactNotes(context) });
    for await (const leader of leaders) {
      await printLeader(context, options, leader);
      remaining -= 1;
      if (remaining === 0) return;
    }
  });
}

/** Prints the fencing token and the value of the leader, or "-" if there is none. */
async function printLeader(
  { stdout }: CommandContext,
  { output }: ElectOptions,
  leader: ElectedLeader | undefined,
): Promise<void> {
  if (isJson(output)) {
    const shown = leader && { token: leader.fencingToken, ...valueFields(leader.value) };
    await write(stdout, `${jsonText({ leader: shown ?? null })}\n`);
    return;
  }
  if (leader === undefined) {
    await write(stdout, '-\n');
    return;
  }
  const value = Buffer.from(renderValue(leader.value, {}, stdout));
  await write(stdout, Buffer.concat([Buffer.from(`${leader.fencingToken}\t`), value, newline]));
}

const newline = Buffer.from('\n');

function untilOver({ lost }: Leadership, signal: AbortSignal): Promise<void> {
  const over = AbortSignal.any([lost, signal]);
  if (over.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    over.addEventListener('abort', () => resolve(), { once: true });
  });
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
