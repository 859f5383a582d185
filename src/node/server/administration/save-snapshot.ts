import { createHash } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { lengthBytes } from '../../../api/record-splitter.ts';
import type { SnapshotOrigin } from '../../../api/snapshot-head.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { version } from '../../../shared/version.ts';
import { Retention } from '../../kv/retention/retention.ts';
import { encodeKeys } from '../../kv/snapshot/snapshot-writer.ts';
import type { StoreView } from '../../kv/store-state.ts';
import type { Caller } from '../access/caller.ts';
import { BackupData } from '../backup-data.ts';
import { checkNotDiverged } from '../errors.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import type { LocalNode } from '../local-node.ts';

/** Streams a consistent view of all keys, respecting client backpressure. */
export async function saveSnapshot(
  node: LocalNode,
  { kept }: mokv.v1.ISaveSnapshotRequest,
  stream: ResponseStream<mokv.v1.ISnapshotPart>,
  caller: Caller,
): Promise<void> {
  await node.readBarrier();
  checkNotDiverged(node);
  const { term } = node.status().raft;
  const source = { nodeId: node.id, version, term, timeMs: unixTimeMs() };
  const slices = node.pacer.slices('bulk');
  const store = node.read(caller);
  const view = kept ? store.view() : { ...store.view(), retention: new Retention() };
  using data = new BackupData(node, view, stream.reader);
  for await (const part of snapshotParts(view, source, data)) {
    if (stream.cancelled) return;
    if (!stream.write(part, part.data?.length ?? lengthBytes)) await stream.drained();
    if (part.data) await slices.next();
  }
}

export type SnapshotSource = Pick<SnapshotOrigin, 'nodeId' | 'term' | 'timeMs'>;

/** Yields a view's keys as Cluster.SaveSnapshot parts. Leases and client sessions are not included. */
export async function* snapshotParts(
  view: StoreView,
  source: SnapshotSource,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array> = encodeKeys(view),
): AsyncGenerator<mokv.v1.ISnapshotPart, void, undefined> {
  const { appliedIndex, revision, keys } = view;
  yield { summary: { index: appliedIndex, revision, keys, ...source } };
  const digest = createHash('sha256');
  for await (const data of chunks) {
    digest.update(data);
    yield { data };
  }
  yield { digest: digest.digest() };
}
