import { homedir } from 'node:os';
import { allowReadableFiles } from '../shared/files/private-mode.ts';
import { Shutdown } from './runtime/shutdown.ts';
import { checkOptions, type EmbeddedNodeOptions } from './start/embed/options.ts';
import { type EmbeddedNode, runNode } from './start/embed/run-node.ts';
import { runSingleNode, withFreePorts } from './start/embed/single-node.ts';

export type { LogMethods, LogRecord, LogTarget } from './start/embed/log-target.ts';
export type { EmbeddedConfig, EmbeddedNodeOptions } from './start/embed/options.ts';
export type { ClientCertificates, EmbeddedNode } from './start/embed/run-node.ts';

/**
 * Starts a node in this process. By default it is a single-node cluster on loopback, suitable for tests and for
 * services that need a local store. With `config`, the node behaves like `mokv serve`.
 *
 * Rejects with USAGE or CONFIG if the options are invalid, or with the error that prevented startup. Nothing is left
 * running after a failure.
 */
export async function startNode(options: EmbeddedNodeOptions = {}): Promise<EmbeddedNode> {
  checkOptions(options);
  const shutdown = new Shutdown();
  if (options.allowReadableFiles) shutdown.add(allowReadableFiles()[Symbol.dispose]);
  try {
    return await run(shutdown, options);
  } catch (error) {
    await shutdown.stop();
    throw error;
  }
}

function run(shutdown: Shutdown, options: EmbeddedNodeOptions): Promise<EmbeddedNode> {
  const { config, port, home = homedir() } = options;
  if (config === undefined) return runSingleNode(shutdown, options);
  if (port === undefined) return runNode(shutdown, { ...options, flags: config, home });
  return withFreePorts(undefined, (freePort) => {
    const flags = { ...config, 'rpc-port': `${port || freePort}` };
    return runNode(shutdown, { ...options, flags, home });
  });
}
