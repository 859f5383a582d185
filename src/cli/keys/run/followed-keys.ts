import { setTimeout as delay } from 'node:timers/promises';
import { followRange } from '../../../client/keys/follow-range.ts';
import type { RestrictionListener, WatchMessage } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { within } from '../../../shared/within.ts';
import type { Run } from '../../command-context.ts';
import { contactNotes } from '../contact-notes.ts';
import { peek } from '../read-keys.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import { Notes } from './notes.ts';
import type { RunOptions } from './run-options.ts';

const limits = {
  /** A burst that never pauses is cut after so many times --settle. */
  settlesMax: 10,
  watchAgainMs: 5000,
} as const;

export interface Entry {
  readonly key: string;
  /** The key without its prefix. */
  readonly name: string;
  readonly value: Buffer;
}

/** The keys of all prefixes at one revision, in the order of their names. */
export interface Keys {
  readonly revision: number;
  readonly entries: readonly Entry[];
}

export function refusedKey(key: string, why: string, hint = 'rename or delete it'): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the key ${quoted(key)} ${why}`, { hint });
}

/** Waits, and returns early at the signal. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return delay(ms, undefined, { signal }).catch(() => undefined);
}

/**
 * Reads the prefixes, and tells when they have changed. The watches only say when to read: those of several prefixes
 * are never known to be at the same revision.
 */
export class FollowedKeys {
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

  /** The read is linearizable, so a cluster without a leader gives an error, and never fewer keys. */
  async read(signal: AbortSignal): Promise<Keys> {
    const { timeout } = this.#run.options;
    this.#readRevision = Math.max(this.#readRevision, this.#changedRevision);
    const range = { prefix: this.#prefixes[0] };
    const { revision } = await peek(this.#client, range, { timeoutMs: timeout, signal });
    // Nothing was ever written, and a read at revision 0 would be one of the present.
    if (revision === 0) return { revision, entries: [] };
    const entries = new Map<string, Entry>();
    for (const prefix of this.#prefixes) {
      for await (const entry of this.#entries(prefix, revision, signal))
        entries.set(entry.name, entry);
    }
    this.#readRevision = revision;
    return { revision, entries: [...entries.values()].sort((a, b) => (a.name < b.name ? -1 : 1)) };
  }

  /** Watches until the signal. No failure ends it: a right that was taken away may be given back. */
  watch(signal: AbortSignal): void {
    signal.addEventListener('abort', () => this.#wake?.(), { once: true });
    for (const prefix of this.#prefixes) void this.#watch(prefix, signal);
  }

  /** Resolves after a burst of changes that no read has seen, after `retryMs` without any, or at the signal. */
  async nextBurst(signal: AbortSignal, retryMs: number | undefined): Promise<void> {
    if (this.#changedRevision <= this.#readRevision && !signal.aborted) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await (retryMs === undefined ? promise : within(retryMs, promise));
    }
    const { settle } = this.#run.options;
    const latest = performance.now() + limits.settlesMax * settle;
    const leftMs = (): number => Math.min(this.#changedAt + settle, latest) - performance.now();
    while (leftMs() > 0 && !signal.aborted) await pause(Math.max(leftMs(), 1), signal);
  }

  async *#entries(prefix: string, revision: number, signal: AbortSignal): AsyncGenerator<Entry> {
    const read = {
      revision,
      signal,
      patienceMs: this.#run.options.timeout,
      ...this.#restrictions.get(prefix),
    };
    for await (const item of this.#client.rangeAll({ prefix }, read)) {
      if (item.type !== 'item') continue;
      const { key, rawKey, value } = item;
      if (rawKey) throw refusedKey(key, 'is not UTF-8', "delete it through etcd's API");
      // Consul marks a folder with such a key, and its exports have them.
      if (key.endsWith('/') && value.length === 0) continue;
      yield { key, name: key.slice(prefix.length), value: Buffer.from(value) };
    }
  }

  async #watch(prefix: string, signal: AbortSignal): Promise<void> {
    const contact = prefix === this.#prefixes[0] ? contactNotes(this.#run) : {};
    const options = { ...contact, signal, keysOnly: true };
    let notes = new Notes(this.#run);
    while (!signal.aborted) {
      try {
        for await (const message of followRange(this.#client, { prefix }, options)) {
          if (message.type === 'created') notes = new Notes(this.#run);
          this.#take(message);
        }
      } catch (error) {
        if (!signal.aborted) notes.failed(`cannot follow ${quoted(prefix)}, trying again`, error);
      }
      await pause(limits.watchAgainMs, signal);
    }
  }

  #take({ type, revision }: WatchMessage): void {
    if ((type !== 'changes' && type !== 'initialEnd') || revision <= this.#readRevision) return;
    this.#changedRevision = Math.max(this.#changedRevision, revision);
    this.#changedAt = performance.now();
    this.#wake?.();
  }
}
