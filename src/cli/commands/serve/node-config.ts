import { hostname } from 'node:os';
import type { ConfigInput } from '../../../node/config/config-source.ts';
import { type LoadedConfig, loadConfig } from '../../../node/config/load-config.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { configVariables, workingDirectory } from '../../framework/environment.ts';

/** The node configuration from these flags, the environment and the configuration file. */
export function loadNodeConfig(
  { environment }: CommandContext,
  flags: ConfigInput['flags'],
  managedFile?: ConfigInput['managedFile'],
): Promise<LoadedConfig> {
  return loadConfig({
    flags,
    env: configVariables(),
    home: environment.home,
    cwd: workingDirectory(),
    hostname: hostname(),
    canBeManaged: true,
    managedFile,
  });
}
