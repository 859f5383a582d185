import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { checkNodeName } from '../shared/cluster/names.ts';
import { MokvError } from '../shared/errors.ts';
import { errnoCodeOf, ignoreMissingFile, toFileError } from '../shared/files/file-error.ts';
import { type Identity, issueIdentity } from './authority.ts';
import {
  authorityBase,
  certificatePaths,
  isPresent,
  readAuthority,
  readBytes,
  writeCertificateAndKey,
} from './certificate-files.ts';
import { isHostName, toSubjectAltName } from './certificate-names.ts';
import { createIdentitySet, type GeneratedFiles, plainFileNames } from './identity-set.ts';
import { changeFile, makePrivateDirectory, writeNewFile } from './private-file.ts';
import type { Profiles } from './profiles.ts';
import { crlName } from './revocation-list.ts';

export interface NodeSet {
  /** The CA directory. The CA is created there if it is missing. */
  readonly directory: string;
  readonly nodeIds: readonly string[];
  /**
   * Host names and addresses to include in every node's certificates, in addition to those in the certificate profiles.
   */
  readonly hosts: readonly string[];
  readonly profiles: Profiles;
  /** Validity period for node certificates. Defaults to the period in each certificate profile. */
  readonly validityMs: number | undefined;
  readonly now: Date;
}

export function nodeDirectory(directory: string, nodeId: string): string {
  return join(directory, 'nodes', nodeId);
}

/** Lists the per-node directories, sorted. */
export async function listNodeDirectories(directory: string): Promise<string[]> {
  const parent = join(directory, 'nodes');
  const entries = await readdir(parent, { withFileTypes: true }).catch((error: unknown) => {
    if (errnoCodeOf(error) === 'ENOENT') return [];
    throw toFileError(error, 'read', parent);
  });
  const names = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  return names.sort().map((name) => join(parent, name));
}

/** Writes a public file to the directory and to each node directory. Resolves with the paths that changed. */
export async function publishFile(
  directory: string,
  name: string,
  createText: () => Promise<string> | string,
): Promise<string[]> {
  const made = new Set<string>();
  const original = join(directory, name);
  for (const folder of [directory, ...(await listNodeDirectories(directory))]) {
    const path = join(folder, name);
    await changeFile(
      () => readBytes(path).catch(ignoreMissingFile),
      async (old) => {
        // Copy from the original, to which another process may have added since.
        const text = Buffer.from(await (path === original ? createText() : readBytes(original)));
        if (old?.equals(text)) return undefined;
        made.add(path);
        return { path, text, access: 'public', ifPresent: 'replace' };
      },
    );
  }
  return [...made];
}

/**
 * Creates the CA, root client certificate, access rules and gossip key, plus a self-contained directory for each node.
 * Node directories never contain the CA key. Existing files are kept.
 */
export async function createNodeDirectories(set: NodeSet): Promise<GeneratedFiles> {
  // Validate all names before writing any file.
  set.nodeIds.forEach(checkDirectoryName);
  set.hosts.forEach(toSubjectAltName);
  await rejectSecondCa(set.directory);
  const shared = await createIdentitySet({ ...set, nodeId: '' }, ['root-client']);
  const files = { made: [...shared.made], kept: [...shared.kept] };
  for (const nodeId of new Set(set.nodeIds)) await populateDirectory(set, nodeId, files);
  return files;
}

function checkDirectoryName(nodeId: string): void {
  checkNodeName(nodeId);
  if (nodeId !== '.' && nodeId !== '..') return;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `node name "${nodeId}" cannot be used as a directory name`,
  );
}

/** Prevents creating a second CA, since nodes with different CAs would reject each other. */
async function rejectSecondCa(directory: string): Promise<void> {
  const { certificate } = certificatePaths({ directory, base: authorityBase });
  const [folder] = await listNodeDirectories(directory);
  if (folder === undefined || (await isPresent(certificate))) return;
  throw new MokvError(
    'CONFIG',
    `${certificate} is missing, but the certificates in ${folder} were issued by that CA`,
    {
      hint: 'restore the CA, or use a different --dir for a new cluster',
    },
  );
}

async function populateDirectory(
  set: NodeSet,
  nodeId: string,
  { made, kept }: { readonly made: string[]; readonly kept: string[] },
): Promise<void> {
  const folder = nodeDirectory(set.directory, nodeId);
  for (const identity of identitiesOf(nodeId, set.hosts)) {
    const place = { directory: folder, base: identity.type };
    const { certificate, key } = certificatePaths(place);
    if ((await isPresent(certificate)) && (await isPresent(key))) {
      kept.push(key, certificate);
      continue;
    }
    const profile = set.profiles[identity.type];
    const issued = await issueIdentity(await readAuthority(set.directory), identity, {
      profile: { ...profile, validityMs: set.validityMs ?? profile.validityMs },
      now: set.now,
    });
    await makePrivateDirectory(folder);
    // Replace a lone certificate or key left by an interrupted run.
    made.push(...(await writeCertificateAndKey(place, issued, 'replace')));
  }
  const hasList = await isPresent(join(set.directory, crlName));
  for (const name of [`${authorityBase}.pem`, ...plainFileNames, ...(hasList ? [crlName] : [])]) {
    const path = join(folder, name);
    if (await isPresent(path)) {
      kept.push(path);
      continue;
    }
    const text = await readBytes(join(set.directory, name));
    const access = name === 'gossip.key' ? 'private' : 'public';
    await writeNewFile({ path, text, access, ifPresent: 'refuse' });
    made.push(path);
  }
}

/**
 * Returns the identities for a node's certificates. The server certificate includes the node name as a hostname,
 * because third-party clients often connect by that name and verify it against the certificate.
 */
function identitiesOf(nodeId: string, hosts: readonly string[]): Identity[] {
  return [
    { type: 'server', hosts: isHostName(nodeId) ? [nodeId, ...hosts] : hosts },
    { type: 'peer', nodeId, hosts },
  ];
}
