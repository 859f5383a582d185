import { shownPage } from '../state/lists.ts';
import type { DashboardState } from '../state/state.ts';
import type { DashboardStore } from '../state/store.ts';

const limits = {
  /** Maximum time to buffer keystrokes, so that an unresponsive server cannot block input. */
  holdMs: 1500,
} as const;

/**
 * Buffers keystrokes while the UI is loading data, such as search results or a value for the inline editor. Otherwise,
 * text typed ahead would be interpreted as shortcuts.
 */
export class TypeAhead {
  readonly #store: DashboardStore;
  #held: (() => void)[] = [];
  #steps = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(store: DashboardStore) {
    this.#store = store;
    // Replay buffered keystrokes in a microtask, so that the current batch of actions is fully dispatched first.
    store.subscribe(() => this.#held.length > 0 && queueMicrotask(() => this.#release()));
  }

  enqueue(input: () => void): void {
    this.#held.push(input);
    this.#release();
  }

  /** Buffers keystrokes until `step` settles or opens a prompt or dialog. */
  async holdDuring(step: Promise<void>): Promise<void> {
    this.#steps += 1;
    try {
      await step;
    } finally {
      this.#steps -= 1;
      this.#release();
    }
  }

  clear(): void {
    this.#held = [];
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #release(): void {
    while (this.#held.length > 0 && !this.#isWaiting()) this.#held.shift()?.();
    if (this.#held.length === 0) this.clear();
    else this.#timer ??= setTimeout(() => this.#flush(), limits.holdMs).unref();
  }

  #flush(): void {
    const held = this.#held;
    this.clear();
    for (const input of held) input();
  }

  #isWaiting(): boolean {
    const state = this.#store.getState();
    const { prompt, dialog } = state.ui;
    return (
      prompt === undefined && dialog === undefined && (this.#steps > 0 || isLoadingKeys(state))
    );
  }
}

function isLoadingKeys(state: DashboardState): boolean {
  const { view, keys } = state.ui;
  if (view !== 'keys' || state.keys.failure !== undefined || state.connection.type !== 'live')
    return false;
  const anchor = shownPage(state)?.query.anchor;
  return (
    anchor === undefined ||
    (keys.anchor.type === 'around' && JSON.stringify(anchor) !== JSON.stringify(keys.anchor))
  );
}
