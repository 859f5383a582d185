import { mokv } from '../../../api/gen/messages.js';
import { RecordSplitter } from '../../../api/record-splitter.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import {
  type ByteString,
  bufferOf,
  byteStringOf,
  bytesOf,
} from '../../../shared/keys/byte-string.ts';
import { limits as storeLimits } from '../../../shared/keys/size-limits.ts';
import { type ClientSession, ClientSessions, type CompletedRequest } from '../client-sessions.ts';
import { readLimits, readStagedKey, readStagedLease } from '../commands/command-message.ts';
import { describeUnsupportedItem } from '../commands/command-versions.ts';
import { type Footprint, minHeapBytes, withLeases } from '../footprint.ts';
import { revisionsMaxOf } from '../history/history.ts';
import { noLeases } from '../leases.ts';
import { readSpans } from '../retention/leased-spans.ts';
import { Retention } from '../retention/retention.ts';
import { StagedRestore } from '../staged-restore.ts';
import { readStamp } from '../stamp.ts';
import { defaultStateLimits } from '../state-limits.ts';
import { Store } from '../store.ts';
import type { StoreState } from '../store-state.ts';
import { fromSubjectsMessage } from '../subjects.ts';
import { steadyTimeline, type Timeline } from '../time/timeline.ts';
import { KeyRecord } from '../tree/key-record.ts';
import { type ItemRecord, pack, readItemRecord } from '../tree/packed-item.ts';
import { UndoChecker, UndoReader } from './snapshot-history.ts';
import { ItemsReader } from './snapshot-items.ts';
import { parseOutcomeMessage } from './snapshot-outcome.ts';
import { snapshotFormats, validateSnapshotFormat } from './snapshot-writer.ts';

const { SnapshotRecord } = mokv.v1;

/**
 * Builds a store from snapshot chunks. Reads both the mokv format and Go mökv's format, which is unordered and has no
 * header or revisions. Throws CORRUPT. The caller must first check that the data is complete and intact, because a
 * truncated Go mökv snapshot can still be valid.
 *
 * `verify` mode runs the same checks but discards the data after each chunk, keeping only the sessions, the lease IDs
 * and the keys in the history (all keys for Go mökv). No check may depend on anything else, or a follower could accept
 * a snapshot that it cannot load.
 */
