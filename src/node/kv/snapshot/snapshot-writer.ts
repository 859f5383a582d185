import { mokv } from '../../../api/gen/messages.js';
import { lengthBytes, writeLength } from '../../../api/record-splitter.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { bytesOf } from '../../../shared/keys/byte-string.ts';
import { limits as sizes } from '../../../shared/keys/size-limits.ts';
import type { ClientSession, CompletedRequest } from '../client-sessions.ts';
import type { Undo } from '../history/history-block.ts';
import { varintBytes, writeVarint } from '../protobuf-fields.ts';
import { toSpansMessage } from '../retention/leased-spans.ts';
import { areSameLimits, defaultStateLimits } from '../state-limits.ts';
import { cloneView, type StateView, type StoreView } from '../store-state.ts';
import { toBackupSubjects, toSubjectsMessage } from '../subjects.ts';
import { leavesOf } from '../tree/item-tree.ts';
import type { Items } from '../tree/items.ts';
import type { KeyRecord } from '../tree/key-record.ts';
import {
  eventFieldsBytesMax,
  numbersBytesMax,
  writeEventFields,
  writeNoItem,
} from '../tree/packed-item.ts';
import { bytesOfSlots, itemBytesOf, type Page } from '../tree/page.ts';
import { toOutcomeMessage } from './snapshot-outcome.ts';

const { SnapshotRecord } = mokv.v1;

const limits = {
  /** Target chunk size. Exceeded only if a single record or B-tree leaf is larger. */
  chunkBytes: 256 * 1024,
  /** Maximum records per chunk, so that encoding a chunk of small records takes at most about a millisecond. */
  chunkRecords: 1024,
  /** A client with more cached responses than this is split across records. */
  requestsPerRecord: 64,
} as const;

/** Upper bound on the size of a key packed with `noItem`. */
const noItemBytesMax = sizes.keyBytesMax + numbersBytesMax;

/** The encoded protobuf field tags for SnapshotRecord.staged and former_lease_id, and StagedKey.expires_at_ms. */
const tags = { staged: 0x11a, formerLease: 0x138, stagedExpiry: 0x18 } as const;

/** The size of the field that a backup appends to the record of a leased key. */
export function formerLeaseBytes(leaseId: number): number {
  return varintBytes(tags.formerLease) + varintBytes(leaseId);
}

/**
 * Format 2 adds the cluster identity, format 3 adds the state for the etcd API (cluster version 4), and format 4 adds
 * retention. Older releases reject unknown formats, since they could not apply the log either.
 */
export const snapshotFormats = {
  first: 1,
  withCluster: 2,
  withHistory: 3,
  withRetention: 4,
} as const;

/** Returns an error message if this version cannot read the snapshot format. */
export function validateSnapshotFormat(format: number): string | undefined {
  if (format >= snapshotFormats.first && format <= snapshotFormats.withRetention) return undefined;
  return `unsupported format ${format} (this version supports up to ${snapshotFormats.withRetention})`;
}

/** A snapshot has a header, every key in byte order, and then leases, sessions, retention, staged keys and the history. */
export function encodeSnapshot(
  state: StateView,
  allocate?: Allocate,
): Generator<Uint8Array, void, undefined> {
  const { items, retention, staged } = state;
  const clones = { items: items.clone(), retention: retention.clone(), staged: staged.clone() };
  return drainSnapshot({ ...state, ...clones }, allocate);
}

type Allocate = (bytes: number) => Buffer;

/**
 * Reuses two buffers, to avoid producing garbage the size of the store. The caller must finish with each chunk before
 * requesting the next.
 */
export function alternatingBuffers(): Allocate {
  let [older, newer] = [Buffer.alloc(0), Buffer.alloc(0)];
  return (bytes) => {
    [older, newer] = [newer, older.length < bytes ? Buffer.allocUnsafeSlow(bytes) : older];
    return newer.subarray(0, bytes);
  };
}

/**
 * Like `encodeSnapshot`, but empties the state's trees while encoding, so that data overwritten since the state was
 * captured is freed early.
 */
export function* drainSnapshot(
  state: StateView,
  allocate?: Allocate,
): Generator<Uint8Array, void, undefined> {
  const chunks = new ChunkBuilder(allocate);
  chunks.add({ header: buildHeader(state) });
  yield* chunks.full();
  for (const items of state.items.drain()) yield* itemChunks(chunks, items);
  for (const message of auxiliaryRecords(state)) {
    chunks.add(message);
    yield* chunks.full();
  }
  for (const items of state.staged.items.drain()) {
    for (
      let position = 0, cursor = items.entries().cursor();
      position < items.size;
      position += 1
    ) {
      chunks.addStaged(cursor.moveTo(position));
      if (chunks.hasFullChunk) yield* chunks.full();
    }
  }
  for (const undo of state.history.undoLog()) {
    chunks.addEvent(undo);
    if (chunks.hasFullChunk) yield* chunks.full();
  }
  yield* chunks.last();
}

