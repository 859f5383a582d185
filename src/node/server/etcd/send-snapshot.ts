import { createHash } from 'node:crypto';
import type { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { encodeSnapshotHead } from '../../../api/snapshot-head.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { version } from '../../../shared/version.ts';
import { drainKeys } from '../../kv/snapshot/snapshot-writer.ts';
import { cloneView, type StoreView, treesOf } from '../../kv/store-state.ts';
import type { Caller } from '../access/caller.ts';
import { BackupData } from '../backup-data.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import type { EtcdContext } from './member.ts';
import { etcdVersion } from './method.ts';

/** The etcd client accepts a snapshot only if its size, excluding the trailing SHA-256, is a multiple of this. */
const sectorBytes = 512;

/**
 * Streams a file in the `mokv snapshot save` format, with the header padded for sector alignment. The keys are encoded
 * twice, because the padding depends on their total size and they are too large to buffer.
 */
export async function sendSnapshot(
  { node, store }: EtcdContext,
  stream: ResponseStream<pb.ISnapshotResponse>,
  caller: Caller,
): Promise<void> {
  await store.reads.barrier();
  const view = node.read(caller).view();
  const counted = cloneView(view);
  using data = new BackupData(node, view, stream.reader);
  const { appliedIndex: index, revision, keys } = view;
  const origin = {
    index,
    revision,
    keys,
    term: node.term,
    nodeId: node.id,
    timeMs: unixTimeMs(),
    version,
  };
  const slices = node.pacer.slices('bulk');
  const sizeBytes = encodeSnapshotHead(origin).length + (await encodedBytes(node, counted, stream));
  if (stream.cancelled) return;
  let remainingBytes = Math.ceil(sizeBytes / sectorBytes) * sectorBytes;
  const digest = createHash('sha256');
  const send = async (blob: Uint8Array): Promise<void> => {
    digest.update(blob);
    remainingBytes -= blob.length;
    stream.write({ blob, remainingBytes, version: etcdVersion }, blob.length);
    await stream.drained();
    await slices.next();
  };
  await send(encodeSnapshotHead(origin, remainingBytes - sizeBytes));
  for await (const chunk of data) {
    if (stream.cancelled) return;
    await send(chunk);
  }
  const blob = digest.digest();
  stream.write({ blob, version: etcdVersion }, blob.length);
}

/** Returns the encoded size of a point-in-time view of the store. The view cannot be read again afterward. */
async function encodedBytes(
  { views, pacer }: EtcdContext['node'],
  view: StoreView,
  call: { readonly cancelled: boolean },
): Promise<number> {
  using _held = views.hold({ trees: treesOf(view) });
  const slices = pacer.slices('bulk');
  let bytes = 0;
  for (const chunk of drainKeys(view)) {
    if (call.cancelled) break;
    bytes += chunk.length;
    await slices.next(views.isUrgent ? 'call' : 'bulk');
  }
  return bytes;
}
