import { unusedCluster } from '../../shared/cluster/cluster-identity.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Footprint } from '../kv/footprint.ts';
import { SnapshotReader } from '../kv/snapshot/snapshot-reader.ts';
import { Store } from '../kv/store.ts';
import type { NodeLogger } from '../observability/logger.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { Server } from '../raft/membership/configuration.ts';
import { Membership, noConfiguration } from '../raft/membership/membership.ts';
import type { DurableState } from '../raft/persistence.ts';
import type { Done, ReplicaDisk } from '../replica/ports.ts';
import type { Logger } from '../runtime/logger.ts';
import { checkStoreFits } from '../runtime/memory/check-fit.ts';
import type { Pacer } from '../runtime/pacer/pacer.ts';
import { type OpenedStorage, openStorage, segmentBytesIn } from '../storage/open-storage.ts';
import { finishSettingAside, setAside } from '../storage/set-aside.ts';
import type { SnapshotSource, Storage } from '../storage/storage.ts';
import { fromCallback } from './local-node.ts';
import type { BaseParts } from './node-parts.ts';

const limits = {
  /** Interval between progress log lines. Faster loads log nothing. */
  intervalMs: 1000,
  /** Bytes to write per event loop tick when a snapshot must finish quickly. This takes a few milliseconds. */
  urgentBatchBytes: 1024 * 1024,
} as const;

interface OpenDataOptions {
  readonly config: Pick<NodeConfig, 'dataDir' | 'nodeName' | 'setAside' | 'memory'>;
  readonly logger: Pick<NodeLogger, 'log'>;
  onFailure(error: unknown): void;
}

type OpenedData = OpenedStorage & { readonly directoryId: string };

/** Opens the data directory. If `set-aside` names the directory or its cluster, first moves the data to a subdirectory. */
export async function openData(options: OpenDataOptions): Promise<OpenedData> {
  const { config, logger } = options;
  const { dataDir, setAside: id } = config;
  if (id !== undefined) await finishSettingAside(dataDir, id);
  checkStoreFits(config.memory, { bytes: await segmentBytesIn(dataDir), heapBytes: 0 });
  let opened = await open(options);
  const cluster = setAsideName(opened.durable, config.nodeName);
  if (id !== undefined && (id === cluster || id === opened.directoryId)) {
    await opened.storage.close();
    const path = await setAside(dataDir, id);
    logger.log.warn({ cluster, path }, 'the data of this cluster was set aside');
    opened = await open(options);
  }
  for (const { message } of opened.repairs) {
    logger.log.warn({ reason: message }, 'damage was repaired');
  }
  return opened;
}

/** Returns the value of `set-aside` that selects this data, if any. */
function setAsideName(durable: DurableState, nodeName: string): string | undefined {
  const servers = serversOf(durable);
  const isAlone = servers.length === 1 && servers[0]?.id === nodeName;
  return durable.hardState.cluster?.id ?? (isAlone ? unusedCluster : undefined);
}

export function serversOf({ snapshot, entries }: DurableState): readonly Server[] {
  const membership = new Membership(snapshot ?? noConfiguration);
  membership.append(entries.filter(({ index }) => index > (snapshot?.index ?? 0)));
  return membership.configuration.servers;
}

async function open({ config, onFailure }: OpenDataOptions): Promise<OpenedData> {
  const opened = await openStorage({ dir: config.dataDir, nodeId: config.nodeName, onFailure });
  try {
    return { ...opened, directoryId: await opened.storage.directoryId(opened.durable.hardState) };
  } catch (error) {
    await opened.storage.close();
    throw error;
  }
}

/** How much of a snapshot has been loaded. */
export interface LoadProgress {
  readonly keys: number;
  readonly bytes: number;
  readonly bytesTotal: number;
  /**
   * Estimated memory for the whole store: the memory used so far plus the unread snapshot bytes. The estimate grows as
   * the load proceeds.
   */
  readonly needed: Footprint;
  /** Lower bound on the heap needed to load the whole store. */
  readonly heapBytesMin: number;
}

type ProgressListener = (progress: LoadProgress) => void;

/** Adapts the storage to the replica's callback interface. */
export function replicaDisk(
  storage: Storage,
  pacer: Pacer,
  onProgress?: ProgressListener,
): ReplicaDisk {
  return {
    write: (write, done) => settle(storage.write(write), done),
    saveSnapshot: (meta, chunks, done, isUrgent) => {
      // Write at full speed once storage is closed, because shutdown is waiting for the snapshot.
      const paced = withPauses(chunks, pacer, () => storage.isClosed || isUrgent());
      settle(saveSnapshot(storage, meta, paced), done);
    },
    keepSnapshot: (index) => storage.keepSnapshot(index),
    loadSnapshot: (meta, done, reserve) => {
      const loading = loadStore(storage, meta, (progress) => {
        onProgress?.(progress);
        return fromCallback((proceed) => reserve(progress.needed, proceed));
      });
      settle(loading, done);
    },
  };
}

