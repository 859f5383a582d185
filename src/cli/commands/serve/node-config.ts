import { hostname } from 'node:os';
import { environmentNameOf } from '../../../node/config/config-keys.ts';
import type { ConfigInput } from '../../../node/config/config-source.ts';
import { type LoadedConfig, loadConfig } from '../../../node/config/load-config.ts';
import { wasHeld } from '../../../node/storage/hold-marker.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { configVariables, workingDirectory } from '../../framework/environment.ts';

/** The node configuration from these flags, the environment and the configuration file. */
export function loadNodeConfig(
  { environment }: CommandContext,
  flags: ConfigInput['flags'],
  managedFile?: ConfigInput['managedFile'],
  env: ConfigInput['env'] = configVariables(),
): Promise<LoadedConfig> {
  return loadConfig({
    flags,
    env,
    home: environment.home,
    cwd: workingDirectory(),
    hostname: hostname(),
    canBeManaged: true,
    managedFile,
  });
}

/** Like `loadNodeConfig`, but hold-version defaults to how the node was last started. */
export async function loadWithLastHold(
  run: CommandContext,
  flags: ConfigInput['flags'],
): Promise<LoadedConfig> {
  const loaded = await loadNodeConfig(run, flags);
  const isUnset = loaded.sources['hold-version'].type === 'default';
  if (!isUnset || !(await wasHeld(loaded.config.dataDir))) return loaded;
  const env = { ...configVariables(), [environmentNameOf('hold-version')]: 'true' };
  return loadNodeConfig(run, flags, undefined, env);
}
