import { fetchClusterView } from '../../../client/administration/fetch-cluster-view.ts';
import { assess, causesOf, findingRecord } from '../../../client/health/assess.ts';
import { MokvError } from '../../../shared/errors.ts';
import { unreachableCodes } from '../../../shared/failures.ts';
import { jsonText } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { flag, parseTtl, parseWholeNumber } from '../../framework/arguments/flags.ts';
import { type CommandContext, defineCommand, type Run } from '../../framework/command-context.ts';
import { ReportedExit } from '../../framework/exit-codes.ts';
import { isJson, printNote, write, writeLines } from '../../framework/output/output.ts';
import {
  type Check,
  type CheckState,
  checkNames,
  checkStates,
  clusterChecks,
  worstOf,
} from './cluster-checks.ts';

const checkFormats = ['text', 'nagios', 'prometheus', 'json'] as const;

const flags = [
  flag(
    '--max-lag <n>',
    'maximum replication lag in log entries, even if no member is reported as behind',
    parseWholeNumber,
  ),
  flag(
    '--max-contact <duration>',
    'maximum time since the last contact with a member',
    parseTtl,
  ).default(parseTtl('2s'), '2s'),
  flag(
    '--cert-warn <duration>',
    'warn if a certificate expires within this time (defaults to 14d, or a fifth of its lifetime if shorter)',
    parseTtl,
  ),
  flag('--voters <n>', 'minimum number of voters', parseWholeNumber),
  flag(
    '--format <format>',
    'report format; nagios uses plugin exit codes 0 to 3, prometheus is for the textfile collector',
  ).choices(checkFormats),
];

export const command = defineCommand({
  sentence: 'Run cluster checks for a monitoring system; exit 8 if any check fails.',
  examples: [
    'mokv check',
    'mokv check --voters 3 --max-lag 100 --cert-warn 30d',
    'mokv check --format nagios',
    'mokv check --format prometheus > /var/lib/node_exporter/mokv.prom',
  ],
  exitCodes: [0, 2, 5, 6, 8],
  flags,
  formats: ['plain', 'json'],
  schema: ({ z, findingsSchema }) => {
    const state = z.enum(checkStates);
    const check = z.object({
      name: z.enum(checkNames),
      state,
      text: z.string().describe('human-readable summary'),
      value: z
        .number()
        .describe(
          'depends on the check. leader: 0 or 1; quorum: reachable voters; contact: milliseconds since last contact; ' +
            'certificate: days until expiry; access: number of distinct rule sets; audit: nodes without an audit log; ' +
            'alarms: number of alarms; backup: age in seconds, or -1 if there is none',
        ),
    });
    return z.object({
      state: state.describe('the worst state of any check'),
      checks: z.array(check),
      findings: findingsSchema,
    });
  },
  action: checkCluster,
});

async function checkCluster(run: Run<typeof flags>): Promise<void> {
  const format = run.options.format ?? (isJson(run.options.output) ? 'json' : 'text');
  const view = await withDeadline(run, fetchClusterView).catch(async (error: unknown) => {
    if (format === 'nagios' && error instanceof MokvError)
      throw await reportNagiosFailure(run, error);
    throw error;
  });
  const assessment = assess({ ...view, certWarnMs: run.options.certWarn });
  const checks = clusterChecks(assessment, run.options);
  const state = worstOf(checks);
  if (format === 'json') {
    const findings = assessment.findings.map(findingRecord);
    await write(run.stdout, `${jsonText({ state, checks, findings })}\n`);
  } else if (!run.options.quiet || format !== 'text') {
    await write(run.stdout, renderChecks(checks, format));
  }
  const unlisted = causesOf(assessment).filter(({ check }) => check === undefined);
  if (format === 'text') for (const { what } of unlisted) await printNote(run, what);
  if (format === 'nagios') throw new ReportedExit(rankOf(state));
  if (state === 'ok') return;
  const failed = checks.filter((check) => check.state !== 'ok');
  const isOnlyBackup = failed.every(({ name }) => name === 'backup');
  const backup = assessment.findings.find(({ check }) => check === 'backup');
  throw new MokvError('UNHEALTHY', failed.map(({ text }) => text).join('; '), {
    hint: (isOnlyBackup && backup?.fix) || "run 'mokv doctor' for suggested fixes",
  });
}

/** Reports an error to Nagios: CRITICAL if the cluster is unreachable, otherwise UNKNOWN (e.g. permission denied). */
async function reportNagiosFailure(
  { stdout }: CommandContext,
  error: MokvError,
): Promise<ReportedExit> {
  const [state, exitCode] = unreachableCodes.includes(error.code)
    ? ['CRITICAL', 2]
    : ['UNKNOWN', 3];
  await writeLines(stdout, [`MOKV ${state} - ${error.message.replaceAll('|', '/')}`]);
  return new ReportedExit(exitCode);
}

type CheckFormat = Exclude<(typeof checkFormats)[number], 'json'>;

export function renderChecks(checks: readonly Check[], format: CheckFormat): string {
  switch (format) {
    case 'text':
      return checks.map(formatCheckLine).join('');
    case 'nagios':
      return formatNagiosLine(checks);
    case 'prometheus':
      return formatPrometheus(checks);
  }
}

function formatCheckLine({ name, state, text }: Check): string {
  return `${escapeLine(`${state.padEnd(8)}  ${name}: ${text}`)}\n`;
}

/** Formats a Nagios status line: the problems, a pipe character, and then the performance data. */
function formatNagiosLine(checks: readonly Check[]): string {
  const state = worstOf(checks);
  const shown = state === 'ok' ? checks : checks.filter((check) => check.state !== 'ok');
  const worstFirst = shown.toSorted((a, b) => rankOf(b.state) - rankOf(a.state));
  const text = worstFirst.map((check) => check.text.replaceAll('|', '/')).join('; ');
  const numbers = checks.map(({ name, value }) => `${name}=${value}`).join(' ');
  return `${escapeLine(`MOKV ${state.toUpperCase()} - ${text} | ${numbers}`)}\n`;
}

/** Formats the checks for the Prometheus node exporter's textfile collector. */
function formatPrometheus(checks: readonly Check[]): string {
  const family = (name: string, help: string, numberOf: (check: Check) => number): string => {
    const samples = checks.map((check) => `${name}{check="${check.name}"} ${numberOf(check)}\n`);
    return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${samples.join('')}`;
  };
  return (
    family('mokv_check_state', 'Check state: 0 = ok, 1 = warning, 2 = critical.', ({ state }) =>
      rankOf(state),
    ) + family('mokv_check_value', 'Value measured by the check.', ({ value }) => value)
  );
}

function rankOf(state: CheckState): number {
  return checkStates.indexOf(state);
}
