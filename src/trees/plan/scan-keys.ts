import { underPrefix } from '../../client/keys/key-range.ts';
import type { Item, KeyRange, RestrictionListener } from '../../client/kv-api.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { commonPrefix } from '../../shared/text/common-prefix.ts';
import type { TreeContext } from '../context.ts';

const limits = {
  /** Keys per request. It also bounds how many unrelated keys are read before a scan skips ahead. */
  pageKeys: 128,
} as const;

/**
 * Lists keys page by page, skipping what the caller doesn't need. Given a page's last key, `seek` returns where the next
 * relevant key can start, or undefined to stop. The result also contains the unrelated keys on each page.
 */
export async function scanKeys(
  context: TreeContext,
  range: KeyRange,
  seek: (last: string) => string | undefined,
  restriction?: RestrictionListener,
): Promise<Set<string>> {
  const keys = new Set<string>();
  for (let rest = range; ; ) {
    const { page, last } = await readPage(context, rest, restriction);
    for (const { key, rawKey } of page) if (!rawKey) keys.add(key);
    const next = last && seek(last.key);
    if (last === undefined || next === undefined) return keys;
    rest = { ...range, start: isBefore(last.key, next) ? next : `${last.key}\0` };
  }
}

/** `last` is undefined at the end of the range. */
async function readPage(
  { client, call }: TreeContext,
  range: KeyRange,
  restriction?: RestrictionListener,
) {
  // A request cannot start after a key that is not UTF-8, so extend a page that ends with one.
  for (let limit: number = limits.pageKeys; ; limit *= 2) {
    const page: Item[] = [];
    for await (const entry of client.rangeAll(range, {
      ...call,
      ...restriction,
      keysOnly: true,
      limit,
    }))
      if (entry.type === 'item') page.push(entry);
    const last = page[limit - 1];
    if (!last?.rawKey) return { page, last };
  }
}

export interface Span {
  readonly start: string;
  /** Exclusive. All keys of the span must begin with `start`. */
  readonly end: string;
}

/** Scans the spans. Those that are close together share a request. */
export async function scanSpans(
  context: TreeContext,
  spans: readonly Span[],
  restriction?: RestrictionListener,
): Promise<Set<string>> {
  const pending = spans.toSorted((a, b) => (isBefore(a.start, b.start) ? 1 : -1));
  const start = pending.at(-1)?.start;
  if (start === undefined) return new Set();
  const end = spans.reduce((max, span) => (isBefore(max, span.end) ? span.end : max), start);
  // With a server of 0.3 or earlier, only the prefix shows that the user's permissions cover the range.
  const shared = underPrefix(commonPrefix(spans.map((span) => span.start)));
  const seek = (last: string): string | undefined => {
    while (pending.length > 0 && !isBefore(last, pending.at(-1)?.end ?? '')) pending.pop();
    return pending.at(-1)?.start;
  };
  return scanKeys(context, { ...shared, start, end }, seek, restriction);
}

function isBefore(a: string, b: string): boolean {
  return byteStringOfText(a) < byteStringOfText(b);
}