export class SnapshotReader {
  readonly #appliedIndex: number;
  readonly #keys = new ItemsReader();
  readonly #key = new KeyRecord();
  readonly #leases = noLeases();
  readonly #sessions = new ClientSessions();
  #retention = new Retention();
  #staged = new StagedRestore();
  readonly #events: UndoReader | UndoChecker;
  readonly #leaseIds = new Set<number>();
  readonly #counts = { kept: 0, staged: 0 };
  /**
   * The client session currently being loaded. The requests recorded for one session may span several snapshot records.
   */
  #client: Client | undefined;
  #records = 0;
  #header: Header | undefined;
  readonly #splitter = new RecordSplitter((bytes, start, end) =>
    this.#acceptRecord(bytes, start, end),
  );

  /** `appliedIndex` is the last log index the snapshot covers. It is not stored in the snapshot data. */
  constructor(appliedIndex: number, mode: 'load' | 'verify' = 'load') {
    this.#appliedIndex = appliedIndex;
    this.#events = mode === 'load' ? new UndoReader(() => this.#keys.items) : new UndoChecker();
  }

  /** The number of keys read so far. */
  get keys(): number {
    return this.#keys.size;
  }

  /** The minimum heap needed for the keys and leases declared in the header. */
  get heapBytes(): number {
    const { keys = 0, leases = 0 } = this.#header?.counts ?? {};
    return minHeapBytes(keys, leases);
  }

  /** Memory used by the data loaded so far. */
  get footprint(): Footprint {
    const parts: Footprint[] = [
      withLeases(this.#keys.footprint, this.#leases.size),
      this.#retention.kept.footprint,
      this.#staged.footprint,
      { bytes: this.#sessions.bytes, heapBytes: this.#sessions.bytes },
      ...(this.#events instanceof UndoReader ? [this.#events.footprint] : []),
    ];
    const sum = (name: keyof Footprint): number => parts.reduce((all, part) => all + part[name], 0);
    return { bytes: sum('bytes'), heapBytes: sum('heapBytes') };
  }

  /** The cluster that wrote the snapshot or backup. Empty if it had no ID. */
  get clusterId(): string {
    return this.#header?.clusterId ?? '';
  }

  /** Whether a mokv snapshot header has been read. */
  get hasHeader(): boolean {
    return this.#header !== undefined;
  }

  push(chunk: Uint8Array): void {
    try {
      this.#splitter.push(chunk);
    } catch (error) {
      throw Error.isError(error) && error.name === 'RangeError'
        ? corrupt(`record ${this.#records}: ${error.message}`, error)
        : error;
    }
    if (this.#isVerifying && this.hasHeader) this.#discard();
  }

  /** Checks that the chunks read so far form a complete snapshot. */
  checkEnd(): void {
    const where = `after ${this.#records} records`;
    if (!this.#splitter.isBetweenRecords) throw corrupt(`truncated record ${where}`);
    this.#finishClient();
    this.#checkCounts(this.#header ?? createMigrationHeader(this.keys), where);
  }

  finish(): Store {
    invariant(this.#events instanceof UndoReader, 'finish() requires load mode');
    this.checkEnd();
    const header = this.#header ?? createMigrationHeader(this.keys);
    const changes = this.#events.changes(header.history.compactedRevision, header.state.revision);
    return new Store({
      ...header.state,
      history: { ...header.history, ...changes },
      items: this.#keys.items,
      appliedIndex: this.#appliedIndex,
      leases: this.#leases,
      sessions: this.#sessions,
      retention: this.#retention,
      staged: this.#staged,
    });
  }

  get #isVerifying(): boolean {
    return this.#events instanceof UndoChecker;
  }

  #discard(): void {
    this.#keys.discard();
    this.#leases.clear();
    this.#retention = new Retention();
    this.#staged = new StagedRestore();
  }

  #checkCounts({ counts }: Header, where: string): void {
    const [keys, leases, clients] = [this.#keys.size, this.#leaseIds.size, this.#sessions.size];
    const { kept, staged } = this.#counts;
    if (keys !== counts.keys) {
      throw corrupt(`data ends ${where}, but the header declares ${counts.keys} keys`);
    }
    const same = leases === counts.leases && clients === counts.clients && staged === counts.staged;
    if (!same || this.#events.size !== counts.events || kept !== counts.kept)
      throw corrupt(`data ends ${where}, which does not match the counts in the header`);
  }

  #acceptRecord(bytes: Buffer, start: number, end: number): void {
    const header = this.#header;
    if (header && this.#key.read(bytes, start, end)) this.#addKey(this.#key, header);
    else {
      const record = header && readItemRecord(bytes, start, end);
      if (header && record?.eventRevision) this.#addEvent(record, header);
      else this.#acceptMessage(decodeRecord(bytes.subarray(start, end), this.#records));
    }
    this.#records += 1;
  }

  #acceptMessage(record: mokv.v1.SnapshotRecord): void {
    if (record.header) {
      if (this.#records > 0) throw corrupt(`record ${this.#records} is an unexpected header`);
      this.#header = decodeHeader(record.header);
      this.#retention = emptyRetentionOf(record.header);
      this.#sessions.restores = record.header.restores ?? 0;
      this.#staged = new StagedRestore(byteStringOf(record.header.restoreId ?? noBytes));
    } else if (this.#header) {
      this.#acceptNative(record, this.#header);
    } else if (record.key.length > 0) {
      this.#addMigrated(byteStringOf(record.key), bufferOf(record.value));
    }
    // Records with an empty key are skipped. They appear if a Go mökv node has restored a mokv snapshot, because it
    // stores mokv's metadata records under the empty key.
  }

  #acceptNative(record: mokv.v1.SnapshotRecord, header: Header): void {
    const { lease, client, staged, stagedLease, kept, stagedKept } = record;
    if (lease) this.#addLease(lease);
    else if (client) this.#addClient(client);
    else if (kept) this.#addRetained('kept', kept);
    else if (stagedKept) this.#addRetained('staged', stagedKept);
    else if (staged || stagedLease) this.#addStaged(record);
    else this.#addItemRecord(toItemRecord(record), header);
  }

  #addItemRecord(record: ItemRecord, header: Header): void {
    const { packed, eventRevision } = record;
    if (eventRevision > 0) this.#addEvent(record, header);
    else if (this.#key.read(bytesOf(packed), 0, packed.length)) this.#addKey(this.#key, header);
    else this.#rejectIfInvalid('invalid numeric fields');
  }

  #addEvent(record: ItemRecord, { state, history }: Header): void {
    const { eventRevision: revision } = record;
    const isInHistory = history.compactedRevision < revision && revision <= state.revision;
    if (!(isInHistory && this.#events.add(record, history.compactedRevision))) {
      throw corrupt(`record ${this.#records} is an invalid event`);
    }
  }

  #addKey(record: KeyRecord, { state, history }: Header): void {
    const { keyBytes, valueBytes, modRevision } = record;
    this.#rejectIfInvalid(
      hasValidRevisions(record, state.revision)
        ? validateSizes(keyBytes, valueBytes)
        : 'invalid revisions',
    );
    // Events are checked against the complete set of keys, so no key may follow an event.
    if (this.#events.size > 0 || !this.#keys.add(record))
      throw corrupt(`record ${this.#records} is out of order`);
    if (modRevision > history.compactedRevision) this.#events.expect(record);
  }

  #addLease({ id, alias, owner, ttlMs, expiresAtMs }: mokv.v1.ISnapshotLease): void {
    if (!id || !ttlMs || !expiresAtMs) throw corrupt(`record ${this.#records} is an invalid lease`);
    const term = {
      id,
      ttlMs,
      expiresAtMs,
      owner: byteStringOf(owner ?? noBytes),
      ...(alias && { alias }),
    };
    if (this.#leaseIds.has(id)) throw corrupt(`record ${this.#records} is a duplicate lease`);
    this.#leaseIds.add(id);
    this.#leases.set(id, term);
  }

  #addClient(record: mokv.v1.ISnapshotClient): void {
    const client = byteStringOf(record.client ?? noBytes);
    if (this.#client?.client !== client) {
      this.#finishClient();
      const { firstOpen, seenMs } = record;
      this.#client = { client, firstOpen: firstOpen ?? 0, seenMs: seenMs ?? 0, requests: [] };
    }
    for (const request of record.requests ?? []) {
      this.#client.requests.push(parseRequest(request, this.#records));
    }
  }

  #finishClient(): void {
    if (this.#client !== undefined) this.#sessions.add(this.#client);
    this.#client = undefined;
  }

  #addRetained(part: 'kept' | 'staged', record: Uint8Array): void {
    this.#counts[part] += 1;
    try {
      (part === 'kept' ? this.#retention : this.#staged.retention).load(record);
    } catch (error) {
      this.#rejectIfInvalid(messageOf(error));
    }
  }

  #addStaged({ staged, stagedLease }: mokv.v1.SnapshotRecord): void {
    this.#counts.staged += 1;
    try {
      this.#staged.add({
        keys: staged ? [readStagedKey(staged)] : [],
        leases: stagedLease ? [readStagedLease(stagedLease)] : [],
      });
    } catch (error) {
      this.#rejectIfInvalid(messageOf(error));
    }
  }

  /**
   * Adds a key from a Go mökv snapshot, validating it against the limits of cluster version 1, which Go mökv clusters
   * use.
   */
  #addMigrated(key: ByteString, value: Buffer): void {
    this.#rejectIfInvalid(
      validateSizes(key.length, value.length) ?? describeUnsupportedItem({ key, value }),
    );
    const { items, size } = this.#keys;
    items.write(key, pack(key, { ...migratedItem, value: this.#isVerifying ? noBytes : value }));
    if (items.size === size) throw corrupt(`record ${this.#records} is a duplicate key`);
  }

  #rejectIfInvalid(problem: string | undefined): void {
    if (problem !== undefined) throw corrupt(`record ${this.#records} has ${problem}`);
  }
}

