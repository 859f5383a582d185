import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { confirmFlags } from '../../framework/arguments/confirm.ts';
import { flag } from '../../framework/arguments/flags.ts';
import { type Run, withOptions } from '../../framework/command-context.ts';
import { rootFilesIn } from '../shared/nodes/root-files.ts';
import { dirFlag } from './directory.ts';

export const rotateFlags = [
  dirFlag,
  flag(
    '--force',
    'skip unreachable members and access file checks; offline, skip checking the nodes',
  ),
  flag('--offline', 'change only the local files, even on a managed node'),
  ...confirmFlags,
];

export type RotateRun = Run<typeof rotateFlags>;

/**
 * Adds the default credentials for connecting to the cluster: the root user's files in the CA directory, which each
 * rotation step keeps up to date. Flags, environment variables and contexts take precedence.
 */
export async function withDefaultIdentity(run: RotateRun, directory: string): Promise<RotateRun> {
  const { environment, options } = run;
  const { security } = await resolveConnection(
    { ...environment, home: environment.home ?? directory },
    options,
  );
  if (security.type !== 'tls') return run;
  const files = rootFilesIn(directory);
  const names = ['cacert', 'cert', 'key'] as const;
  const defaults = Object.fromEntries(
    names.filter((name) => security[name].source === 'default').map((name) => [name, files[name]]),
  );
  return withOptions(run, { ...options, ...defaults });
}
