import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeIdOfCertificate } from '../../pki/certificate-names.ts';
import { readChain } from '../../pki/inspect-certificate.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { configKeyNames, tlsFileKeys } from '../config/config-keys.ts';
import { describeSource } from '../config/config-source.ts';
import type { LoadedConfig } from '../config/load-config.ts';
import { isClustered } from '../config/managed-config.ts';
import {
  applyChanges,
  changeManagedFile,
  isRemembering,
  type ManagedFile,
  managedFileIn,
  readManagedFile,
  updateManagedFile,
} from '../config/managed-file.ts';
import type { ManagedConfig } from '../config/node-config.ts';
import type { Logger } from '../runtime/logger.ts';
import { localEndpoint } from '../security/managed/managed-directory.ts';
import { readSigner, wantedHosts } from '../security/managed/own-certificates.ts';
import { exists } from '../storage/directory.ts';
import { readDataOwner } from '../storage/node-file.ts';
import { checkEmptyInputs, checkPathsAndAddresses, prepareStart } from './prepare-start.ts';

export interface InitResult {
  readonly hasNewAuthority: boolean;
  /** Whether the directory held an existing node's certificates, but not yet its settings. */
  readonly isConversion: boolean;
  readonly hasData: boolean;
  readonly file: ManagedFile;
}

/** Implements `mokv init`: prepares a managed node's cert-dir. Safe to repeat, and to run while the node is running. */
export async function initNode(loaded: LoadedConfig, log: Logger): Promise<InitResult> {
  const { config } = loaded;
  const managed = await requireManageable(loaded);
  const { directory } = managed;
  const before = await readManagedFile(directory);
  const isFirstNode = !isClustered(before) && !joinsOthers(loaded);
  // Unlike `mokv serve`, also generate the files for a node with a config file.
  const prepared = { ...loaded, provisionDirectory: isFirstNode ? directory : undefined };
  const hasNewAuthority = !(await exists(join(directory, 'ca.pem')));
  await checkPathsAndAddresses(loaded, log);
  if (isFirstNode) await checkEmptyInputs(loaded);
  if (!hasNewAuthority) await requireSigner(directory);
  else if (isFirstNode) await prepareStart(prepared, log);
  else throw missingAuthorityError(directory);
  const hasData = (await readDataOwner(config.dataDir)) !== undefined;
  const facts = { isFirstNode, hasNewAuthority, hasData };
  let replaced = before;
  let file = planFile(loaded, managed, before, facts);
  await changeManagedFile(directory, (current) => {
    replaced = current;
    file = planFile(loaded, managed, current, facts);
    return file;
  });
  await prepareStart(prepared, log).catch(async (error: unknown) => {
    await undo(directory, file, replaced);
    throw error;
  });
  return {
    hasNewAuthority,
    isConversion: !hasNewAuthority && !isRemembering(before),
    hasData,
    file,
  };
}

/** Applies the command's settings to the current file, which a running node may have changed since it was loaded. */
function planFile(
  { config, sources }: LoadedConfig,
  managed: ManagedConfig,
  current: ManagedFile | undefined,
  {
    isFirstNode,
    hasNewAuthority,
    hasData,
  }: Record<'isFirstNode' | 'hasNewAuthority' | 'hasData', boolean>,
): ManagedFile {
  const chosen = configKeyNames.filter((key) => {
    const source = sources[key];
    const isRemembered = source.type === 'file' && source.path === managedFileIn(managed.directory);
    return key in managed.settings && source.type !== 'default' && !isRemembered;
  });
  const seeds = sources['start-join-addrs'].type === 'file' ? [] : config.startJoinAddresses;
  const file: ManagedFile = {
    ...current,
    settings: {
      ...managed.settings,
      ...current?.settings,
      ...Object.fromEntries(chosen.map((key) => [key, managed.settings[key]])),
    },
    members: [...new Set([...(current?.members ?? []), ...seeds.map(formatHostPort)])],
    mayBootstrap: isFirstNode && !hasData,
    // A running node keeps its address until it restarts.
    endpoint: (hasData && current?.endpoint) || localEndpoint(config),
  };
  return hasNewAuthority ? { ...file, addedHosts: wantedHosts({ managed, file }) } : file;
}

/** Takes back a failed command's changes. A node's own changes stay, unless it made them because it was converted. */
function undo(directory: string, written: ManagedFile, before: ManagedFile | undefined) {
  if (before === undefined) return rm(managedFileIn(directory));
  if (!isRemembering(before)) return updateManagedFile(directory, () => before);
  return updateManagedFile(directory, (current) => ({
    ...applyChanges(written, before, current),
    settings: applyChanges(written.settings, before.settings, current.settings),
  }));
}

/** Returns the name that an existing node was started with, according to its data or its peer certificate. */
export async function findExistingName({ values }: LoadedConfig): Promise<string | undefined> {
  return (await readDataOwner(values['data-dir'])) ?? readPeerName(values['cert-dir']);
}

async function readPeerName(directory: string): Promise<string | undefined> {
  const [certificate] = await readChain(join(directory, 'peer.pem')).catch(() => []);
  return certificate && nodeIdOfCertificate(certificate);
}

function joinsOthers({ config }: LoadedConfig): boolean {
  const { founders, nodeName, startJoinAddresses, nonVoter } = config;
  if (founders.length > 0) return founders.some((name) => name !== nodeName);
  return startJoinAddresses.length > 0 || nonVoter;
}

async function requireManageable({
  config,
  values,
  sources,
}: LoadedConfig): Promise<ManagedConfig> {
  const excluding = ['insecure', 'statefulset', ...tlsFileKeys] as const;
  const key = excluding.find((one) => sources[one].type !== 'default' && values[one]);
  if (key !== undefined) {
    throw new MokvError(
      'CONFIG',
      `a node with ${key} cannot manage its own certificates (${describeSource(sources[key], key)})`,
      {
        hint: `remove ${key}, or run 'mokv serve' without 'mokv init'`,
      },
    );
  }
  const { managed, nodeName } = config;
  const directory = values['cert-dir'];
  const remembered = (await readManagedFile(directory))?.settings['node-name'];
  const owner = remembered ?? (await readPeerName(directory)) ?? nodeName;
  if (managed !== undefined && owner === nodeName) return managed;
  throw new MokvError('CONFIG', `${directory} belongs to node ${owner}, not ${nodeName}`, {
    hint: `give each node its own --cert-dir; to rename a node that has never started, delete peer.pem and managed.yaml`,
  });
}

async function requireSigner(directory: string): Promise<void> {
  await readSigner(directory).catch((cause: unknown) => {
    throw new MokvError('CONFIG', `a managed node needs the CA key: ${messageOf(cause)}`, {
      hint: `copy this cluster's ca-key.pem to ${directory}, readable only by the node's user; anyone who can read it controls the cluster`,
      cause,
    });
  });
}

function missingAuthorityError(directory: string): MokvError {
  return new MokvError(
    'CONFIG',
    `this node is set up to join other nodes, but ${directory} does not contain their CA`,
    {
      hint: "run 'mokv invite' on a member and pass its token to --join; for a first node, remove founders, start-join-addrs and non-voter",
    },
  );
}
