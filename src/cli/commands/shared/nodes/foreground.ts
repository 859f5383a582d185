import { MokvError } from '../../../../shared/errors.ts';
import type { HostPort } from '../../../../shared/net/host-port.ts';
import type { DashboardHost } from '../../../../terminal/dashboard-host.ts';
import { run } from '../../../dispatch.ts';
import type { CommandContext, OutputOptions } from '../../../framework/command-context.ts';
import { writeLines } from '../../../framework/output/output.ts';
import { showsProgress } from '../../../framework/output/progress.ts';
import { runShell } from '../../../repl/run-repl.ts';

/** Throws unless stdin and stdout are terminals, which --top requires. Call this before starting any node. */
export function requireTerminal({ stdin, stdout }: CommandContext, command: 'dev' | 'serve'): void {
  if (stdin.isTTY && stdout.isTTY) return;
  throw new MokvError('USAGE', '--top needs a terminal on stdin and stdout', {
    hint: `run 'mokv ${command}' without --top, and use 'mokv top -b' for plain text output`,
  });
}

/** Runs `mokv top` on behalf of a command that runs nodes, and returns its exit code. */
export function openDashboard(
  context: CommandContext,
  { color = 'auto' }: OutputOptions,
  dashboardHost: DashboardHost,
): Promise<number> {
  // Poll faster in dev mode: an election takes about a second, so the default interval would miss it.
  const interval = dashboardHost.type === 'dev' ? ['--interval=500ms'] : [];
  const argv = ['top', '--output=plain', `--color=${color}`, ...interval];
  return run({ ...context, argv, dashboardHost });
}

/** Runs the REPL on stdin and returns its exit code. If `home` is set, reads are sent to that node. */
export async function openRepl(
  context: CommandContext,
  options: OutputOptions,
  welcome: readonly string[],
  home?: HostPort,
): Promise<number> {
  if (showsProgress(context, options)) await writeLines(context.stderr, welcome);
  return runShell(context, { commands: undefined, continueOnError: false, ...(home && { home }) });
}
