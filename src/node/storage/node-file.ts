import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../shared/errors.ts';
import { sh } from '../../shared/text/hint.ts';
import { exists, type ReadFile, writeDataFile } from './directory.ts';
import { corrupt, diskError, isMissing } from './disk-error.ts';

export function nodeFileIn(dataDir: string): string {
  return join(dataDir, 'node.json');
}

/**
 * Rejects like checkNodeFile if the data belongs to another node. Startup calls this before changing anything.
 * Otherwise a misnamed node, such as a container with a new hostname, would report a certificate error or generate
 * certificates for the wrong name.
 */
export async function rejectForeignData(dataDir: string, nodeId: string): Promise<void> {
  const path = nodeFileIn(dataDir);
  try {
    if (await checkNodeFile(path, nodeId)) return;
    if (!(await exists(join(dataDir, 'raft', 'stable')))) return;
  } catch (error) {
    throw diskError(path, error);
  }
  // Fail instead of starting empty next to Go mökv's data, which would look like data loss.
  throw new MokvError('CONFIG', `${dataDir} contains mökv data, which mokv cannot open`, {
    hint: 'use a different --data-dir, then join the running cluster or import its keys (docs/from-mokv.md)',
  });
}

/**
 * Returns the name of the node that owns the data, or undefined if the directory was never initialized. Throws CORRUPT.
 */
export async function readDataOwner(dataDir: string): Promise<string | undefined> {
  const path = nodeFileIn(dataDir);
  const fields = await readFields(path).catch((error: unknown) => {
    throw diskError(path, error);
  });
  return fields?.nodeId;
}

/**
 * The contents of node.json: the directory's owner and format. `format` is the highest cluster version the log may
 * contain. The first start writes this file last, so a directory without it was never fully initialized.
 */
interface NodeFields {
  readonly format: number;
  readonly nodeId: string;
  readonly created: string;
  /** Tells this directory from others of the same node (raft/membership/directory.ts). Absent in 0.4 and earlier. */
  readonly directoryId: string | undefined;
}

export async function writeNodeFile(path: string, nodeId: string): Promise<void> {
  const created = new Date().toISOString();
  await writeFields(path, {
    format: clusterVersions.first,
    nodeId,
    created,
    directoryId: newDirectoryId(),
  });
}

/** Returns the directory's ID, and first assigns one if `isNew` or the directory is from 0.4 and earlier. */
export async function ensureDirectoryId(path: string, isNew: boolean): Promise<string> {
  const fields = await requireFields(path);
  if (fields.directoryId !== undefined && !isNew) return fields.directoryId;
  const directoryId = newDirectoryId();
  await writeFields(path, { ...fields, directoryId });
  return directoryId;
}

/** Has the format of a cluster ID, because `set-aside` accepts both. */
function newDirectoryId(): string {
  return randomBytes(8).toString('hex');
}

/**
 * Returns false if the file does not exist. Throws CONFIG if it belongs to another node or a newer mokv, and CORRUPT if
 * it is invalid.
 */
export async function checkNodeFile(
  path: string,
  nodeId: string,
  read?: ReadFile,
): Promise<boolean> {
  const fields = await readFields(path, read);
  if (fields === undefined) return false;
  if (fields.format > clusterVersions.current) {
    throw new MokvError('CONFIG', `${path}: written by a newer mokv (format ${fields.format})`, {
      hint: `this version supports up to format ${clusterVersions.current}; run the newer version`,
    });
  }
  if (fields.nodeId !== nodeId) throw wrongNodeError(path, { owner: fields.nodeId, nodeId });
  return true;
}

/**
 * The data directory's format version. It is raised before writing data that older mokv versions would misread, so that
 * those versions fail to start instead.
 */
export class DirectoryFormat {
  readonly #path: string;
  #format: number;

  private constructor(path: string, format: number) {
    this.#path = path;
    this.#format = format;
  }

  static async of(path: string): Promise<DirectoryFormat> {
    const fields = await readFields(path);
    return new DirectoryFormat(path, fields?.format ?? clusterVersions.first);
  }

  /** Whether data for this cluster version can be written without first raising the directory's format version. */
  allows(version: number): boolean {
    return version <= this.#format;
  }

  async raise(version: number): Promise<void> {
    if (this.allows(version)) return;
    await writeFields(this.#path, { ...(await requireFields(this.#path)), format: version });
    this.#format = version;
  }
}

export function wrongNodeError(
  path: string,
  { owner, nodeId }: { readonly owner: string; readonly nodeId: string },
): MokvError {
  const message = `${path}: the data belongs to node ${JSON.stringify(owner)}, but node-name is ${nodeId}`;
  return new MokvError('CONFIG', message, {
    hint: `start with ${sh`--node-name=${owner}`} to use this data; each additional node needs its own data-dir`,
  });
}

async function writeFields(path: string, fields: NodeFields): Promise<void> {
  await writeDataFile(path, `${JSON.stringify(fields, undefined, 2)}\n`);
}

async function requireFields(path: string): Promise<NodeFields> {
  const fields = await readFields(path);
  if (fields === undefined) throw corrupt(path, 'file disappeared while the node was running');
  return fields;
}

async function readFields(
  path: string,
  read: ReadFile = readFile,
): Promise<NodeFields | undefined> {
  const bytes = await read(path).catch((error: unknown) => {
    if (isMissing(error)) return undefined;
    throw error;
  });
  if (bytes === undefined) return undefined;
  const fields = parseJson(path, bytes.toString());
  if (typeof fields === 'object' && fields !== null && 'format' in fields && 'nodeId' in fields) {
    const { format, nodeId } = fields;
    const created = 'created' in fields ? String(fields.created) : '';
    const directoryId = 'directoryId' in fields ? String(fields.directoryId) : undefined;
    if (typeof nodeId === 'string' && typeof format === 'number' && format >= 1) {
      return { format, nodeId, created, directoryId };
    }
  }
  throw corrupt(path, 'format or nodeId is missing or invalid');
}

function parseJson(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw corrupt(path, 'invalid JSON', error);
  }
}
