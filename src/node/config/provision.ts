import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { builtInProfiles } from '../../pki/profiles.ts';
import { errnoCodeOf, fileErrorOf } from '../../shared/files/file-error.ts';
import { isEveryAddress } from '../../shared/net/host-port.ts';
import type { LoadedConfig } from './load-config.ts';

/**
 * Creates the files of a first start, if the configuration leaves that to mokv: certificates under a new CA, ACL files
 * and a gossip key. Never changes an existing file. Resolves with the paths of the new files; rejects with CONFIG if a
 * certificate or its key is missing beside the other.
 */
export async function provision(loaded: LoadedConfig, now: Date): Promise<readonly string[]> {
  const { config, provisionDirectory: directory } = loaded;
  if (directory === undefined) return [];
  // Only nodes that may create certificates load the library for it.
  const { makeIdentitySet } = await import('../../pki/identity-set.ts');
  const { rpc, clients } = config.advertised;
  const hosts = [config.bindAddress, rpc, clients].map(({ host }) => host);
  const { made } = await makeIdentitySet({
    directory,
    nodeId: config.nodeName,
    hosts: [...new Set(hosts)].filter((host) => !isEveryAddress(host)),
    profiles: builtInProfiles,
    now,
  });
  return made;
}

/** The paths that `provision` would create now. Rejects like it, and changes nothing. */
export async function filesToProvision(loaded: LoadedConfig): Promise<readonly string[]> {
  const { provisionDirectory: directory } = loaded;
  if (directory === undefined) return [];
  const present = await readdir(directory).catch((error: unknown) => {
    if (errnoCodeOf(error) === 'ENOENT' || errnoCodeOf(error) === 'ENOTDIR') return [];
    throw fileErrorOf(error, 'read', directory);
  });
  const [{ planIdentitySet }, { authorityBase, certificatePaths, readAuthority }] =
    await Promise.all([
      import('../../pki/identity-set.ts'),
      import('../../pki/certificate-files.ts'),
    ]);
  const { authority, leaves, files } = planIdentitySet(new Set(present));
  if (authority === 'load') await readAuthority(directory);
  const bases = authority === 'create' ? [authorityBase, ...leaves] : leaves;
  return [
    ...bases.flatMap((base) => Object.values(certificatePaths({ directory, base }))),
    ...files.map((name) => join(directory, name)),
  ];
}
