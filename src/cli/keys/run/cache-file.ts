import { isDeepStrictEqual } from 'node:util';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../../shared/errors.ts';
import { isMissingFile } from '../../../shared/file-error.ts';
import { replaceFiles } from '../../../shared/replace-files.ts';
import { readSmallFile, type SmallFile } from '../../../shared/small-file.ts';
import type { Run } from '../../command-context.ts';
import { reworded } from '../../errors.ts';
import type { Keys } from './followed-keys.ts';
import type { RunOptions } from './run-options.ts';

const limits = { bytesMax: 256 * 1024 * 1024 } as const;

/** How the file begins. A mistyped path must not cost the user another file. */
const beginning = '{"mokv_run_cache":';

interface Content {
  readonly source: unknown;
  readonly revision: number;
  readonly keys: readonly (readonly [key: string, name: string, base64: string])[];
}

/** The last keys that were accepted, for a start while the cluster is away. */
export class CacheFile {
  readonly #path: string;
  /** The cluster and the prefixes: the keys of staging must not start a program of production. */
  readonly #source: object;

  private constructor(path: string, source: object) {
    this.#path = path;
    this.#source = source;
  }

  static async open({ environment, options }: Run<RunOptions>, path: string): Promise<CacheFile> {
    const { clusterId, endpoints } = await resolveConnection(environment, options);
    await readCache(path);
    const cluster = clusterId ?? endpoints.value.toSorted();
    return new CacheFile(path, { cluster, prefixes: options.prefix });
  }

  save({ revision, entries }: Keys): Promise<void> {
    const keys = entries.map(
      ({ key, name, value }) => [key, name, value.toString('base64')] as const,
    );
    const content: Content = { source: this.#source, revision, keys };
    return replaceFiles({ path: this.#path, content: `${beginning}${JSON.stringify(content)}}\n` });
  }

  /** Without a copy that can be trusted, it throws the failure of the cluster, and says why. */
  async load(failure: MokvError): Promise<Keys> {
    const unusable = (why: string): MokvError =>
      reworded(failure, { hint: `the copy in ${this.#path} ${why}` });
    const file = await readCache(this.#path);
    if (file === undefined) throw unusable('is made by the first start that reaches the cluster');
    if (file.stats.uid !== process.getuid?.() || (file.stats.mode & 0o022) !== 0) {
      throw unusable('is not used, because another user can write it');
    }
    const copy = parsed(file.bytes);
    if (copy === undefined) throw unusable('is damaged');
    if (isDeepStrictEqual(copy.source, this.#source)) return copy;
    throw unusable('is of other prefixes or other endpoints');
  }
}

async function readCache(path: string): Promise<SmallFile | undefined> {
  const file = await readSmallFile(path, { ...limits, isRegular: true }).catch((error: unknown) => {
    if (!isMissingFile(error)) throw error;
  });
  if (!file || file.bytes.length === 0) return undefined;
  if (beginning.startsWith(file.bytes.toString('utf8', 0, beginning.length))) return file;
  throw new MokvError('USAGE', `${path} was not written by --cache`, {
    hint: 'name another file, or remove it',
  });
}

function parsed(bytes: Buffer): (Keys & Pick<Content, 'source'>) | undefined {
  try {
    const { source, revision, keys }: Content = JSON.parse(bytes.toString()).mokv_run_cache;
    const entries = keys.map(([key, name, text]) => ({
      key,
      name,
      value: Buffer.from(text, 'base64'),
    }));
    return { source, revision, entries };
  } catch {
    return undefined;
  }
}
