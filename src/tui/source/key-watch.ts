import type { Item, WatchEvent, WatchMessage } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { previewOf } from '../../terminal/value-preview.ts';
import type { KeyDetail, KeyVersion } from '../state/model.ts';
import { afterFailure, expiryOf, type SourceContext, showFailure } from './source-context.ts';

const limits = {
  historyMax: 50,
  /** Versions from before the key was opened; each is a call. */
  earlierMax: 10,
  /** The maximum of bytes that are kept of the current value, and of each older version. */
  valueBytes: 64 * 1024,
  versionBytes: 4 * 1024,
} as const;

/** Watches one key, and remembers its last versions. */
export class KeyWatch {
  readonly #context: SourceContext;
  readonly #key: string;
  #item: KeyDetail['item'];
  #history: readonly KeyVersion[] = [];
  #failures = 0;
  #wasPublished = false;
  /** The key would take the failure off the screen, so it is not published while the watch is out of touch. */
  #isInTouch = true;

  constructor(context: SourceContext, key: string) {
    this.#context = context;
    this.#key = key;
  }

  /** @returns how many milliseconds to wait before the next attempt. */
  async follow(signal: AbortSignal): Promise<number> {
    const key = this.#key;
    const range = { start: key, end: `${key}\0` };
    this.#isInTouch = true;
    const messages = this.#context.client.watch(range, {
      initial: true,
      signal,
      onOutOfTouch: (reason) => {
        this.#isInTouch = false;
        showFailure(this.#context, 'keyDetail', reason);
      },
      onInTouch: () => {
        this.#isInTouch = true;
        if (this.#wasPublished) this.#publish('soon');
      },
    });
    try {
      for await (const message of messages) {
        this.#failures = 0;
        this.#onMessage(message);
        if (message.type === 'initialEnd') await this.#readEarlier(signal);
      }
      return this.#context.intervalMs();
    } catch (error) {
      if (signal.aborted) return 0;
      this.#failures += 1;
      return afterFailure(this.#context, 'keyDetail', { error, failures: this.#failures }, signal);
    }
  }

  #onMessage(message: WatchMessage): void {
    switch (message.type) {
      case 'initial':
        for (const item of message.items) this.#onInitialItem(item);
        return;
      case 'changes':
        for (const event of message.events) this.#onEvent(event);
        this.#publish('soon');
        return;
      case 'initialEnd':
        this.#publish('now');
        return;
      case 'created':
        // The key may have gone while no watch ran. If it exists, the initial items bring it.
        this.#item = undefined;
        return;
      case 'progress':
        return;
    }
  }

  /** Goes back from version to version, as far as the server remembers. */
  async #readEarlier(signal: AbortSignal): Promise<void> {
    try {
      for (;;) {
        const oldest = this.#history.at(-1);
        const isFirst =
          oldest === undefined ||
          oldest.revision <= (this.#item?.createRevision ?? oldest.revision);
        if (isFirst || this.#history.length > limits.earlierMax) break;
        const item = await this.#context.client.get(this.#key, {
          revision: oldest.revision - 1,
          signal,
        });
        const change = { type: 'set', value: versionOf(item) } as const;
        this.#history = [...this.#history, { revision: item.modRevision, change }];
      }
    } catch (error) {
      if (!(error instanceof MokvError) || !['COMPACTED', 'NOT_FOUND'].includes(error.code))
        throw error;
    }
    this.#publish('soon');
  }

  #onInitialItem(item: Item): void {
    this.#setItem(item);
    if (this.#history[0]?.revision === item.modRevision) return;
    this.#remember(item.modRevision, { type: 'set', value: versionOf(item) });
  }

  #onEvent(event: WatchEvent): void {
    if (event.type === 'set') {
      this.#setItem(event.item);
      this.#remember(event.item.modRevision, { type: 'set', value: versionOf(event.item) });
      return;
    }
    this.#item = undefined;
    this.#remember(event.revision, { type: event.expired ? 'expired' : 'deleted' });
  }

  #setItem(item: Item): void {
    const { createRevision, modRevision, version, leaseId } = item;
    this.#item = {
      value: previewOf(item.value, limits.valueBytes),
      revision: modRevision,
      expiresAtMs: expiryOf(item),
      createRevision,
      version,
      leaseId,
    };
  }

  #remember(revision: number, change: KeyVersion['change']): void {
    const version: KeyVersion = { revision, change };
    this.#history = [version, ...this.#history].slice(0, limits.historyMax);
  }

  #publish(when: 'now' | 'soon'): void {
    if (!this.#isInTouch) return;
    this.#wasPublished = true;
    const detail: KeyDetail = { key: this.#key, item: this.#item, history: this.#history };
    this.#context.updates.add({ type: 'keyDetail', value: detail }, when);
  }
}

function versionOf({ value }: Item) {
  return previewOf(value, limits.versionBytes);
}
