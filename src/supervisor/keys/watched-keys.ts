import { createHash } from 'node:crypto';
import { followRange } from '../../client/keys/follow-range.ts';
import { describeRestriction } from '../../client/keys/key-range.ts';
import { peek } from '../../client/keys/read-keys.ts';
import type { WatchMessage } from '../../client/kv-api.ts';
import { onAbort } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { StatusReporter } from '../status-reporter.ts';
import type { SupervisorContext } from '../supervisor-context.ts';
import { type Entry, invalidKeyError, type Keys, type Section } from './key-entries.ts';

const limits = {
  /** Maximum debounce delay under continuous changes, as a multiple of `settleMs`. */
  settlesMax: 10,
  watchRetryMs: 5000,
} as const;

/** Prefixes to read at an earlier revision. */
interface PastRead {
  readonly prefixes: readonly string[];
  readonly revision: number;
}

/**
 * Reads the prefixes and watches them for changes. A watch event triggers a new read of all prefixes instead of being
 * applied directly, because the per-prefix watches may be at different revisions.
 */
export class WatchedKeys {
  readonly #context: SupervisorContext;
  /** The prefixes that have been reported as partly readable. */
  readonly #restricted = new Set<string>();
  #readRevision = -1;
  #changedRevision = -1;
  #changedAt = 0;
  #wake: (() => void) | undefined;

  constructor(context: SupervisorContext) {
    this.#context = context;
  }

  /**
   * Reads and merges the keys under all prefixes. The read is linearizable, so a leaderless cluster returns an error
   * rather than an incomplete set of keys.
   */
  async read(signal: AbortSignal, past?: PastRead): Promise<Keys> {
    const { prefixes, timeoutMs } = this.#context.options;
    this.#readRevision = Math.max(this.#readRevision, this.#changedRevision);
    const range = { prefix: prefixes[0] };
    const { revision } = await peek(this.#context.client, range, { timeoutMs, signal });
    const entries = new Map<string, Entry>();
    const sections: Section[] = [];
    for (const prefix of prefixes) {
      const at = past?.prefixes.includes(prefix) ? past.revision : revision;
      const [section, own] = await this.#readSection(prefix, at, signal);
      sections.push(section);
      for (const entry of own) entries.set(entry.name, entry);
    }
    this.#readRevision = revision;
    const sorted = [...entries.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return { revision: past?.revision ?? revision, entries: sorted, sections };
  }

  /**
   * Watches a prefix until the signal aborts. Its changes trigger a read only while `isRelevant` returns true. All
   * errors are retried, since even a revoked permission may be granted again.
   */
  async watch(prefix: string, signal: AbortSignal, isRelevant = () => true): Promise<void> {
    const { client, options, reporter } = this.#context;
    const { onOutOfTouch, onInTouch } = reporter;
    const contact = prefix === options.prefixes[0] && { onOutOfTouch, onInTouch };
    const watch = { ...contact, signal, keysOnly: true };
    let notes = new StatusReporter(reporter);
    while (!signal.aborted) {
      try {
        for await (const message of followRange(client, { prefix }, watch)) {
          if (message.type === 'created') notes = new StatusReporter(reporter);
          if (isRelevant()) this.#handleMessage(message);
        }
      } catch (error) {
        if (!signal.aborted) notes.reportError(`cannot watch ${quoted(prefix)}, retrying`, error);
      }
      await within(limits.watchRetryMs, signal);
    }
  }

  /** Resolves when a burst of new changes has settled, after `retryMs` without changes, or on abort. */
  async waitForChanges(signal: AbortSignal, retryMs: number | undefined): Promise<void> {
    if (this.#changedRevision <= this.#readRevision && !signal.aborted) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      using _ = onAbort(signal, resolve);
      await (retryMs === undefined ? promise : within(retryMs, promise));
    }
    const { settleMs } = this.#context.options;
    const latest = performance.now() + limits.settlesMax * settleMs;
    const leftMs = (): number => Math.min(this.#changedAt + settleMs, latest) - performance.now();
    while (leftMs() > 0 && !signal.aborted) await within(Math.max(leftMs(), 1), signal);
  }

  async #readSection(
    prefix: string,
    revision: number,
    signal: AbortSignal,
  ): Promise<[Section, Entry[]]> {
    const { client, options, reporter } = this.#context;
    let isRestricted = false;
    const onRestricted = (): void => {
      isRestricted = true;
      if (this.#restricted.has(prefix)) return;
      this.#restricted.add(prefix);
      reporter.note(describeRestriction({ prefix }, 'some may be missing'));
    };
    const read = { revision, signal, patienceMs: options.timeoutMs, onRestricted };
    const entries: Entry[] = [];
    const hash = createHash('sha256');
    // Skip the read for revision 0, at which the store was empty. The server would interpret 0 as the current revision.
    for await (const item of revision === 0 ? [] : client.rangeAll({ prefix }, read)) {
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

  #handleMessage({ type, revision }: WatchMessage): void {
    if ((type !== 'changes' && type !== 'initialEnd') || revision <= this.#readRevision) return;
    this.#changedRevision = Math.max(this.#changedRevision, revision);
    this.#changedAt = performance.now();
    this.#wake?.();
  }
}
