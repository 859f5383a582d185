import { within } from '../../shared/async/within.ts';
import type { MokvError } from '../../shared/errors.ts';
import { toFileError } from '../../shared/files/file-error.ts';
import { type CachedKeys, CacheFile } from './cache-file.ts';

/** The pauses after a successful and a failed save. */
const limits = { saveMs: 1000, retryMs: 30_000 } as const;

interface Owner {
  readonly client: { readonly clusterId: string | undefined };
  /** Aborts when the map closes, which saves any pending changes immediately. */
  readonly signal: AbortSignal;
  readonly onError: (error: MokvError) => void;
}

/** Mirrors a live map's values in a cache file. */
export class MapCache {
  /** The bytes of the map's values, by name. */
  readonly entries = new Map<string, CachedKeys['entries'][number]>();
  /** Explains why the file could not be loaded. */
  hint: string | undefined;
  /** Resolves once there is nothing left to save. */
  saving: Promise<void> | undefined;
  readonly #file: CacheFile;
  readonly #owner: Owner;
  #loaded: Pick<CachedKeys, 'clusterId'> | undefined;
  #unsavedRevision: number | undefined;

  private constructor(file: CacheFile, owner: Owner) {
    this.#file = file;
    this.#owner = owner;
  }

  static async open(path: string, source: object, owner: Owner): Promise<MapCache> {
    return new MapCache(await CacheFile.open(path, source), owner);
  }

  /** Whether values were loaded, and the client has not found a different cluster at its endpoints. */
  get isUsable(): boolean {
    const { clusterId = this.#loaded?.clusterId } = this.#owner.client;
    return this.#loaded !== undefined && clusterId === this.#loaded.clusterId;
  }

  async load(apply: (entries: CachedKeys['entries']) => Promise<void>): Promise<void> {
    const keys = await this.#file.load();
    if (typeof keys === 'string') this.hint = keys;
    else this.#loaded = await apply(keys.entries).then(() => ({ clusterId: keys.clusterId }));
  }

  saveSoon(revision: number): void {
    this.#unsavedRevision = revision;
    this.saving ??= this.#save();
  }

  async #save(): Promise<void> {
    const { client, signal, onError } = this.#owner;
    while (this.#unsavedRevision !== undefined) {
      const [revision, isLast] = [this.#unsavedRevision, signal.aborted];
      this.#unsavedRevision = undefined;
      const keys = { clusterId: client.clusterId, revision, entries: [...this.entries.values()] };
      const failure = await this.#file
        .save(keys)
        .catch((error: unknown) => toFileError(error, 'write', 'the cache file'));
      if (failure) onError(failure);
      if (failure && !isLast) this.#unsavedRevision ??= revision;
      await within(failure ? limits.retryMs : limits.saveMs, signal);
    }
    this.saving = undefined;
  }
}
