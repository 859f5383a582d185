import { isIncompatible } from '../../../client/connection/connection-failure.ts';
import { checkEmptyInputs } from '../../../node/start/prepare-start.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { withClient, withConnection } from '../../framework/arguments/connection-options.ts';
import {
  type CommandContext,
  type LocalRun,
  withOptions,
} from '../../framework/command-context.ts';
import { printNote } from '../../framework/output/output.ts';
import type { NodeFlags } from '../shared/nodes/child-node.ts';
import { runEmbeddedNode } from '../shared/nodes/embedded-node.ts';
import { openDashboard, openRepl, requireTerminal } from '../shared/nodes/foreground.ts';
import type { StartedNode } from '../shared/nodes/node-report.ts';
import type { JoinOption } from './join.ts';
import { joinIfInvited } from './join-option.ts';
import { loadNodeConfig } from './node-config.ts';

const limits = { probeMs: 2000 } as const;

export async function serveWithRepl(
  run: LocalRun,
  given: NodeFlags,
  invitation: JoinOption | undefined,
): Promise<void> {
  const flags = await joinFirst(run, given, invitation);
  return runEmbeddedNode(run, flags, async (outer, node) => {
    // Open the REPL even without valid credentials, because the user can switch contexts with `.use`.
    const context = (await withCredentials(outer, node)) ?? outer;
    return openRepl(context, run.options, welcome(node), node.address);
  });
}

export async function serveWithDashboard(
  run: LocalRun,
  given: NodeFlags,
  invitation: JoinOption | undefined,
): Promise<void> {
  requireTerminal(run, 'serve');
  const flags = await joinFirst(run, given, invitation);
  return runEmbeddedNode(run, flags, async (outer, node) => {
    const context = await withCredentials(outer, node);
    if (context === undefined) {
      throw new MokvError('CONFIG', `the dashboard has no credentials for ${node.name}`, {
        hint: "import an access file with 'mokv context import', set MOKV_CACERT, MOKV_CERT and MOKV_KEY, or omit --top",
      });
    }
    return openDashboard(context, run.options, { type: 'serve', welcome: welcome(node) });
  });
}

/** Joins in this process, so that the node's process never sees the invitation. */
async function joinFirst(
  run: LocalRun,
  given: NodeFlags,
  invitation: JoinOption | undefined,
): Promise<NodeFlags> {
  if (invitation?.value === '-') {
    throw new MokvError(
      'USAGE',
      '--join - cannot be used with --top or --repl, which also read stdin',
      {
        hint: 'use --join @FILE or MOKV_JOIN',
      },
    );
  }
  const { flags, notes } = await joinIfInvited(run, given, invitation);
  for (const note of notes) await printNote(run, note);
  // The node checks this too, but only after creating its log file.
  const loaded = await loadNodeConfig(run, flags);
  if (loaded.config.bootstrap) await checkEmptyInputs(loaded);
  return flags;
}

function welcome({ name, address, logFile }: StartedNode): readonly string[] {
  return [
    `${name} is listening on ${formatHostPort(address)}, and stops when you quit.`,
    `Log: ${logFile}`,
  ];
}

/**
 * Returns a command context with credentials for the node. If the node rejects the default credentials or the saved
 * context's, falls back to the root user's certificate, or returns undefined if there is none. Credentials from
 * environment variables are never replaced.
 */
async function withCredentials(
  context: CommandContext,
  { root }: StartedNode,
): Promise<CommandContext | undefined> {
  const { cert, key, token, tokenFile, access, context: name } = context.environment;
  const isExplicit = (cert ?? key ?? token ?? tokenFile ?? access ?? name) !== undefined;
  if (isExplicit || !(await areCredentialsRejected(context))) return context;
  return (
    root && {
      ...context,
      environment: withConnection(context.environment, { ...root, source: 'embedded node' }),
    }
  );
}

async function areCredentialsRejected(context: CommandContext): Promise<boolean> {
  const run = withOptions(context, { timeout: limits.probeMs });
  const answer = await orFailure(withClient(run, (client, call) => client.cluster.status(call)));
  if (!(answer instanceof MokvError)) return false;
  return isIncompatible(answer) || ['CONFIG', 'USAGE', 'UNAUTHENTICATED'].includes(answer.code);
}
