import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { KeysPage, KeysQuery } from '../lists/keys.ts';
import type { Freshness } from '../state/actions.ts';

const limits = { pagesMax: 32 } as const;

export interface Page extends Pick<KeysPage, 'entries' | 'more' | 'earlier'>, Freshness {}

/** Caches the last page of each recently visited folder, so that browsing still works when no node is reachable. */
export class PageCache {
  readonly #pages = new Map<string, { readonly page: Page; readonly anchor: string }>();

  /**
   * Caches a page of keys, unless it comes from a stale read and is older than the cached page. A linearizable read
   * replaces the cached page even if its revision is lower, because disaster recovery can roll back a cluster's
   * revision.
   * @returns the page to show.
   */
  keepNewest(query: KeysQuery, page: Page): Page {
    const id = cacheKey(query);
    const anchor = JSON.stringify(query.anchor);
    const cached = this.#pages.get(id);
    const wasCurrent = page.staleSinceMs === undefined;
    if (cached !== undefined && !wasCurrent && (page.revision ?? 0) < (cached.page.revision ?? 0)) {
      const isWhole = !cached.page.more && !cached.page.earlier;
      return isWhole || cached.anchor === anchor ? cached.page : page;
    }
    this.#pages.delete(id);
    this.#pages.set(id, {
      page: { ...page, wasCurrent, staleSinceMs: page.staleSinceMs ?? steadyTimeMs() },
      anchor,
    });
    const [oldest = ''] = this.#pages.keys();
    if (this.#pages.size > limits.pagesMax) this.#pages.delete(oldest);
    return page;
  }

  clear(): void {
    this.#pages.clear();
  }

  get(query: KeysQuery): Page | undefined {
    return this.#pages.get(cacheKey(query))?.page;
  }
}

function cacheKey({ prefix, layout, search, values }: KeysQuery): string {
  return JSON.stringify([prefix, layout, search, values]);
}
