import type { KeyRange, RestrictionListener } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { byteStringOfText, sortsBefore } from '../../shared/keys/byte-string.ts';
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
  { client, call }: TreeContext,
  range: KeyRange,
  seek: (last: string) => string | undefined,
  restriction?: RestrictionListener,
): Promise<string[]> {
  const read = { ...call, ...restriction, keysOnly: true };
  const keys = new Set<string>();
  let rest = range;
  let limit: number = limits.pageKeys;
  for (;;) {
    const { entries } = await client.range(rest, { ...read, limit });
    const page = entries.filter((entry) => entry.type === 'item');
    for (const { key, rawKey } of page) if (!rawKey) keys.add(key);
    const last = page[limit - 1];
    if (last?.rawKey) {
      // A request cannot start after a key that is not UTF-8, so extend a page that ends with one.
      limit *= 2;
      continue;
    }
    const next = last && seek(last.key);
    if (last === undefined || next === undefined) return [...keys];
    rest = { ...range, start: sortsBefore(last.key, next) ? next : `${last.key}\0` };
    limit = limits.pageKeys;
  }
}

export interface Span {
  readonly start: string;
  /** Exclusive. All keys of the span must begin with `start`. */
  readonly end: string;
}

/** Scans the spans. Those that are close together share a request. */
async function scanSpans(
  context: TreeContext,
  spans: readonly Span[],
  restriction?: RestrictionListener,
): Promise<string[]> {
  const pending = spans
    .map((span) => ({ span, bytes: byteStringOfText(span.start) }))
    .sort((a, b) => (a.bytes < b.bytes ? 1 : -1))
    .map(({ span }) => span);
  const start = pending.at(-1)?.start;
  if (start === undefined) return [];
  const end = spans.reduce((max, span) => (sortsBefore(max, span.end) ? span.end : max), start);
  const seek = (last: string): string | undefined => {
    while (pending.length > 0 && !sortsBefore(last, pending.at(-1)?.end ?? '')) pending.pop();
    return pending.at(-1)?.start;
  };
  return scanKeys(context, { start, end }, seek, restriction);
}

/** Like `scanSpans`, but finds no keys if permission is denied. */
export async function scanReadable(context: TreeContext, spans: readonly Span[]) {
  let isComplete = true;
  const onRestricted = (): void => {
    isComplete = false;
  };
  const scan = scanSpans(context, spans, { onRestricted });
  const keys = await orFailure(scan, ['PERMISSION_DENIED']);
  return keys instanceof MokvError ? { keys: [], isComplete: false } : { keys, isComplete };
}
