import { homedir } from 'node:os';
import { checkOptions, type EmbeddedNodeOptions } from './embed/options.ts';
import { type EmbeddedNode, runNode } from './embed/run-node.ts';
import { runSingleNode, withFreePorts } from './embed/single-node.ts';
import { Shutdown } from './runtime/shutdown.ts';

export type { LogMethods, LogRecord, LogTarget } from './embed/log-target.ts';
export type { EmbeddedConfig, EmbeddedNodeOptions } from './embed/options.ts';
export type { ClientCertificates, EmbeddedNode } from './embed/run-node.ts';

/**
 * Runs a node inside this process. Without options it is a cluster of one node on loopback, for tests and for services
 * that keep their state in it. With `config` it is a node as `mokv serve` runs it. Rejects with USAGE or CONFIG if the
 * options are wrong, or with the error that kept the node from starting. In both cases everything that was started has
 * been stopped.
 */
export async function startNode(options: EmbeddedNodeOptions = {}): Promise<EmbeddedNode> {
  checkOptions(options);
  const shutdown = new Shutdown();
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
