import { isDeepStrictEqual } from 'node:util';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { privateMode } from '../../shared/files/replace-files.ts';
import type { ValueType } from '../../shared/keys/value-type.ts';
import { entriesFrom, type Keys } from '../keys/key-entries.ts';
import { type ListMode, mergeLayers } from '../keys/merge-layers.ts';
import { readOutput, replaceFiles } from './output-files.ts';

/**
 * Every cache file starts with this text. It is checked before writing, so that a mistyped path can't overwrite
 * an unrelated file.
 */
const fileHeader = '{"mokv_run_cache":';

/** What the keys depend on, so that a staging cache is never used to start a production program. */
interface Source {
  readonly cluster: unknown;
  readonly prefixes: readonly string[];
  readonly lists: ListMode;
}

interface Content {
  readonly source: unknown;
  readonly revision: number;
  readonly keys: readonly (readonly [
    key: string,
    name: string,
    base64: string,
    ValueType | null,
  ])[];
}

/** Caches the last accepted keys so the program can start while the cluster is unreachable. */
export class CacheFile {
  readonly #path: string;
  readonly #source: Source;

  private constructor(path: string, source: Source) {
    this.#path = path;
    this.#source = source;
  }

  static async open(path: string, source: Source): Promise<CacheFile> {
    await readCache(path);
    return new CacheFile(path, source);
  }

  async save({ revision, entries }: Keys): Promise<void> {
    const keys = entries.map(
      (one) => [one.key, one.name, one.value.toString('base64'), one.valueType ?? null] as const,
    );
    const content: Content = { source: this.#source, revision, keys };
    const bytes = Buffer.from(`${fileHeader}${JSON.stringify(content)}}\n`);
    // Check again that the target is a cache file, because a symlink may have been retargeted since startup.
    const { path, old } = await readCache(this.#path);
    await replaceFiles([{ path, old, bytes, mode: privateMode, isPrivate: true, isChanged: true }]);
  }

  /** Loads the cached keys. If the cache is unusable, rethrows `failure` with a hint explaining why. */
  async load(failure: MokvError): Promise<Keys> {
    const unusable = (why: string): MokvError =>
      wrapError(failure, { hint: `the cache file ${this.#path} ${why}` });
    const { old: file } = await readCache(this.#path);
    if (!file?.bytes.length)
      throw unusable('will be created by the first run that reaches the cluster');
    if (file.stats.uid !== process.getuid?.() || (file.stats.mode & 0o022) !== 0) {
      throw unusable('was ignored because another user can write to it');
    }
    const copy = parseCache(file.bytes);
    if (copy === undefined) throw unusable('is corrupt');
    if (isDeepStrictEqual(copy.source, this.#source)) return copy;
    const { lists, ...source } = this.#source;
    if (!isDeepStrictEqual(copy.source, source))
      throw unusable('was written for different prefixes, list flags or endpoints');
    // 0.6.0 recorded no list mode, and merged by index.
    const layers = source.prefixes.map((prefix) => entriesFrom(prefix, copy.entries));
    return { ...copy, entries: mergeLayers(layers, lists) };
  }
}

async function readCache(path: string): ReturnType<typeof readOutput> {
  const found = await readOutput(path);
  const start = found.old?.bytes.toString('utf8', 0, fileHeader.length) ?? '';
  if (fileHeader.startsWith(start)) return found;
  throw new MokvError('USAGE', `${path} exists but is not a valid --cache file`, {
    hint: 'remove the file or choose a different path',
  });
}

function parseCache(bytes: Buffer): (Keys & Pick<Content, 'source'>) | undefined {
  try {
    const { source, revision, keys }: Content = JSON.parse(bytes.toString()).mokv_run_cache;
    const entries = keys.map(([key, name, text, type]) => ({
      key,
      name,
      value: Buffer.from(text, 'base64'),
      valueType: type ?? undefined,
    }));
    return { source, revision, entries, sections: [] };
  } catch {
    return undefined;
  }
}