/**
 * Encodes a backup in the snapshot format: keys, retention, users and roles. Leases, sessions and the login key are
 * cluster-specific and are omitted.
 */
export function encodeKeys(view: StoreView): Generator<Uint8Array, void, undefined> {
  return drainKeys(cloneView(view));
}

/** Like `encodeKeys`, but removes keys from `view` as they are encoded, to free memory early. */
export function* drainKeys(view: StoreView): Generator<Uint8Array, void, undefined> {
  const { revision, keys, appliedHash, cluster, retention } = view;
  const chunks = new ChunkBuilder();
  chunks.add({
    header: {
      format: snapshotFormats.first,
      revision,
      keys,
      appliedHash: Number(appliedHash),
      clusterId: cluster?.id ?? '',
      subjects: toBackupSubjects(view.subjects),
      marksLeases: true,
      ...retentionFields(view),
    },
  });
  yield* chunks.full();
  for (const items of view.items.drain())
    yield* itemChunks(chunks, items, (record) => replaceLease(record, view));
  for (const kept of retention.drain()) {
    chunks.add({ kept });
    yield* chunks.full();
  }
  yield* chunks.last();
}

/** Encodes the items as snapshot chunks. Most tree leaves are copied without decoding their items. */
function* itemChunks(
  chunks: ChunkBuilder,
  items: Items,
  changeLeased?: (record: KeyRecord) => void,
): Generator<Uint8Array, void, undefined> {
  const cursor = items.entries().cursor();
  let first = 0;
  for (const { page, slots, leased } of leavesOf(items.root, {})) {
    const isChanged = items.isRestored || (changeLeased !== undefined && leased > 0);
    if (!isChanged && slots.every((slot) => typeof slot === 'number')) chunks.addPage(page, slots);
    else yield* oneByOne(first + slots.length);
    if (chunks.hasFullChunk) yield* chunks.full();
    first += slots.length;
  }

  function* oneByOne(end: number): Generator<Uint8Array, void, undefined> {
    for (let position = first; position < end; position += 1) {
      const { leaseId } = cursor.moveTo(position);
      if (leaseId !== 0) changeLeased?.(cursor);
      chunks.addItem(cursor, changeLeased ? leaseId : 0);
      if (chunks.hasFullChunk) yield* chunks.full();
    }
  }
}

/**
 * Replaces a key's lease with an equivalent expiry time. Backups omit leases, so a leased key, such as a lock, would
 * otherwise never expire after a restore.
 */
function replaceLease(record: KeyRecord, view: StoreView): void {
  const endMs = view.leaseExpiresAtMs(record.leaseId) ?? record.expiresAtMs;
  record.expiresAtMs = Math.min(endMs, record.expiresAtMs || endMs);
  record.dropLease();
}

/** Builds chunks of up to 256 KiB. A full chunk must be consumed before the next record is added. */
class ChunkBuilder {
  readonly #allocate: Allocate;
  #filled: Buffer[] = [];
  #chunk: Buffer;
  #used = 0;
  #records = 0;

  constructor(allocate: Allocate = Buffer.allocUnsafeSlow) {
    this.#allocate = allocate;
    this.#chunk = allocate(limits.chunkBytes);
  }

  get hasFullChunk(): boolean {
    return this.#filled.length > 0;
  }

  add(message: mokv.v1.ISnapshotRecord): void {
    const record = SnapshotRecord.encode(message).finish();
    this.#reserve(record.length);
    this.#chunk.set(record, this.#used + lengthBytes);
    this.#end(this.#used + lengthBytes + record.length);
  }

  addPage(page: Page, slots: readonly number[]): void {
    this.#reserve(slots.length * lengthBytes + bytesOfSlots(slots) + page.capacity);
    this.#used = page.writeRecords(slots, this.#chunk, this.#used);
    this.#records += slots.length;
  }

