import { mokv } from '../../../api/gen/messages.js';
import { type ByteString, byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';

/**
 * Size limit for the record of deleted leased keys (`LeasedSpans`), which would otherwise grow with every released
 * lock. The record is replicated state, so all nodes must use the same values.
 */
const limits = { bytesMax: 64 * 1024, spanBytes: 32 } as const;

/** The lifetime of a key that had a lease when it was deleted. */
export interface LeasedSpan {
  readonly key: ByteString;
  readonly createRevision: number;
  readonly deleteRevision: number;
}

/**
 * The lifetimes of deleted keys that had a lease. Leased keys have no retained versions, so a revert needs this record
 * to distinguish them from keys that did not exist.
 */
export interface LeasedSpans {
  /** Sorted by deletion revision. */
  readonly spans: readonly LeasedSpan[];
  /** `spans` is complete from this revision onward. */
  readonly completeFrom: number;
}

/** Appends spans, dropping the oldest to stay within the size limit. */
export function withSpans(record: LeasedSpans, added: readonly LeasedSpan[]): LeasedSpans {
  if (added.length === 0) return record;
  const all = record.spans.concat(added);
  let bytes = 0;
  const lastDropped = all.findLastIndex(({ key }) => {
    bytes += key.length + limits.spanBytes;
    return bytes > limits.bytesMax;
  });
  return {
    spans: all.slice(lastDropped + 1),
    completeFrom: all[lastDropped]?.deleteRevision ?? record.completeFrom,
  };
}

export function toSpansMessage({ spans, completeFrom }: LeasedSpans): mokv.v1.ILeasedSpans {
  return { completeFrom, spans: spans.map((span) => ({ ...span, key: bytesOf(span.key) })) };
}

export function readSpans({ spans, completeFrom }: mokv.v1.ILeasedSpans): LeasedSpans {
  return {
    completeFrom: completeFrom ?? 0,
    spans: (spans ?? []).map((fields) => {
      const { key, createRevision, deleteRevision } = new mokv.v1.LeasedSpan(fields);
      return { key: byteStringOf(Buffer.from(key)), createRevision, deleteRevision };
    }),
  };
}
