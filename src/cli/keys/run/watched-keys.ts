import { createHash } from 'node:crypto';
import { followRange } from '../../../client/keys/follow-range.ts';
import { peek } from '../../../client/keys/read-keys.ts';
import type { RestrictionListener, WatchMessage } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { onAbort } from '../../../shared/async/abort.ts';
import { within } from '../../../shared/async/within.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Run } from '../../command-context.ts';
import { connectionListeners } from '../connection-listeners.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import type { RunOptions } from './run-options.ts';
import { StatusReporter } from './status-reporter.ts';

const limits = {
  /** Maximum debounce delay under continuous changes, as a multiple of --settle. */
  settlesMax: 10,
  watchRetryMs: 5000,
} as const;

export interface Entry {
  readonly key: string;
  /** The key without its prefix. */
  readonly name: string;
  readonly value: Buffer;
}

/** The contents of one prefix, including keys overridden by a later prefix. */
export interface Section {
  readonly prefix: string;
  readonly keys: ReadonlySet<string>;
  /** Hash of the keys and values. */
  readonly digest: string;
  /** True if the user can read only part of the prefix. */
  readonly isRestricted: boolean;
}

/** The merged keys of all prefixes at one revision, sorted by name. */
export interface Keys {
  readonly revision: number;
  readonly entries: readonly Entry[];
  /** The contents of each prefix before merging. Undefined if the keys were loaded from the cache file. */
  readonly sections?: readonly Section[];
}

/** Prefixes to read at an earlier revision. */
interface PastRead {
  readonly prefixes: readonly string[];
  readonly revision: number;
}

export function invalidKeyError(
  key: string,
  why: string,
  hint = 'rename or delete the key',
): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the key ${quoted(key)} ${why}`, { hint });
}

/** Sleeps for `ms`, returning early if the signal aborts. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return within(ms, signal);
}

/**
 * Reads the prefixes and watches them for changes. A watch event triggers a new read of all prefixes instead of being
 * applied directly, because the per-prefix watches may be at different revisions.
 */
export class WatchedKeys {
  readonly #run: Run<RunOptions>;
  readonly #client: KvClient;
  readonly #prefixes: readonly string[];
  readonly #restrictions: ReadonlyMap<string, RestrictionListener>;
  #readRevision = -1;
  #changedRevision = -1;
  #changedAt = 0;
  #wake: (() => void) | undefined;

  constructor(run: Run<RunOptions>, client: KvClient) {
    this.#run = run;
    this.#client = client;
    this.#prefixes = run.options.prefix ?? [];
    this.#restrictions = new Map(
      this.#prefixes.map((prefix) => [
        prefix,
        warnIfRestricted(run, { prefix }, 'some may be missing'),
      ]),
    );
  }

  /**
   * Reads and merges the keys under all prefixes. The read is linearizable, so a leaderless cluster returns an error
   * rather than an incomplete set of keys.
   */
  async read(signal: AbortSignal, past?: PastRead): Promise<Keys> {
    const { timeout } = this.#run.options;
    this.#readRevision = Math.max(this.#readRevision, this.#changedRevision);
    const range = { prefix: this.#prefixes[0] };
    const { revision } = await peek(this.#client, range, { timeoutMs: timeout, signal });
    const entries = new Map<string, Entry>();
    const sections: Section[] = [];
    for (const prefix of this.#prefixes) {
      const at = past?.prefixes.includes(prefix) ? past.revision : revision;
      const [section, own] = await this.#readSection(prefix, at, signal);
      sections.push(section);
      for (const entry of own) entries.set(entry.name, entry);
    }
    this.#readRevision = revision;
    const sorted = [...entries.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return { revision: past?.revision ?? revision, entries: sorted, sections };
  }

  /** Watches until the signal aborts. All errors are retried, since even a revoked permission may be granted again. */
  watch(signal: AbortSignal): void {
    for (const prefix of this.#prefixes) void this.#watch(prefix, signal);
  }

  /** Watches an additional prefix. Its changes trigger a read only while `isRelevant` returns true. */
  watchExtraPrefix(prefix: string, isRelevant: () => boolean, signal: AbortSignal): void {
    void this.#watch(prefix, signal, isRelevant);
  }

  /** Resolves when a burst of new changes has settled, after `retryMs` without changes, or on abort. */
  async waitForChanges(signal: AbortSignal, retryMs: number | undefined): Promise<void> {
    if (this.#changedRevision <= this.#readRevision && !signal.aborted) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      using _ = onAbort(signal, resolve);
      await (retryMs === undefined ? promise : within(retryMs, promise));
    }
    const { settle } = this.#run.options;
    const latest = performance.now() + limits.settlesMax * settle;
    const leftMs = (): number => Math.min(this.#changedAt + settle, latest) - performance.now();
    while (leftMs() > 0 && !signal.aborted) await pause(Math.max(leftMs(), 1), signal);
  }

  async #readSection(
    prefix: string,
    revision: number,
    signal: AbortSignal,
  ): Promise<[Section, Entry[]]> {
    let isRestricted = false;
    const onRestricted = (): void => {
      isRestricted = true;
      this.#restrictions.get(prefix)?.onRestricted?.();
    };
    const read = { revision, signal, patienceMs: this.#run.options.timeout, onRestricted };
    const entries: Entry[] = [];
    const hash = createHash('sha256');
    // Skip the read for revision 0, at which the store was empty. The server would interpret 0 as the current revision.
    for await (const item of revision === 0 ? [] : this.#client.rangeAll({ prefix }, read)) {
      if (item.type !== 'item') continue;
      const { key, rawKey, value } = item;
      if (rawKey) throw invalidKeyError(key, 'is not UTF-8', 'delete the key with an etcd client');
      // Skip the empty folder markers found in Consul exports.
      if (key.endsWith('/') && value.length === 0) continue;
      entries.push({ key, name: key.slice(prefix.length), value: Buffer.from(value) });
      hash.update(JSON.stringify([key, value.length])).update(value);
    }
    const keys = new Set(entries.map(({ key }) => key));
    return [{ prefix, keys, digest: hash.digest('hex').slice(0, 16), isRestricted }, entries];
  }

  async #watch(
    prefix: string,
    signal: AbortSignal,
    isRelevant = (): boolean => true,
  ): Promise<void> {
    const contact = prefix === this.#prefixes[0] ? connectionListeners(this.#run) : {};
    const options = { ...contact, signal, keysOnly: true };
    let notes = new StatusReporter(this.#run);
    while (!signal.aborted) {
      try {
        for await (const message of followRange(this.#client, { prefix }, options)) {
          if (message.type === 'created') notes = new StatusReporter(this.#run);
          if (isRelevant()) this.#handleMessage(message);
        }
      } catch (error) {
        if (!signal.aborted) notes.reportError(`cannot watch ${quoted(prefix)}, retrying`, error);
      }
      await pause(limits.watchRetryMs, signal);
    }
  }

  #handleMessage({ type, revision }: WatchMessage): void {
    if ((type !== 'changes' && type !== 'initialEnd') || revision <= this.#readRevision) return;
    this.#changedRevision = Math.max(this.#changedRevision, revision);
    this.#changedAt = performance.now();
    this.#wake?.();
  }
}
