import { type Command, Option } from 'commander';
import { gatherView } from '../../client/administration/cluster-view.ts';
import { MokvError } from '../../shared/errors.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import { parseTtl, parseWholeNumber } from '../arguments/flags.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { ReportedExit } from '../exit-codes.ts';
import { addHelp } from '../help/command-help.ts';
import { isJson, write } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import {
  type Check,
  type CheckState,
  checkStates,
  clusterChecks,
  type Thresholds,
  worstOf,
} from './cluster-checks.ts';

/** The exit codes of a Nagios plugin that could not examine anything. */
const nagiosCodes = { critical: 2, unknown: 3 } as const;

interface CheckOptions extends ClientCommandOptions, Thresholds {
  readonly format?: CheckFormat;
}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('check').optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Check the cluster for a monitor; exit code 8 when something is not as it should be.',
    examples: [
      'mokv check',
      'mokv check --voters 3 --max-lag 100 --cert-warn 30d',
      'mokv check --format nagios',
      'mokv check --format prometheus > /var/lib/node_exporter/mokv.prom',
    ],
    exitCodes: [0, 2, 5, 6, 8],
  });
  command.option(
    '--max-lag <n>',
    'entries that a member may lack, even if it is current',
    parseWholeNumber,
  );
  command.addOption(
    new Option('--max-contact <duration>', 'silence of a member')
      .argParser(parseTtl)
      .default(parseTtl('2s'), '2s'),
  );
  command.option(
    '--cert-warn <duration>',
    'time that a certificate must last (by default 14d, or a fifth of its life if that is less)',
    parseTtl,
  );
  command.option('--voters <n>', 'how many voters there must be', parseWholeNumber);
  command.addOption(
    new Option(
      '--format <format>',
      'nagios is a plugin with its exit codes 0 to 3; prometheus is for a text file',
    ).choices(checkFormats),
  );
  addOutputOptions(command, ['plain', 'json']);
  addConnectionOptions(command);
  command.action((options: CheckOptions) => checkCluster(context, options));
}

export const schemas: SchemasOf = ({ z }) => {
  const state = z.enum(['ok', 'warning', 'critical']);

  const check = z.object({
    name: z.enum([
      'leader',
      'quorum',
      'voters',
      'lag',
      'contact',
      'certificate',
      'ready',
      'access',
      'audit',
      'alarms',
      'backup',
    ]),
    state,
    text: z.string().describe('one line for people'),
    value: z
      .number()
      .describe(
        'leader: 0 or 1; quorum: voters in contact; contact: ms; certificate: days; access: sets of rules; audit: nodes without; alarms: how many; backup: age in seconds, -1 for none',
      ),
  });

  return {
    check: { json: z.object({ state: state.describe('the worst'), checks: z.array(check) }) },
  };
};

async function checkCluster(context: CommandContext, options: CheckOptions): Promise<void> {
  const format = options.format ?? (isJson(options.output) ? 'json' : 'text');
  const checks = await checksOf(context, options).catch(async (error: unknown) => {
    if (format === 'nagios' && error instanceof MokvError) throw await failedPlugin(context, error);
    throw error;
  });
  if (!options.quiet || format !== 'text') {
    await write(context.stdout, renderChecks(checks, format));
  }
  const state = worstOf(checks);
  if (format === 'nagios') throw new ReportedExit(checkStates.indexOf(state));
  if (state === 'ok') return;
  const wrong = checks.filter((check) => check.state !== 'ok');
  throw new MokvError('UNHEALTHY', wrong.map(({ text }) => text).join('; '), {
    hint: wrong.every(({ name }) => name === 'backup')
      ? "'mokv events' shows the attempts to save a backup"
      : "'mokv doctor' tells what mends it",
  });
}

async function checksOf(context: CommandContext, options: CheckOptions): Promise<Check[]> {
  const view = await withClient(context, options, gatherView);
  return clusterChecks(view, options);
}

/** A cluster that cannot be reached is down. If the caller may not ask, its state is unknown. */
async function failedPlugin({ stdout }: CommandContext, error: MokvError): Promise<ReportedExit> {
  const isDown = ['UNAVAILABLE', 'NO_LEADER', 'DEADLINE_EXCEEDED'].includes(error.code);
  await write(stdout, nagiosFailure(isDown ? 'CRITICAL' : 'UNKNOWN', error.message));
  return new ReportedExit(isDown ? nagiosCodes.critical : nagiosCodes.unknown);
}

const checkFormats = ['text', 'nagios', 'prometheus', 'json'] as const;

type CheckFormat = (typeof checkFormats)[number];

export function renderChecks(checks: readonly Check[], format: CheckFormat): string {
  switch (format) {
    case 'text':
      return checks.map(textLine).join('');
    case 'nagios':
      return nagiosLine(checks);
    case 'prometheus':
      return prometheusText(checks);
    case 'json':
      return `${JSON.stringify({ state: worstOf(checks), checks })}\n`;
  }
}

/** The output of a plugin that could not examine the cluster; the caller sets the exit code. */
function nagiosFailure(state: 'CRITICAL' | 'UNKNOWN', message: string): string {
  return `MOKV ${state} - ${escapeLine(message).replaceAll('|', '/')}\n`;
}

function textLine({ name, state, text }: Check): string {
  return `${escapeLine(`${state.padEnd(8)}  ${name}: ${text}`)}\n`;
}

/** One line: what is wrong stands before the bar, and numbers for graphs after it. */
function nagiosLine(checks: readonly Check[]): string {
  const state = worstOf(checks);
  const shown = state === 'ok' ? checks : checks.filter((check) => check.state !== 'ok');
  const worstFirst = shown.toSorted((a, b) => rankOf(b.state) - rankOf(a.state));
  const text = worstFirst.map((check) => check.text.replaceAll('|', '/')).join('; ');
  const numbers = checks.map(({ name, value }) => `${name}=${value}`).join(' ');
  return `${escapeLine(`MOKV ${state.toUpperCase()} - ${text} | ${numbers}`)}\n`;
}

/** The format of the textfile collector of the Prometheus node exporter. */
function prometheusText(checks: readonly Check[]): string {
  const family = (name: string, help: string, numberOf: (check: Check) => number): string => {
    const samples = checks.map((check) => `${name}{check="${check.name}"} ${numberOf(check)}\n`);
    return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${samples.join('')}`;
  };
  return (
    family('mokv_check_state', '0 is ok, 1 a warning, 2 critical.', ({ state }) => rankOf(state)) +
    family('mokv_check_value', 'What the check has measured.', ({ value }) => value)
  );
}

function rankOf(state: CheckState): number {
  return checkStates.indexOf(state);
}
