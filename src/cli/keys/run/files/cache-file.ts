import { isDeepStrictEqual } from 'node:util';
import { resolveConnection } from '../../../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { wrapError } from '../../../../shared/failures.ts';
import { privateMode } from '../../../../shared/files/replace-files.ts';
import type { SmallFile } from '../../../../shared/files/small-file.ts';
import type { Run } from '../../../command-context.ts';
import type { RunOptions } from '../run-options.ts';
import type { Keys } from '../watched-keys.ts';
import { readOutput, replaceFiles } from './output-files.ts';

/**
 * Every cache file starts with this text. It is checked before writing, so that a mistyped --cache path can't overwrite
 * an unrelated file.
 */
const fileHeader = '{"mokv_run_cache":';

interface Content {
  readonly source: unknown;
  readonly revision: number;
  readonly keys: readonly (readonly [key: string, name: string, base64: string])[];
}

/** Caches the last accepted keys so the program can start while the cluster is unreachable. */
export class CacheFile {
  readonly #path: string;
  /** Identifies the cluster and prefixes, so a staging cache is never used to start a production program. */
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

  async save({ revision, entries }: Keys): Promise<void> {
    const keys = entries.map(
      ({ key, name, value }) => [key, name, value.toString('base64')] as const,
    );
    const content: Content = { source: this.#source, revision, keys };
    const bytes = Buffer.from(`${fileHeader}${JSON.stringify(content)}}\n`);
    const { path, old } = await readOutput(this.#path);
    // Check again that the target is a cache file, because a symlink may have been retargeted since startup.
    checkCache(old, this.#path);
    await replaceFiles([{ path, old, bytes, mode: privateMode, isPrivate: true, isChanged: true }]);
  }

  /** Loads the cached keys. If the cache is unusable, rethrows `failure` with a hint explaining why. */
  async load(failure: MokvError): Promise<Keys> {
    const unusable = (why: string): MokvError =>
      wrapError(failure, { hint: `the cache file ${this.#path} ${why}` });
    const file = await readCache(this.#path);
    if (file === undefined)
      throw unusable('will be created by the first run that reaches the cluster');
    if (file.stats.uid !== process.getuid?.() || (file.stats.mode & 0o022) !== 0) {
      throw unusable('was ignored because another user can write to it');
    }
    const copy = parseCache(file.bytes);
    if (copy === undefined) throw unusable('is corrupt');
    if (isDeepStrictEqual(copy.source, this.#source)) return copy;
    throw unusable('was written for different prefixes or endpoints');
  }
}

async function readCache(path: string): Promise<SmallFile | undefined> {
  const { old } = await readOutput(path);
  checkCache(old, path);
  return old?.bytes.length ? old : undefined;
}

function checkCache(file: SmallFile | undefined, path: string): void {
  if (!file || fileHeader.startsWith(file.bytes.toString('utf8', 0, fileHeader.length))) return;
  throw new MokvError('USAGE', `${path} exists but is not a valid --cache file`, {
    hint: 'remove the file or choose a different path',
  });
}

function parseCache(bytes: Buffer): (Keys & Pick<Content, 'source'>) | undefined {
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
