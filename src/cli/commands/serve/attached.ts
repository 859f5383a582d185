import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { LoadedConfig } from '../../../node/config/load-config.ts';
import type { NodeLogger } from '../../../node/observability/logger.ts';
import type { RunningNode } from '../../../node/start/start-node.ts';
import { within } from '../../../shared/async/within.ts';
import { isWildcardAddress } from '../../../shared/net/host-port.ts';
import { asMokvError } from '../../framework/report-error.ts';
import type { NodeReport } from '../shared/nodes/node-report.ts';
import { findRootFiles } from './next-steps.ts';

/** IPC for a node that runs as a child process (`serve --attached`). See child-node.ts for the parent's side. */

const limits = { pollMs: 100, logLines: 50, failureMs: 1000 } as const;

/** Aborts when the parent asks the node to stop, or when the kernel closes the channel because the parent is gone. */
export function stopRequested(): AbortSignal {
  const controller = new AbortController();
  const orphaned = (): void => controller.abort('the parent process has exited');
  process.once('message', () => controller.abort('requested by the parent process'));
  if (process.connected) process.once('disconnect', orphaned);
  else orphaned();
  return controller.signal;
}

/** Returns the log file passed to `--attached`, or mokv.log in the data directory if the flag has no value. */
export function logFileOf({ config }: LoadedConfig, path: string | true): string {
  return path === true ? join(config.dataDir, 'mokv.log') : path;
}

interface Started {
  readonly loaded: LoadedConfig;
  readonly logFile: string;
  readonly node: RunningNode;
  readonly logger: NodeLogger;
}

/** Tells the parent that the node has started, then reports progress until the node is ready. */
export async function reportStart({ loaded, logFile, node, logger }: Started): Promise<void> {
  const { nodeName: name, rpcAddress, security } = loaded.config;
  const { host, port } = rpcAddress;
  const address = { host: isWildcardAddress(host) ? '127.0.0.1' : host, port };
  const isInsecure = security === undefined;
  await send({ type: 'started', name, address, logFile, isInsecure, root: findRootFiles(loaded) });
  for (let last = ''; process.connected; await delay(limits.pollMs)) {
    const state = node.readiness();
    if (state.type === 'ready') return send({ type: 'progress', hasLeader: true });
    const progress = {
      hasLeader: node.hasLeader(),
      reason: state.reason,
      warning: firstWarning(logger),
    };
    const text = JSON.stringify(progress);
    if (text !== last) await send({ type: 'progress', ...progress });
    last = text;
  }
}

/** Sends the error to the parent process, which prints it after restoring the terminal. */
export async function reportFailure(error: unknown): Promise<void> {
  const { code, message, hint } = asMokvError(error);
  // Use a timeout, because a failed node must exit even if its parent is suspended and the IPC channel is full.
  await within(limits.failureMs, send({ type: 'failed', code, message, hint }));
}

/**
 * Returns the first `reason` among the recently logged warnings. The first is the root cause; later warnings describe
 * its consequences.
 */
function firstWarning(logger: NodeLogger): string | undefined {
  return logger
    .lines(limits.logLines)
    .map((line): { level: string; reason?: string } => JSON.parse(line))
    .find(({ level, reason }) => level === 'warn' && reason !== undefined)?.reason;
}

/** Sends a report to the parent process. Send errors are ignored, because they mean that the parent has exited. */
function send(report: NodeReport): Promise<void> {
  return new Promise((resolve) => {
    if (process.send === undefined) resolve();
    else process.send(report, () => resolve());
  });
}
