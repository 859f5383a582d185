import { createHash, randomUUID } from 'node:crypto';
import { mokv } from '../../../api/gen/messages.js';
import { RecordSplitter } from '../../../api/record-splitter.ts';
import { clusterService } from '../../../api/services.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { byteStringOf, byteStringOfText } from '../../../shared/byte-string.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { limits as sharedLimits } from '../../../shared/size-limits.ts';
import type { StagedKey } from '../../kv/commands/command.ts';
import { faultOfFormat } from '../../kv/snapshot/snapshot-writer.ts';
import { dropStaged } from '../../kv/staged-restore.ts';
import type { Journal } from '../../observability/journal.ts';
import { pacing, type Slices } from '../../pacer/pacer.ts';
import { clientStream, type Rpc, serverStream } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import { type RestoreStep, restoreStepOf } from './restore-steps.ts';
import { saveSnapshot } from './save-snapshot.ts';

const limits = {
  /** A message is read in pieces of this size, after each of which a command may be full. */
  pieceBytes: 4096,
} as const;

export interface SnapshotServiceOptions {
  readonly node: LocalNode;
  readonly journal: Journal;
}

/** The methods of mokv.v1.Cluster that save and restore the whole store. */
export function snapshotRpcs({ node, journal }: SnapshotServiceOptions): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    serverStream({
      method: clusterService.saveSnapshot,
      requires,
      audit: { type: 'admin' },
      handle: (_, stream) => saveSnapshot(node, stream),
    }),
    clientStream({
      method: clusterService.restoreSnapshot,
      requires,
      audit: { type: 'admin' },
      handle: async (requests, call) => {
        const restore = new Restore(node, restoreStepOf(node, call), () => {
          call.auditDetail = { dry_run: true };
        });
        const restored = await restoreSnapshot(restore, requests);
        const { keys, revision } = restored;
        const isDryRun = call.auditDetail !== undefined;
        call.auditDetail = { ...call.auditDetail, keys: keys ?? 0 };
        if (!isDryRun) {
          const text = `${keys} keys of a snapshot took the place of the store at revision ${revision}`;
          journal.record({ type: 'restore', text, cause: `${call.user} asked for it` });
        }
        return restored;
      },
    }),
  ];
}

/**
 * Stages the received keys on all nodes. They replace the whole store only when all of them have arrived and the
 * digest is right. If the call fails, the store stays as it was.
 */
async function restoreSnapshot(
  restore: Restore,
  requests: AsyncIterable<mokv.v1.RestoreSnapshotRequest>,
): Promise<mokv.v1.IRestoreSnapshotResponse> {
  try {
    for await (const request of requests) await restore.take(request);
    return await restore.finish();
  } catch (error) {
    await restore.abandon();
    throw error;
  }
}

