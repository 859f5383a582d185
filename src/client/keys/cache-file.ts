import { isDeepStrictEqual } from 'node:util';
import { MokvError } from '../../shared/errors.ts';
import { absolutePath } from '../../shared/files/follow-links.ts';
import { limits, readOutput, replaceOutputs } from '../../shared/files/outputs/replace-outputs.ts';
import { privateMode } from '../../shared/files/replace-files.ts';
import type { TypedKey, ValueType } from '../../shared/keys/value-type.ts';

/**
 * Every cache file starts with this text. It is checked before writing, so that a mistyped path can't overwrite
 * an unrelated file.
 */
const fileHeader = '{"mokv_run_cache":';

export interface CachedKeys {
  /** The cluster that the keys came from, since the same endpoints may later serve another. */
  readonly clusterId?: string | undefined;
  readonly revision: number;
  readonly entries: readonly (TypedKey & { readonly name: string; readonly value: Buffer })[];
}

interface Content extends Omit<CachedKeys, 'entries'> {
  readonly source: object;
  readonly keys: readonly (readonly [
    key: string,
    name: string,
    base64: string,
    ValueType | null,
  ])[];
}

/** Caches the last accepted keys so that a program can start while the cluster is unreachable. */
export class CacheFile {
  readonly #path: string;
  readonly #source: object;

  private constructor(path: string, source: object) {
    this.#path = path;
    this.#source = source;
  }

  /** `source` is what the keys depend on, so that a staging cache is never used to start a production program. */
  static async open(path: string, source: object): Promise<CacheFile> {
    await readCache(path);
    return new CacheFile(absolutePath(path), source);
  }

  async save({ clusterId, revision, entries }: CachedKeys): Promise<void> {
    const keys = entries.map(
      (one) => [one.key, one.name, one.value.toString('base64'), one.valueType ?? null] as const,
    );
    const content: Content = { source: this.#source, clusterId, revision, keys };
    const bytes = Buffer.from(`${fileHeader}${JSON.stringify(content)}}\n`);
    if (bytes.length > limits.bytesMax)
      throw new MokvError('CONFIG', `${this.#path} would be larger than ${limits.bytesMax} bytes`);
    // Check again that the target is a cache file, because a symlink may have been retargeted since startup.
    const { path, old } = await readCache(this.#path);
    await replaceOutputs([
      { path, old, bytes, mode: privateMode, isPrivate: true, isChanged: true },
    ]);
  }

  /** Resolves with the cached keys, or with a hint that explains why they are unusable. */
  async load(): Promise<(CachedKeys & Pick<Content, 'source'>) | string> {
    const unusable = (why: string): string => `the cache file ${this.#path} ${why}`;
    const { old: file } = await readCache(this.#path);
    if (!file?.bytes.length)
      return unusable('will be created by the first run that reaches the cluster');
    if (file.stats.uid !== process.getuid?.() || (file.stats.mode & 0o022) !== 0) {
      return unusable('was ignored because another user can write to it');
    }
    const copy = parseCache(file.bytes);
    if (copy === undefined) return unusable('is corrupt');
    // An older release may have recorded fewer settings.
    if (isDeepStrictEqual({ ...this.#source, ...copy.source }, this.#source)) return copy;
    return unusable('was written for different prefixes, list flags or endpoints');
  }
}

async function readCache(path: string): ReturnType<typeof readOutput> {
  const found = await readOutput(path);
  const start = found.old?.bytes.toString('utf8', 0, fileHeader.length) ?? '';
  if (fileHeader.startsWith(start)) return found;
  throw new MokvError('USAGE', `${path} exists but is not a mokv cache file`, {
    hint: 'remove the file or choose a different path',
  });
}

function parseCache(bytes: Buffer): (CachedKeys & Pick<Content, 'source'>) | undefined {
  try {
    const { keys, ...rest }: Content = JSON.parse(bytes.toString()).mokv_run_cache;
    const entries = keys.map(([key, name, text, type]) => ({
      key,
      name,
      value: Buffer.from(text, 'base64'),
      valueType: type ?? undefined,
    }));
    return 'cluster' in rest.source ? { ...rest, entries } : undefined;
  } catch {
    return undefined;
  }
}
