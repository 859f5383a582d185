import { hostname } from 'node:os';
import type { ConfigInput } from '../../../node/config/config-source.ts';
import { type LoadedConfig, loadConfig } from '../../../node/config/load-config.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { configVariables, isStrict, workingDirectory } from '../../framework/environment.ts';

/** The node configuration from these flags, the environment and the configuration file. */
export async function loadNodeConfig(
  { environment }: CommandContext,
  flags: ConfigInput['flags'],
  managedFile?: ConfigInput['managedFile'],
): Promise<LoadedConfig> {
  const loaded = await loadConfig({
    flags,
    env: configVariables(),
    home: environment.home,
    cwd: workingDirectory(),
    hostname: hostname(),
    canBeManaged: true,
    managedFile,
  });
  return { ...loaded, config: { ...loaded.config, isStrict: isStrict(environment) } };
}