class Restore {
  readonly #node: LocalNode;
  readonly #step: RestoreStep;
  readonly #beginDryRun: () => void;
  readonly #id = byteStringOfText(randomUUID());
  readonly #digest = createHash('sha256');
  readonly #splitter = new RecordSplitter((bytes, start, end) =>
    this.#acceptRecord(bytes.subarray(start, end)),
  );
  readonly #slices: Slices;
  #isDryRun: boolean | undefined;
  #expectedDigest: Buffer | undefined;
  #header: mokv.v1.ISnapshotHeader | undefined;
  #batch: StagedKey[] = [];
  #batchBytes = 0;
  #keys = 0;
  #hasStaged = false;

  /** `beginDryRun` is called if the caller only wants to see what would happen. */
  constructor(node: LocalNode, step: RestoreStep, beginDryRun: () => void) {
    this.#node = node;
    this.#slices = node.pacer.slices('bulk');
    this.#step = step;
    this.#beginDryRun = beginDryRun;
  }

  async take({ start, data, digest }: mokv.v1.RestoreSnapshotRequest): Promise<void> {
    if (start) {
      if (this.#isDryRun !== undefined) throw malformed('it begins twice');
      this.#isDryRun = start.dryRun ?? false;
      if (this.#isDryRun) this.#beginDryRun();
      return;
    }
    if (this.#isDryRun === undefined) throw malformed('it does not begin with its start');
    if (this.#expectedDigest !== undefined) throw malformed('it goes on after its digest');
    if (digest) this.#expectedDigest = Buffer.from(digest);
    else if (data) await this.#takeData(data);
    else throw malformed('it has a part of no known kind');
  }

  async finish(): Promise<mokv.v1.IRestoreSnapshotResponse> {
    const header = this.#header;
    if (this.#expectedDigest === undefined) throw malformed('it ends before its digest');
    if (!this.#digest.digest().equals(this.#expectedDigest)) {
      throw malformed('its bytes do not have its digest: it was damaged on the way or on disk');
    }
    if (header === undefined || !this.#splitter.isBetweenRecords) throw malformed('it ends early');
    if ((header.keys ?? 0) !== this.#keys) {
      throw malformed(`it has ${this.#keys} keys, its header announces ${header.keys}`);
    }
    const { keys: keysBefore, revision } = this.#node.status();
    if (this.#isDryRun) return { revision, keys: this.#keys, keysBefore };
    await this.#stage();
    return {
      revision: await this.#finishRestore(header.revision ?? 0),
      keys: this.#keys,
      keysBefore,
    };
  }

  /** The state machine refuses this if the staged keys are gone, for example because another restore began. */
  #finishRestore(revision: number): Promise<number> {
    const finish = { restoreId: this.#id, keys: this.#keys, revision };
    return this.#step({ type: 'finishRestore', ...finish }).catch((error: unknown) => {
      throw error instanceof MokvError && error.code === 'INVALID_ARGUMENT'
        ? overtaken(error)
        : error;
    });
  }

  /** Drops the staged keys. If this fails, the next leader does it. */
  async abandon(): Promise<void> {
    if (!this.#hasStaged) return;
    await this.#step(dropStaged).catch(() => undefined);
  }

  async #takeData(data: Uint8Array): Promise<void> {
    for (let at = 0; at < data.length; at += limits.pieceBytes) {
      this.#takePiece(data.subarray(at, at + limits.pieceBytes));
      if (this.#batchBytes < pacing.bulkBytesMax && this.#batch.length < pacing.bulkKeysMax)
        continue;
      await this.#stage();
      await this.#slices.next();
    }
  }

  #takePiece(piece: Uint8Array): void {
    this.#digest.update(piece);
    try {
      this.#splitter.push(piece);
    } catch (error) {
      if (error instanceof MokvError) throw error;
      throw malformed(messageOf(error));
    }
  }

  async #stage(): Promise<void> {
    const keys = this.#batch;
    this.#batch = [];
    this.#batchBytes = 0;
    // This is proposed even without keys, so that keys of an earlier restore are not taken for those of this one.
    if (this.#isDryRun || (keys.length === 0 && this.#hasStaged)) return;
    this.#hasStaged = true;
    await this.#step({ type: 'stageRestore', restoreId: this.#id, keys });
  }

  #acceptRecord(bytes: Buffer): void {
    const record = mokv.v1.SnapshotRecord.decode(StrictReader.over(bytes));
    if (this.#header === undefined) {
      if (!record.header) throw malformed('it does not begin with the header of a snapshot');
      const fault = faultOfFormat(record.header.format ?? 0);
      if (fault !== undefined) throw malformed(fault);
      this.#header = record.header;
      return;
    }
    const { key, value, expiresAtMs } = record;
    if (key.length === 0) throw malformed('a key is empty');
    if (key.length > sharedLimits.keyBytesMax) throw malformed('a key is too long');
    if (value.length > sharedLimits.valueBytesMax) throw malformed('a value is too large');
    this.#keys += 1;
    // The value is copied, because the record is a part of the received message.
    this.#batch.push({ key: byteStringOf(key), value: Buffer.from(value), expiresAtMs });
    this.#batchBytes += key.length + value.length;
  }
}

function overtaken(cause: MokvError): MokvError {
  return new MokvError('CONDITION_FAILED', 'another restore or a change of leader came between', {
    hint: 'nothing was changed; restore one snapshot at a time, and this one again',
    cause,
  });
}

function malformed(reason: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the snapshot cannot be restored: ${reason}`, {
    hint: "nothing was changed; 'mokv snapshot verify FILE' checks a file",
  });
}