  addItem(record: KeyRecord, formerLeaseId: number): void {
    this.#reserve(record.writtenBytesMax + (formerLeaseId && formerLeaseBytes(formerLeaseId)));
    const chunk = this.#chunk;
    const end = record.write(chunk, this.#used + lengthBytes);
    if (formerLeaseId === 0) this.#end(end);
    else this.#end(writeVarint(chunk, writeVarint(chunk, end, tags.formerLease), formerLeaseId));
  }

  /**
   * Adds a key that is staged for an in-progress backup restore, copying its encoded bytes verbatim. The key's
   * revisions are assigned only when the restore finishes.
   */
  addStaged({ bytes: page, start, end, expiresAtMs }: KeyRecord): void {
    const bytes = end - start + 1 + varintBytes(expiresAtMs);
    this.#reserve(varintBytes(tags.staged) + varintBytes(bytes) + bytes);
    const chunk = this.#chunk;
    let at = writeVarint(chunk, this.#used + lengthBytes, tags.staged);
    at = writeVarint(chunk, at, bytes);
    at += page.copy(chunk, at, start, end);
    at = writeVarint(chunk, at, tags.stagedExpiry);
    this.#end(writeVarint(chunk, at, expiresAtMs));
  }

  addEvent(undo: Undo): void {
    const { page, slot, isCreation } = undo;
    const bytes = isCreation ? noItemBytesMax : itemBytesOf(slot);
    this.#reserve(bytes + eventFieldsBytesMax);
    const chunk = this.#chunk;
    const start = this.#used + lengthBytes;
    const itemEnd = isCreation
      ? writeNoItem(chunk, page.copyKey(slot, chunk, start))
      : page.copyItem(slot, chunk, start);
    this.#end(writeEventFields(chunk, itemEnd, undo));
  }

  *full(): Generator<Uint8Array, void, undefined> {
    const filled = this.#filled;
    this.#filled = [];
    yield* filled;
  }

  *last(): Generator<Uint8Array, void, undefined> {
    yield* this.full();
    yield this.#chunk.subarray(0, this.#used);
  }

  #reserve(recordBytes: number): void {
    const needed = lengthBytes + recordBytes;
    const fits = this.#used + needed <= this.#chunk.length;
    if (fits && this.#records < limits.chunkRecords) return;
    this.#filled.push(this.#chunk.subarray(0, this.#used));
    this.#chunk = this.#allocate(Math.max(limits.chunkBytes, needed));
    this.#used = 0;
    this.#records = 0;
  }

  #end(end: number): void {
    writeLength(this.#chunk, this.#used + lengthBytes, end);
    this.#used = end;
    this.#records += 1;
  }
}

function* auxiliaryRecords(state: StateView): Generator<mokv.v1.ISnapshotRecord, void, undefined> {
  for (const { owner, ...numbers } of state.leases.values()) {
    yield { lease: { owner: bytesOf(owner), ...numbers } };
  }
  for (const client of state.sessions.clients()) yield* clientRecords(client);
  for (const kept of state.retention.drain()) yield { kept };
  for (const stagedKept of state.staged.retention.drain()) yield { stagedKept };
  for (const stagedLease of state.staged.leases.values()) yield { stagedLease };
}

function buildHeader(state: StateView): mokv.v1.ISnapshotHeader {
  const { revision, appliedHash, timeMs, lastLeaseId, items, leases, sessions, staged, cluster } =
    state;
  return {
    ...selectFormat(state),
    ...retentionFields(state),
    revision,
    keys: items.size,
    appliedHash,
    timeMs,
    lastLeaseId,
    leases: leases.size,
    clients: sessions.size,
    restores: sessions.restores || null,
    staged: staged.size,
    restoreId: bytesOf(staged.restoreId),
    ...(cluster === undefined ? {} : { clusterId: cluster.id, clusterVersion: cluster.version }),
  };
}

/** Picks the oldest format that can represent the state, and returns its format-specific header fields. */
function selectFormat(state: StateView): mokv.v1.ISnapshotHeader {
  const { cluster, leaseClockMs, history, limits, retention, subjects } = state;
  if (cluster === undefined) return { format: snapshotFormats.first };
  if (cluster.version < clusterVersions.etcd) return { format: snapshotFormats.withCluster };
  return {
    format: snapshotFormats.withHistory,
    leaseClockMs,
    historyRevisions: history.revision - history.compactedRevision,
    events: history.events,
    compaction: history.compaction,
    limits: areSameLimits(limits, defaultStateLimits) ? null : limits,
    restoredMs: retention.restoredMs || null,
    leased: retention.leased ? toSpansMessage(retention.leased) : null,
    subjects: subjects.version === 0 ? null : toSubjectsMessage(subjects),
    ...(cluster.version >= clusterVersions.wallClock && timelineFields(state)),
  };
}

function timelineFields({ timeline: { epochs, ...clock } }: StateView): mokv.v1.ISnapshotHeader {
  return {
    ...clock,
    epochs: epochs.map(({ jumpMs, ...epoch }) => ({
      ...epoch,
      expectedMs: epoch.startMs - jumpMs,
    })),
  };
}

function retentionFields({ retention }: Pick<StateView, 'retention'>): mokv.v1.ISnapshotHeader {
  return retention.size === 0
    ? {}
    : { format: snapshotFormats.withRetention, kept: retention.size };
}

function* clientRecords({
  client,
  firstOpen,
  seenMs,
  requests,
}: ClientSession): Generator<mokv.v1.ISnapshotRecord, void, undefined> {
  const head = { client: bytesOf(client), firstOpen, seenMs };
  let at = 0;
  do {
    const part = requests.slice(at, at + limits.requestsPerRecord);
    yield { client: { ...head, requests: part.map(requestMessage) } };
    at += limits.requestsPerRecord;
  } while (at < requests.length);
}

function requestMessage({ sequence, commandHash, outcome, restores }: CompletedRequest) {
  return { sequence, commandHash, outcome: toOutcomeMessage(outcome), restores: restores || null };
}