interface Header {
  readonly clusterId: string;
  readonly state: Pick<
    StoreState,
    | 'revision'
    | 'appliedHash'
    | 'timeMs'
    | 'timeline'
    | 'leaseClockMs'
    | 'lastLeaseId'
    | 'cluster'
    | 'limits'
    | 'subjects'
  >;
  readonly history: Pick<StoreState['history'], 'compactedRevision' | 'compaction'>;
  readonly counts: Counts;
}

interface Counts {
  readonly keys: number;
  readonly leases: number;
  readonly clients: number;
  readonly staged: number;
  readonly events: number;
  readonly kept: number;
}

interface Client extends ClientSession {
  readonly requests: CompletedRequest[];
}

const noBytes = Buffer.alloc(0);

/**
 * Metadata for keys from a Go mökv snapshot, which has no revisions and lists keys in arbitrary order. Giving every key
 * the same revision makes the order irrelevant.
 */
const migratedItem = {
  createRevision: 1,
  modRevision: 1,
  version: 1,
  expiresAtMs: 0,
  leaseId: 0,
} as const;

function createMigrationHeader(keys: number): Header {
  return decodeHeader({ format: snapshotFormats.first, revision: keys, keys });
}

function decodeRecord(part: Buffer, position: number): mokv.v1.SnapshotRecord {
  try {
    return SnapshotRecord.decode(StrictReader.over(part));
  } catch (error) {
    throw corrupt(`record ${position} cannot be decoded: ${messageOf(error)}`, error);
  }
}

