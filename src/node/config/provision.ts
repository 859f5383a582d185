import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { builtInProfiles } from '../../pki/profiles.ts';
import { errnoCodeOf, toFileError } from '../../shared/files/file-error.ts';
import { isWildcardAddress } from '../../shared/net/host-port.ts';
import type { LoadedConfig } from './load-config.ts';

/**
 * Generates a CA, certificates, ACL files and a gossip key on first start, unless the config rules that out. Never
 * modifies existing files. Resolves with the new paths, or rejects with CONFIG if a certificate exists without its key
 * or vice versa.
 */
export async function provision(loaded: LoadedConfig, now: Date): Promise<readonly string[]> {
  const { config, provisionDirectory: directory } = loaded;
  if (directory === undefined) return [];
  // Imported lazily so that other nodes don't load the X.509 library.
  const { createIdentitySet } = await import('../../pki/identity-set.ts');
  const { rpc, clients } = config.advertised;
  const hosts = config.managed?.hosts ?? [
    ...[config.bindAddress, rpc, clients].map(({ host }) => host),
    ...loaded.values['tls-hosts'],
  ];
  const { made } = await createIdentitySet({
    directory,
    nodeId: config.nodeName,
    hosts: [...new Set(hosts)].filter((host) => !isWildcardAddress(host)),
    profiles: builtInProfiles,
    now,
  });
  return made;
}

/**
 * Dry run of `provision`: returns the paths it would create and rejects with the same errors. `renewed` lists the
 * certificates that renewal will have written by then.
 */
export async function filesToProvision(
  loaded: LoadedConfig,
  renewed: readonly string[] = [],
): Promise<readonly string[]> {
  const { provisionDirectory: directory } = loaded;
  if (directory === undefined) return [];
  const present = await readdir(directory).catch((error: unknown) => {
    if (errnoCodeOf(error) === 'ENOENT' || errnoCodeOf(error) === 'ENOTDIR') return [];
    throw toFileError(error, 'read', directory);
  });
  const [{ planIdentitySet }, { authorityBase, certificatePaths, readAuthority }] =
    await Promise.all([
      import('../../pki/identity-set.ts'),
      import('../../pki/certificate-files.ts'),
    ]);
  const pairs = renewed.flatMap((path) => [basename(path), `${basename(path, '.pem')}-key.pem`]);
  const { authority, leaves, files } = planIdentitySet(new Set([...present, ...pairs]));
  if (authority === 'load') await readAuthority(directory);
  const bases = authority === 'create' ? [authorityBase, ...leaves] : leaves;
  return [
    ...bases.flatMap((base) => Object.values(certificatePaths({ directory, base }))),
    ...files.map((name) => join(directory, name)),
  ];
}