/** Loads the store from a snapshot, and waits for `onProgress` after each chunk. Without a snapshot the store is empty. */
export async function loadStore(
  storage: SnapshotSource,
  meta: SnapshotMeta | undefined,
  onProgress?: (progress: LoadProgress) => Promise<void> | void,
): Promise<Store> {
  if (meta === undefined) return new Store();
  const bytesTotal = await storage.snapshotSize(meta);
  const reader = new SnapshotReader(meta.index);
  let bytes = 0;
  for await (const chunk of storage.readSnapshot(meta)) {
    reader.push(chunk);
    bytes += chunk.length;
    const { footprint } = reader;
    const needed = {
      bytes: footprint.bytes + bytesTotal - bytes,
      heapBytes: Math.max(footprint.heapBytes, reader.heapBytes),
    };
    await onProgress?.({
      keys: reader.keys,
      bytes,
      bytesTotal,
      needed,
      heapBytesMin: reader.heapBytes,
    });
  }
  return reader.finish();
}

/** Loads the store at startup. @throws CONFIG if it does not fit in memory alongside the log. */
export function loadFittingStore(
  { config, storage, log }: Pick<BaseParts, 'config' | 'storage' | 'log'>,
  { snapshot, entries }: DurableState,
): Promise<Store> {
  const logBytes = entries.reduce((sum, { data }) => sum + data.length, 0);
  const onProgress = createProgressLogger(log, () => performance.now());
  return loadStore(storage, snapshot, (progress) => {
    checkStoreFits(config.memory, {
      bytes: logBytes + progress.bytesTotal,
      heapBytes: progress.heapBytesMin,
    });
    onProgress(progress);
  });
}

/** Saves a snapshot and resolves once it is durable. On failure, no partial file is left behind. */
export async function saveSnapshot(
  storage: Storage,
  meta: SnapshotMeta,
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<void> {
  const sink = await storage.createSnapshot(meta);
  try {
    for await (const chunk of chunks) await sink.write(chunk);
    await sink.commit();
  } catch (error) {
    await sink.abort();
    throw error;
  }
}

/**
 * Pauses between snapshot chunks to let other work run. While `isUrgent` returns true, several chunks are written per
 * event loop tick, because one per tick is too slow on a busy node.
 */
async function* withPauses(
  chunks: Iterable<Uint8Array>,
  pacer: Pacer,
  isUrgent: () => boolean,
): AsyncGenerator<Uint8Array> {
  const slices = pacer.slices('background');
  let batch: Buffer | undefined;
  let batchBytes = 0;
  for (const chunk of chunks) {
    if (batch !== undefined && batchBytes > 0 && batchBytes + chunk.length > batch.length) {
      yield batch.subarray(0, batchBytes);
      batchBytes = 0;
      await slices.next('call');
    }
    if (batchBytes > 0 || (isUrgent() && chunk.length < limits.urgentBatchBytes / 2)) {
      batch ??= Buffer.allocUnsafeSlow(limits.urgentBatchBytes);
      batch.set(chunk, batchBytes);
      batchBytes += chunk.length;
    } else {
      yield chunk;
      await slices.next(isUrgent() ? 'call' : 'background');
    }
  }
  if (batch !== undefined && batchBytes > 0) yield batch.subarray(0, batchBytes);
}

function settle<Result>(work: Promise<Result>, done: Done<Result>): void {
  work.then(
    (result) => done(undefined, result),
    (error: Error) => done(error, undefined),
  );
}

/** Returns a callback that logs snapshot load progress. It can be reused for successive snapshots. */
export function createProgressLogger(
  log: Logger,
  now: () => number,
): (progress: Pick<LoadProgress, 'keys' | 'bytes' | 'bytesTotal'>) => void {
  let lastBytes = Number.POSITIVE_INFINITY;
  let loggedMs = 0;
  return ({ keys, bytes, bytesTotal }) => {
    const isNew = bytes <= lastBytes;
    lastBytes = bytes;
    if (isNew) loggedMs = now();
    if (now() - loggedMs < limits.intervalMs) return;
    loggedMs = now();
    const percent = Math.floor((bytes / bytesTotal) * 100);
    log.info({ keys, bytes, bytesTotal, percent }, 'loading a snapshot');
  };
}