function decodeHeader(fields: mokv.v1.ISnapshotHeader): Header {
  const header = new mokv.v1.SnapshotHeader(fields);
  const {
    format,
    revision,
    timeMs,
    historyRevisions,
    clusterId: id,
    clusterVersion: version,
  } = header;
  const fault = validateSnapshotFormat(format);
  if (fault !== undefined) throw corrupt(fault);
  const limits = header.limits ? readLimits(header.limits) : defaultStateLimits;
  if (historyRevisions > Math.min(revision, revisionsMaxOf(limits.historyBytes)))
    throw corrupt('the history is too long');
  return {
    clusterId: id,
    state: {
      revision,
      appliedHash: header.appliedHash,
      timeMs,
      timeline: readTimeline(header),
      leaseClockMs: format < snapshotFormats.withHistory ? timeMs : header.leaseClockMs,
      limits,
      subjects: fromSubjectsMessage(header.subjects ?? {}),
      lastLeaseId: header.lastLeaseId,
      // Restore the cluster identity only if the header has both a cluster ID and a cluster version. A backup's header
      // has no version, so a store loaded from a backup does not inherit the original cluster's identity.
      cluster: id && version ? { id, version } : undefined,
    },
    history: { compactedRevision: revision - historyRevisions, compaction: header.compaction },
    counts: header,
  };
}

function emptyRetentionOf({ restoredMs, leased }: mokv.v1.ISnapshotHeader): Retention {
  return new Retention([], undefined, restoredMs ?? 0, leased ? readSpans(leased) : undefined);
}

function readTimeline({ timeMs, wallMs, isContinuous, epochs }: mokv.v1.SnapshotHeader): Timeline {
  if (epochs.length === 0) return steadyTimeline(timeMs);
  return {
    wallMs,
    isContinuous,
    epochs: epochs.map((fields) => {
      const { revision, startMs, expectedMs, isObserved } = new mokv.v1.ClockEpoch(fields);
      return { revision, startMs, jumpMs: startMs - expectedMs, isObserved };
    }),
  };
}

function parseRequest(
  { sequence, commandHash, outcome, restores }: mokv.v1.ISnapshotRequest,
  position: number,
): CompletedRequest {
  const remembered = outcome ? parseOutcomeMessage(outcome) : undefined;
  if (!sequence || remembered === undefined) {
    throw corrupt(`record ${position} has a cached response of unknown type`);
  }
  return { sequence, commandHash: commandHash ?? 0, outcome: remembered, restores: restores ?? 0 };
}

function toItemRecord(record: mokv.v1.SnapshotRecord): ItemRecord {
  const { createRevision, modRevision, version, expiresAtMs, leaseId, leaseAlias } = record;
  const numbers = { createRevision, modRevision, version, expiresAtMs, leaseId };
  const [stamp, eventStamp] = [readStamp(record.stamp), readStamp(record.eventStamp)];
  const item = {
    value: bufferOf(record.value),
    stamp,
    ...numbers,
    ...(leaseAlias && { leaseAlias }),
  };
  const { eventRevision, expired } = record;
  return { packed: pack(byteStringOf(record.key), item), item, eventRevision, expired, eventStamp };
}

function hasValidRevisions(
  { createRevision, modRevision, version }: KeyRecord,
  revision: number,
): boolean {
  return (
    1 <= createRevision &&
    createRevision <= modRevision &&
    modRevision <= revision &&
    1 <= version &&
    version <= modRevision - createRevision + 1
  );
}

function validateSizes(keyBytes: number, valueBytes: number): string | undefined {
  if (keyBytes === 0) return 'no key';
  if (keyBytes > storeLimits.keyBytesMax) return `a key of ${keyBytes} bytes`;
  if (valueBytes > storeLimits.valueBytesMax) return `a value of ${valueBytes} bytes`;
  return undefined;
}

function corrupt(what: string, cause?: unknown): MokvError {
  return new MokvError('CORRUPT', `invalid store snapshot: ${what}`, { cause });
}
