import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../shared/errors.ts';
import { exists, type ReadFile, writeDataFile } from './directory.ts';
import { corrupt, diskError, isMissing } from './disk-error.ts';

export function nodeFileIn(dataDir: string): string {
  return join(dataDir, 'node.json');
}

/**
 * Rejects like checkNodeFile if the data belongs to another node. A start calls this first and
 * changes nothing before. Otherwise a node with a wrong name, such as a container with a new host
 * name, would get an error about certificates for that name, or would create some.
 */
export async function refuseForeignData(dataDir: string, nodeId: string): Promise<void> {
  const path = nodeFileIn(dataDir);
  try {
    if (await checkNodeFile(path, nodeId)) return;
    if (!(await exists(join(dataDir, 'raft', 'stable')))) return;
  } catch (error) {
    throw diskError(path, error);
  }
  // The node would begin empty beside the data, and seem to have lost it.
  throw new MokvError('CONFIG', `${dataDir} holds the data of mökv, which mokv does not open`, {
    hint: 'give another --data-dir, and join the running cluster or import its keys (docs/from-mokv.md)',
  });
}

/**
 * Returns the name of the node that owns the data. Undefined if no node was ever ready there.
 * Throws CORRUPT.
 */
export async function ownerOfData(dataDir: string): Promise<string | undefined> {
  const path = nodeFileIn(dataDir);
  const fields = await readFields(path).catch((error: unknown) => {
    throw diskError(path, error);
  });
  return fields?.nodeId;
}

/**
 * The content of node.json: the owner of the directory, and what a program must know to read it.
 * `format` is the newest cluster version that the log may hold. A first start writes this file
 * last, so a directory without it was never ready.
 */
interface NodeFields {
  readonly format: number;
  readonly nodeId: string;
  readonly created: string;
}

export async function writeNodeFile(path: string, nodeId: string): Promise<void> {
  const created = new Date().toISOString();
  await writeFields(path, { format: clusterVersions.first, nodeId, created });
}

/**
 * Returns false when there is no such file. Throws CONFIG when it belongs to another node or to a
 * newer mokv, and CORRUPT when it is damaged.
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
      hint: `this mokv reads up to format ${clusterVersions.current}: start the newer one`,
    });
  }
  if (fields.nodeId !== nodeId) throw otherNode(path, { owner: fields.nodeId, nodeId });
  return true;
}

/**
 * Raises the format of the directory before anything is written that older programs would
 * misunderstand. They refuse to start then.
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

  /** Whether the directory may already hold data of this cluster version. */
  allows(version: number): boolean {
    return version <= this.#format;
  }

  async raise(version: number): Promise<void> {
    if (this.allows(version)) return;
    const fields = await readFields(this.#path);
    if (fields === undefined) throw corrupt(this.#path, 'is gone while the node runs');
    await writeFields(this.#path, { ...fields, format: version });
    this.#format = version;
  }
}

export function otherNode(
  path: string,
  { owner, nodeId }: { readonly owner: string; readonly nodeId: string },
): MokvError {
  const message = `${path}: the data is of node ${JSON.stringify(owner)}, and node-name is ${nodeId}`;
  return new MokvError('CONFIG', message, {
    hint: `start with --node-name ${owner} to go on with it; a further node needs a data-dir of its own`,
  });
}

async function writeFields(path: string, fields: NodeFields): Promise<void> {
  await writeDataFile(path, `${JSON.stringify(fields, undefined, 2)}\n`);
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
    if (typeof nodeId === 'string' && typeof format === 'number' && format >= 1) {
      return { format, nodeId, created };
    }
  }
  throw corrupt(path, 'format or nodeId is missing or damaged');
}

function parseJson(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw corrupt(path, 'is not JSON any more', error);
  }
}
