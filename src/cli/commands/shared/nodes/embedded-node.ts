import { LinkedAbortController, onAbort } from '../../../../shared/async/abort.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { formatHostPort } from '../../../../shared/net/host-port.ts';
import { withConnection } from '../../../framework/arguments/connection-options.ts';
import type { CommandContext, LocalRun } from '../../../framework/command-context.ts';
import { ReportedExit } from '../../../framework/exit-codes.ts';
import { printNote } from '../../../framework/output/output.ts';
import { withStatusLine } from '../../../framework/output/progress.ts';
import { ChildNode, type NodeFlags } from './child-node.ts';
import type { StartedNode } from './node-report.ts';

/**
 * Runs the REPL or dashboard and resolves with its exit code. `context` is configured to connect to the node, and its
 * signal aborts if the node exits.
 */
type Foreground = (context: CommandContext, node: StartedNode, child: ChildNode) => Promise<number>;

/** Runs a node with the REPL or the dashboard in the foreground. When one of the two exits, so does the other. */
export async function runEmbeddedNode(
  run: LocalRun,
  flags: NodeFlags,
  foreground: Foreground,
): Promise<void> {
  const child = new ChildNode({ flags });
  using _ = onAbort(run.signal, () => void child.stop());
  const [result] = await Promise.allSettled([runForeground(run, child, foreground)]);
  const { isClean, description, reason } = await withStatusLine(run, 'stopping the node', () =>
    child.stop(),
  );
  // If both the node and the foreground failed, report the node's error as the root cause.
  if (!isClean) throw reason ?? new MokvError('UNAVAILABLE', `the node ${description}`);
  if (result.status === 'rejected') throw result.reason;
  if (result.value !== 0) throw new ReportedExit(result.value);
}

async function runForeground(
  run: LocalRun,
  child: ChildNode,
  foreground: Foreground,
): Promise<number> {
  const node = await withStatusLine(run, 'starting the node', () => child.started);
  if (node === undefined) return 0;
  const exited = new AbortController();
  void child.exited.then(() => exited.abort('SIGTERM'));
  using either = new LinkedAbortController(run.signal, exited.signal);
  const environment = withConnection(run.environment, {
    endpoints: formatHostPort(node.address),
    insecure: node.isInsecure,
    source: 'embedded node',
  });
  const exit = await foreground({ ...run, environment, signal: either.signal }, node, child);
  if (exited.signal.aborted && !run.signal.aborted && (await child.exited).isClean)
    await printNote(run, `${node.name} has stopped`, `see the log at ${node.logFile}`);
  return exit;
}
