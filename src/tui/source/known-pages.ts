import type { KeysPage, KeysQuery } from '../lists/keys.ts';

const limits = { pagesMax: 32 } as const;

export interface Page extends Pick<KeysPage, 'entries' | 'more' | 'earlier'> {
  /** Only for a stale read: when its data was last current, in Unix milliseconds. */
  readonly staleSinceMs?: number | undefined;
}

/** The last page of each recently visited folder, so that the user can still browse when no node answers. */
export class KnownPages {
  readonly #pages = new Map<string, Page>();

  remember(query: KeysQuery, page: Page): void {
    const id = idOf(query);
    this.#pages.delete(id);
    this.#pages.set(id, { ...page, staleSinceMs: page.staleSinceMs ?? Date.now() });
    const [oldest = ''] = this.#pages.keys();
    if (this.#pages.size > limits.pagesMax) this.#pages.delete(oldest);
  }

  recall(query: KeysQuery): Page | undefined {
    return this.#pages.get(idOf(query));
  }
}

function idOf({ prefix, layout, search, values }: KeysQuery): string {
  return JSON.stringify([prefix, layout, search, values]);
}
