import { describeRisk, type Risk, refusal, safetyChecks } from '../../shared/safety-checks.ts';
import { targetLine } from '../../terminal/target-line.ts';
import { type ConfirmOptions, confirm } from './arguments/confirm.ts';
import type { CommandContext, LocalRun } from './command-context.ts';
import { isStrict } from './environment.ts';
import { formatStderrMessage } from './output/output.ts';

type CheckedRun = LocalRun<Partial<ConfirmOptions> & { readonly dryRun?: boolean | undefined }>;

/**
 * Applies the rule in shared/safety-checks.ts: rejects if the command must not continue. An answer in the REPL can take
 * long, so start the deadline of later requests afterward.
 */
export async function checkSafety(
  run: CheckedRun,
  ...risks: readonly (Risk | undefined)[]
): Promise<void> {
  warnOrRefuse(run, ...risks);
  const risk = risks.find(Boolean);
  if (risk && isInteractive(run) && canAsk(run))
    await confirm(run, 'Continue?', risk.target && targetLine(risk.target));
}

/** Like `checkSafety`, for a command that asks its own question next, or runs unattended. */
export function warnOrRefuse(run: CheckedRun, ...risks: readonly (Risk | undefined)[]): void {
  const found = risks.filter((risk) => risk !== undefined);
  const refused =
    found.find(({ check }) => safetyChecks[check] === 'wrong-result') ??
    found.find(() => isStrict(run.environment));
  if (refused) throw refusal(refused);
  for (const risk of found) {
    run.onReport?.({ type: 'warning', message: risk.message });
    // Even with --quiet, a question must not come without its warning.
    if (run.options.quiet && safetyChecks[risk.check] === 'mistake' && !canAsk(run)) continue;
    if (!isInteractive(run)) run.warnings?.push(risk);
    run.stderr.write(formatStderrMessage(describeRisk(risk), risk.hint, run.environment.program));
  }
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
  // `input` is undefined for a command that has no question of its own.
  if (options.yes || options.dryRun || !(options.input ?? isInteractive(run))) return false;
  if (parsed && !parsed.traits.changesData) return false;
  return run.stdin.isTTY === true && (run.stderr.isTTY === true || run.ask !== undefined);
}
