import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { InheritedFlags } from '../../../client/contexts/connection-environment.ts';
import {
  devSource,
  type ResolvedConnection,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { createTemporaryDirectory } from '../../../shared/files/temporary-directory.ts';
import {
  defaultGossipPort,
  formatHostPort,
  type HostPort,
  parseHostPort,
  withDefaultPort,
} from '../../../shared/net/host-port.ts';
import { dialOptions } from '../../../shared/net/resolver.ts';
import { formatAge } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withClient, withConnection } from '../../framework/arguments/connection-options.ts';
import type { Run } from '../../framework/command-context.ts';
import { printNote, writeLines } from '../../framework/output/output.ts';
import { showsProgress, withStatusLine } from '../../framework/output/progress.ts';
import { runShell, type ShellRun } from '../../repl/run-repl.ts';
import type { ChildNode } from '../shared/nodes/child-node.ts';
import { runEmbeddedNode } from '../shared/nodes/embedded-node.ts';
import { joiningNodeFlags, type Seed } from './joining-node.ts';

/** Default timeouts for reaching a member and then a leader, overridden by --timeout. Catching up has no timeout. */
const limits = {
  waitMs: 10_000,
  /**
   * Replaces `waitMs` when a script passes a member's address. It is longer because the script may have just started
   * that member in the background.
   */
  scriptWaitMs: 60_000,
  pollMs: 100,
} as const;

const addressHint =
  "pass a member's gossip address to --join, or omit the address to join the cluster shown by 'mokv status'";

/** Runs the REPL on a temporary non-voter. `address` is a member's gossip address, or `true` to ask the cluster for one. */
export async function joinCluster(
  run: Run,
  address: string | true,
  shell: ShellRun,
): Promise<void> {
  const connection = await resolveConnection(run.environment, run.options);
  const isClientAddress = address === true || connection.endpoints.value.includes(address);
  const members = isClientAddress ? await discoverMembers(run) : [parseAddress(address)];
  const { timeout, timeoutSource } = run.options;
  const isScript = address !== true && !run.stderr.isTTY;
  const defaultMs = isScript ? limits.scriptWaitMs : limits.waitMs;
  const limitMs = timeoutSource === 'default' ? defaultMs : timeout;
  const directory = await createTemporaryDirectory('mokv-repl-');
  try {
    const seed = await reachSeed(run, members, limitMs);
    const flags = await joiningNodeFlags(directory, seed, connection);
    const environment = withConnection(run.environment, devCredentials(connection));
    await runEmbeddedNode({ ...run, environment }, flags, async (context, node, child) => {
      await waitUntilJoined({ ...run, signal: context.signal }, child, limitMs);
      if (showsProgress(run, run.options)) {
        await writeLines(run.stderr, [
          `Joined as non-voter ${node.name}. The node leaves the cluster when you quit.`,
        ]);
      }
      return runShell(context, { ...shell, home: node.address });
    });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** `mokv dev` is the default only for its own nodes, so the joined node needs its credentials passed on. */
function devCredentials({ security }: ResolvedConnection): InheritedFlags {
  const settings = Object.entries(security).flatMap(([name, setting]) =>
    typeof setting === 'object' && setting.source === devSource ? [[name, setting.value]] : [],
  );
  return { ...Object.fromEntries(settings), source: devSource };
}

function parseAddress(address: string): HostPort {
  const member = parseHostPort(withDefaultPort(address, defaultGossipPort));
  if (member !== undefined) return member;
  throw new MokvError('USAGE', `${quoted(address)} is not an address of the form host:port`, {
    hint: addressHint,
  });
}

async function discoverMembers(run: Run): Promise<readonly HostPort[]> {
  const { members } = await withClient(run, (client, call) => client.gossip.members(call));
  return members.flatMap(
    ({ status, addr }) => (status === 'alive' && parseHostPort(addr ?? '')) || [],
  );
}

/** Connects to any of the members. Reports the first failure immediately, then retries until the timeout. */
async function reachSeed(run: Run, members: readonly HostPort[], limitMs: number): Promise<Seed> {
  using either = new LinkedAbortController(run.signal, AbortSignal.timeout(limitMs));
  const deadline = either.signal;
  const addresses = members.map(formatHostPort).join(', ');
  let reason: string | undefined;
  while (!deadline.aborted) {
    try {
      return await Promise.any(members.map((member) => dial(member, deadline)));
    } catch (error) {
      if (deadline.aborted) break;
      const [first] = error instanceof AggregateError ? error.errors : [error];
      const isFirst = reason === undefined;
      reason = dialErrors[errnoCodeOf(first) ?? ''] ?? messageOf(first);
      if (isFirst)
        await printNote(run, `${addresses}: ${reason}; retrying for ${formatAge(limitMs)}`);
      await delay(limits.pollMs);
    }
  }
  run.signal.throwIfAborted();
  throw new MokvError('UNHEALTHY', `cannot join ${addresses}: ${reason ?? 'no response'}`, {
    hint: addressHint,
  });
}

const dialErrors: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ENOTFOUND: 'unknown host',
};

async function dial(member: HostPort, signal: AbortSignal): Promise<Seed> {
  const socket = connect(dialOptions(member));
  try {
    await once(socket, 'connect', { signal });
    return { member, localHost: socket.localAddress ?? '127.0.0.1' };
  } finally {
    socket.destroy();
  }
}

function waitUntilJoined(run: Run, child: ChildNode, limitMs: number): Promise<void> {
  return withStatusLine(run, 'joining', async (update) => {
    let deadline = performance.now() + limitMs;
    while (child.progress.reason !== undefined) {
      const { hasLeader, reason, warning } = child.progress;
      if (hasLeader) deadline = performance.now() + limitMs;
      if (performance.now() > deadline) {
        const message = `could not join within ${formatAge(limitMs)}`;
        throw new MokvError(
          'UNHEALTHY',
          warning === undefined ? message : `${message}: ${warning}`,
          {
            hint: "joining requires a member's gossip address, the current gossip key (or --insecure for a cluster without TLS) and a quorum; run 'mokv doctor' to check the cluster",
          },
        );
      }
      update(hasLeader ? `joined; ${reason}` : 'waiting for the leader to add this node');
      await delay(limits.pollMs, undefined, { signal: run.signal });
    }
  });
}
