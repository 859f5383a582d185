import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { createIdentitySet } from '../../../pki/identity-set.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { createTemporaryDirectory } from '../../../shared/files/temporary-directory.ts';
import { parsePort } from '../../../shared/net/host-port.ts';
import { freePorts } from '../../../shared/net/listen.ts';
import type { Shutdown } from '../../runtime/shutdown.ts';
import { readDataOwner } from '../../storage/node-file.ts';
import type { EmbeddedNodeOptions } from './options.ts';
import { type EmbeddedNode, runNode } from './run-node.ts';

const limits = {
  attempts: 8,
} as const;

/**
 * The node name for a new data directory. A constant is used because the host name may change between runs. An existing
 * data directory keeps its saved node name.
 */
const defaultNodeName = 'embedded';

/** Runs a single-node cluster on loopback, with all of its files in one directory. */
export async function runSingleNode(
  shutdown: Shutdown,
  { port = 0, dataDir, ...options }: EmbeddedNodeOptions,
): Promise<EmbeddedNode> {
  const isNew = dataDir === undefined;
  const home = isNew ? await temporaryDirectory(shutdown) : resolve(dataDir);
  const directory = join(home, '.mokv');
  if (isNew) await writeTemporaryIdentity(directory, defaultNodeName);
  const name = (await readDataOwner(join(directory, 'data'))) ?? defaultNodeName;
  const portFile = join(directory, 'port');
  const isLogWanted = (options.logger ?? options.logFileDescriptor) !== undefined;
  return withFreePorts(await readSavedPort(portFile), async (freePort, gossipPort) => {
    const rpcPort = port || freePort;
    const flags = {
      'node-name': name,
      'rpc-port': `${rpcPort}`,
      'bind-addr': `127.0.0.1:${gossipPort}`,
      'metrics-port': '0',
      'log-level': isLogWanted ? 'info' : 'warn',
    };
    const node = await runNode(shutdown, { ...options, flags, home, isNew, isAlone: true });
    // Save the port so that the next start can reuse it. A node whose port has changed must first check that no other
    // node is running on its old port, which delays startup.
    if (!isNew) await writeFile(portFile, `${rpcPort}\n`);
    return node;
  });
}

async function temporaryDirectory(shutdown: Shutdown): Promise<string> {
  const path = await createTemporaryDirectory('mokv-');
  shutdown.add(() => rm(path, { recursive: true, force: true }));
  await mkdir(join(path, '.mokv'));
  return path;
}

/** Reads the port saved by the previous run, if any. */
async function readSavedPort(file: string): Promise<number | undefined> {
  const text = await readSmallText(file).catch(() => '');
  return parsePort(text.trim()) || undefined;
}

interface IdentityFile {
  readonly name: string;
  readonly text: string;
}

let cachedFiles: Promise<readonly IdentityFile[]> | undefined;

/**
 * Writes certificates, access rules and a gossip key for a temporary node. Generating them dominates startup time, so
 * all temporary nodes in the process share one set.
 */
async function writeTemporaryIdentity(directory: string, nodeId: string): Promise<void> {
  cachedFiles ??= generateFiles(directory, nodeId).catch((error: unknown) => {
    cachedFiles = undefined;
    throw error;
  });
  const files = await cachedFiles;
  const write = ({ name, text }: IdentityFile) =>
    writeFile(join(directory, name), text, { mode: 0o600 });
  await Promise.all(files.map(write));
}

async function generateFiles(directory: string, nodeId: string): Promise<readonly IdentityFile[]> {
  const set = { directory, nodeId, hosts: ['127.0.0.1'], profiles: builtInProfiles };
  const { made: paths } = await createIdentitySet({ ...set, now: new Date(), isTemporary: true });
  const read = async (path: string): Promise<IdentityFile> => ({
    name: basename(path),
    text: await readSmallText(path),
  });
  return Promise.all(paths.map(read));
}

/**
 * Calls `start` with two free ports, using `preferred` as the first if set. Retries with new ports if another process
 * binds one first.
 */
export async function withFreePorts<Result>(
  preferred: number | undefined,
  start: (first: number, second: number) => Promise<Result>,
): Promise<Result> {
  for (let attempt = 1; ; attempt += 1) {
    const [free = 0, second = 0] = await freePorts(2);
    const first = attempt === 1 && preferred !== undefined ? preferred : free;
    try {
      return await start(first, second);
    } catch (error) {
      const taken = takenPort(error);
      if ((taken !== first && taken !== second) || attempt === limits.attempts) throw error;
    }
  }
}

function takenPort(error: unknown): number | undefined {
  if (!Error.isError(error)) return undefined;
  const { cause } = error;
  if (errnoCodeOf(cause) !== 'EADDRINUSE') return undefined;
  return (cause as NodeJS.ErrnoException & { readonly port?: number }).port;
}
