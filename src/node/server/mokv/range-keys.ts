import type { api, mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { textOf } from '../../../shared/keys/byte-string.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import type { StoreClock } from '../local-node.ts';
import { isRestricted, type Listing, type Sizes, walk } from '../store/listing.ts';
import { RangeItems } from './range-items.ts';
import { itemMessage } from './responses.ts';

const limits = {
  /** Buffered items are flushed as one response message at this size. */
  chunkBytesMin: 64 * 1024,
  /** Approximate encoding overhead per item. */
  itemBytes: 32,
  /** A search sends a message at least this often, even if empty, so that the client does not time out. */
  searchHeartbeatMs: 250,
} as const;

export type ListStream<Response> = Pick<
  ResponseStream<Response>,
  'cancelled' | 'write' | 'drained' | 'waitForCapacity'
>;

/** Streams a List response, one message per key. */
export async function listKeys(
  listing: Listing,
  clock: StoreClock,
  stream: ListStream<api.IGetResponse>,
): Promise<void> {
  let isWritable = true;
  await walk(
    listing,
    {},
    {
      waitForCapacity: (bytes) => stream.drained().then(() => stream.waitForCapacity(bytes)),
      item: (cursor) => {
        const [key, item] = cursor.entryAt();
        const response = { ...itemMessage(textOf(key), item, clock), author: null, ...listing.age };
        isWritable = stream.write(response, key.length + item.value.length);
      },
      flush: () => (isWritable ? undefined : stream.drained()),
      isCancelled: () => stream.cancelled,
    },
  );
}

/** Streams a Range response as pre-encoded frames. */
export async function rangeKeys(
  listing: Listing,
  request: mokv.v1.IRangeRequest,
  clock: StoreClock,
  stream: ListStream<Buffer>,
): Promise<void> {
  const common: mokv.v1.IRangeResponse = {
    revision: listing.view.revision,
    restricted: false,
    ...listing.age,
  };
  if (typeof request.match === 'string') common.matched = true;
  if (request.valueContains) common.valueMatched = true;
  const isSearch = common.matched || common.valueMatched || request.sizes;
  const items = new RangeItems(request, clock);
  const groups: mokv.v1.IKeyGroup[] = [];
  let bytes = 0;
  let sentAtMs = performance.now();

  const send = (summary?: mokv.v1.IRangeResponse): boolean => {
    // Recheck for every message, because the access policy can change during a long list.
    common.restricted ||= isRestricted(listing, request);
    const rest = keysService.range.responseSerialize({
      ...common,
      groups: groups.splice(0),
      ...summary,
    });
    const isWritable = stream.write(items.take(rest), bytes);
    bytes = 0;
    sentAtMs = performance.now();
    return isWritable;
  };

  const sentValueBytes = (valueBytes: number): number =>
    request.keysOnly || request.countOnly
      ? 0
      : Math.min(valueBytes, request.valueBytesMax || valueBytes);

  const sizeFields = ({ bytes, retainedBytes }: Sizes): Partial<Sizes> | undefined =>
    request.sizes ? { bytes, ...(request.retainedSizes && { retainedBytes }) } : undefined;

  const summary = await walk(listing, request, {
    waitForCapacity: (valueBytes) =>
      stream.drained().then(() => stream.waitForCapacity(sentValueBytes(valueBytes))),
    item: (item) => {
      const whole = request.keysOnly ? 0 : item.valueBytes;
      const sent = sentValueBytes(whole);
      if (sent < whole) items.addTruncated(item, sent);
      else items.add(item);
      bytes += item.keyBytes + sent + limits.itemBytes;
      if (request.authors) bytes += item.stampBytes;
    },
    group: (prefix, keys, sizes) => {
      groups.push({ prefix: textOf(prefix), keys, ...sizeFields(sizes) });
      bytes += prefix.length + limits.itemBytes;
    },
    flush: (isSliceOver) => {
      const isOverdue =
        isSliceOver && isSearch && performance.now() - sentAtMs >= limits.searchHeartbeatMs;
      const isDue = isOverdue || bytes >= limits.chunkBytesMin;
      return isDue && !send() ? stream.drained() : undefined;
    },
    isCancelled: () => stream.cancelled,
  });
  if (summary === undefined) return;
  send({ count: summary.count, more: summary.more, ...sizeFields(summary), last: true });
}
