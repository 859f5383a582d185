import { describeRisk, isHarmful, type Risk, refusal } from '../../shared/safety-checks.ts';
import { targetLine } from '../../terminal/target-line.ts';
import { type ConfirmOptions, confirm } from './arguments/confirm.ts';
import type { CommandContext, LocalRun } from './command-context.ts';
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
  const harmful = risks.find((risk) => risk && isHarmful(risk));
  if (!harmful || !canAsk(run) || isStrict(run.environment)) return warnOrRefuse(run, ...risks);
  for (const risk of risks) if (risk) warn(run, risk);
  await confirm(run, 'Continue?', harmful.target && targetLine(harmful.target));
}

/** Applies the rule in shared/safety-checks.ts: throws if the command must not continue. */
export function warnOrRefuse(run: CheckedRun, ...risks: readonly (Risk | undefined)[]): void {
  const found = risks.filter((risk) => risk !== undefined);
  const refused = found.find(isHarmful) ?? found.find(() => isStrict(run.environment));
  if (refused) throw refusal(refused);
  if (!run.options.quiet) for (const risk of found) warn(run, risk);
}

function warn({ onReport, stderr, environment }: CommandContext, risk: Risk): void {
  onReport?.({ type: 'warning', message: risk.message });
  stderr.write(formatStderrMessage(describeRisk(risk), risk.hint, environment.program));
}

/** After `--`, the user means the words as typed, which silences the checks of what they look like. */
export function isLiteral({ parsed }: CommandContext): boolean {
  return parsed?.literals !== undefined;
}

/** Whether a person is typing. A terminal doesn't prove that, because scripts inherit it. */
function isInteractive({ folder, ask, parsed }: CommandContext): boolean {
  return folder?.isTyped || ask !== undefined || parsed?.entry?.terminal === 'editor';
}

/** A question on a redirected stderr would be invisible. The dashboard has its own way to ask. */
export function canAsk(run: CheckedRun): boolean {
  const { options, parsed } = run;
  if (options.yes || options.dryRun || options.input === false || !isInteractive(run)) return false;
  if (parsed && !parsed.traits.changesData) return false;
  return run.stdin.isTTY === true && (run.stderr.isTTY === true || run.ask !== undefined);
}
