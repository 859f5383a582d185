import { createHash } from 'node:crypto';
import { followRange } from '../../client/keys/follow-range.ts';
import { describeRestriction, rejectIfRestricted } from '../../client/keys/key-range.ts';
import { peek } from '../../client/keys/read-keys.ts';
import type { WatchMessage } from '../../client/kv-api.ts';
import { onAbort } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { StatusReporter } from '../status-reporter.ts';
import type { SupervisorContext } from '../supervisor-context.ts';
import { type Entry, invalidKeyError, type Layers, type Section } from './key-entries.ts';

const limits = {
  /** Maximum debounce delay under continuous changes, as a multiple of `settleMs`. */
  settlesMax: 10,
  watchRetryMs: 5000,
} as const;

interface ReadMode {
  /** Prefixes to read at an earlier revision. */
  readonly past?: { readonly prefixes: readonly string[]; readonly revision: number };
  /** Returns an unreadable prefix as an empty section instead of throwing, provided that another one is readable. */
  readonly mayBeDenied?: boolean;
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
  #rolledBack: AbortSignal;

  constructor(context: SupervisorContext) {
    this.#context = context;
    this.#rolledBack = context.client.rolledBack;
  }

  /**
   * Reads the keys under all prefixes. The read is linearizable, so a leaderless cluster returns an error
   * rather than an incomplete set of keys.
   */
  async read(signal: AbortSignal, { past, mayBeDenied }: ReadMode = {}): Promise<Layers> {
    const { prefixes } = this.#context.options;
    const { rolledBack } = this.#context.client;
    this.#readRevision = Math.max(this.#readRevision, this.#changedRevision);
    const tolerated = mayBeDenied ? (['PERMISSION_DENIED'] as const) : [];
    const revision = await this.#currentRevision(signal);
    const sections: Section[] = [];
    for (const prefix of prefixes) {
      const at = past?.prefixes.includes(prefix) ? past.revision : revision;
      const read = await orFailure(this.#readSection(prefix, at, signal), tolerated);
      sections.push(
        read instanceof MokvError ? { prefix, entries: [], digest: '', access: 'none' } : read,
      );
    }
    if (!rolledBack.aborted) this.#readRevision = revision;
    return { revision: past?.revision ?? revision, sections };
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

  /** Asks with the first prefix that the user can read. */
  async #currentRevision(signal: AbortSignal): Promise<number> {
    const { client, options } = this.#context;
    const call = { timeoutMs: options.timeoutMs, signal };
    let denial: MokvError | undefined;
    for (const prefix of options.prefixes) {
      const found = await orFailure(peek(client, { prefix }, call), ['PERMISSION_DENIED']);
      if (!(found instanceof MokvError)) return found.revision;
      denial ??= found;
    }
    throw denial;
  }

  async #readSection(prefix: string, revision: number, signal: AbortSignal): Promise<Section> {
    const { client, options, reporter } = this.#context;
    let access: Section['access'] = 'all';
    const consequence = 'some may be missing';
    const onRestricted = (): void => {
      access = 'some';
      if (this.#restricted.has(prefix)) return;
      this.#restricted.add(prefix);
      reporter.note(describeRestriction({ prefix }, consequence));
    };
    const hint = 'use prefixes that you can read in full, or add --allow-partial';
    const listener = options.allowPartial
      ? { onRestricted }
      : rejectIfRestricted({ prefix }, consequence, hint);
    const read = { revision, signal, patienceMs: options.timeoutMs, ...listener };
    const entries: Entry[] = [];
    const hash = createHash('sha256');
    // Skip the read for revision 0, at which the store was empty. The server would interpret 0 as the current revision.
    for await (const item of revision === 0 ? [] : client.rangeAll({ prefix }, read)) {
      if (item.type !== 'item') continue;
      const { key, rawKey, value, valueType } = item;
      if (rawKey) throw invalidKeyError(key, 'is not UTF-8', 'delete the key with an etcd client');
      // Skip the untyped folder keys found in Consul exports.
      if (key.endsWith('/') && value.length === 0 && !valueType) continue;
      entries.push({ key, name: key.slice(prefix.length), value: Buffer.from(value), valueType });
      // Instances of all versions must agree on the digest of untyped keys.
      hash.update(JSON.stringify([key, value.length]) + (valueType ?? '')).update(value);
    }
    return { prefix, entries, digest: hash.digest('hex').slice(0, 16), access };
  }

  #handleMessage({ type, revision }: WatchMessage): void {
    if (this.#rolledBack.aborted) {
      const { client, reporter } = this.#context;
      reporter.note(`${messageOf(this.#rolledBack.reason)}; reading the keys again`);
      this.#rolledBack = client.rolledBack;
      this.#readRevision = -1;
      this.#changedRevision = -1;
    }
    if ((type !== 'changes' && type !== 'initialEnd') || revision <= this.#readRevision) return;
    this.#changedRevision = Math.max(this.#changedRevision, revision);
    this.#changedAt = performance.now();
    this.#wake?.();
  }
}
