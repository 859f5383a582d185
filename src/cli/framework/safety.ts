import { describeRisk, isHarmful, type Risk, refusal } from '../../shared/safety-checks.ts';
import { type ConfirmOptions, confirm } from './arguments/confirm.ts';
import { type CommandContext, isTyped, type LocalRun, reportToHost } from './command-context.ts';
import { isStrict } from './environment.ts';
import { formatStderrMessage } from './output/output.ts';

type CheckedRun = LocalRun<Partial<ConfirmOptions> & { readonly dryRun?: boolean | undefined }>;

/**
 * Like `warnOrRefuse`, but asks instead of refusing if a person is typing. An answer can take long, so start the
 * deadline of later requests afterward.
 */
export async function checkSafety(
  run: CheckedRun,
  ...risks: readonly (Risk | undefined)[]
): Promise<void> {
  const hasHarm = risks.some((risk) => risk && isHarmful(risk));
  if (!hasHarm || !canAsk(run) || isStrict(run.environment)) return warnOrRefuse(run, ...risks);
  for (const risk of risks) if (risk) warn(run, risk);
  await confirm(run, 'Continue?');
}

/** Applies the rule in shared/safety-checks.ts: throws if the command must not continue. */
export function warnOrRefuse(run: CheckedRun, ...risks: readonly (Risk | undefined)[]): void {
  const found = risks.filter((risk) => risk !== undefined);
  const refused = found.find(isHarmful) ?? found.find(() => isStrict(run.environment));
  if (refused) throw refusal(refused);
  if (!run.options.quiet) for (const risk of found) warn(run, risk);
}

function warn(run: CommandContext, risk: Risk): void {
  reportToHost(run, { type: 'warning', message: risk.message });
  run.stderr.write(formatStderrMessage(describeRisk(risk), risk.hint, run.environment.program));
}

/** After `--`, the user means the words as typed, which silences the checks of what they look like. */
export function isLiteral({ parsed }: CommandContext): boolean {
  return parsed?.literals !== undefined;
}

/** A terminal doesn't prove that a person is typing, because scripts inherit it. */
export function canAsk(run: CheckedRun): boolean {
  const { options, parsed, host } = run;
  if (options.yes || options.dryRun || options.input === false) return false;
  if (!parsed?.traits.changesData || !(isTyped(run) || parsed.entry?.terminal === 'editor'))
    return false;
  // A question on a redirected stderr would be invisible.
  return run.stdin.isTTY === true && (run.stderr.isTTY === true || host.name === 'dashboard');
}
