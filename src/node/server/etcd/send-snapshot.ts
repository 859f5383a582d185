import { createHash } from 'node:crypto';
import type { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { snapshotHead } from '../../../api/snapshot-head.ts';
import { version } from '../../../shared/version.ts';
import { encodeKeys } from '../../kv/snapshot/snapshot-writer.ts';
import { treesOf } from '../../kv/store-state.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import type { EtcdContext } from './member.ts';
import { etcdVersion } from './method.ts';

/** etcd's client takes a file only if it has whole sectors and then a SHA-256. */
const sectorBytes = 512;

/**
 * Sends the file that `mokv snapshot save` writes, with its head padded. The keys are encoded twice, because the head
 * depends on their size, and they are too many to keep.
 */
export async function sendSnapshot(
  { node, store }: EtcdContext,
  stream: ResponseStream<pb.ISnapshotResponse>,
): Promise<void> {
  await store.reads.barrier();
  const view = node.view();
  using _view = node.views.read(treesOf(view), stream.reader);
  const { appliedIndex: index, revision, keys } = view;
  const origin = {
    index,
    revision,
    keys,
    term: node.term,
    nodeId: node.id,
    timeMs: Date.now(),
    version,
  };
  const slices = node.pacer.slices('bulk');
  let sizeBytes = snapshotHead(origin).length;
  for (const data of encodeKeys(view)) {
    if (stream.cancelled) return;
    sizeBytes += data.length;
    await slices.next();
  }
  let remainingBytes = Math.ceil(sizeBytes / sectorBytes) * sectorBytes;
  const digest = createHash('sha256');
  const send = async (blob: Uint8Array): Promise<void> => {
    digest.update(blob);
    remainingBytes -= blob.length;
    stream.write({ blob, remainingBytes, version: etcdVersion }, blob.length);
    await stream.drained();
    await slices.next();
  };
  await send(snapshotHead(origin, remainingBytes - sizeBytes));
  for (const data of encodeKeys(view)) {
    if (stream.cancelled) return;
    await send(data);
  }
  const blob = digest.digest();
  stream.write({ blob, version: etcdVersion }, blob.length);
}
