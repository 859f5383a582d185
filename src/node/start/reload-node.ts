import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../shared/errors.ts';
import { advertisedKeys } from '../config/advertised-addresses.ts';
import { configKeyNames } from '../config/config-keys.ts';
import type { LoadedConfig } from '../config/load-config.ts';
import type { NodeLogger } from '../observability/logger.ts';
import { withConfigurationFile } from '../runtime/spare-threads.ts';
import type { RunningNode } from './start-node.ts';

export interface ReloadNodeOptions {
  readonly node: Pick<RunningNode, 'reload'>;
  readonly logger: NodeLogger;
  /** The configuration that the node was started with. */
  readonly loaded: LoadedConfig;
  /** Loads the configuration the same way as at startup. */
  load(): Promise<LoadedConfig>;
}

/**
 * Reloads certificates, access rules and the log level on a running node, and logs changed settings that require a
 * restart. Never rejects: errors are logged and the previous values stay active.
 */
export async function reloadNode({ node, logger, loaded, load }: ReloadNodeOptions): Promise<void> {
  const { log } = logger;
  try {
    const next = await withConfigurationFile('the configuration file', load);
    logger.level = next.config.logLevel;
    // The running node keeps these current itself.
    const detected: string[] = loaded.config.detected
      .filter((name) => next.config.detected.includes(name))
      .map((name) => advertisedKeys[name]);
    const keys = configKeyNames.filter(
      (key) =>
        key !== 'log-level' &&
        !detected.includes(key) &&
        !isDeepStrictEqual(loaded.values[key], next.values[key]),
    );
    if (keys.length > 0) log.warn({ keys }, 'changed, and in force after a restart only');
  } catch (error) {
    log.error({ reason: messageOf(error) }, 'configuration not reloaded, the old one stays');
  }
  try {
    await node.reload();
    log.info({ logLevel: logger.level }, 'reloaded');
  } catch {
    // Already logged by the node.
  }
}
