import { randomUUID } from 'node:crypto';
import { mokv } from '../../../api/gen/messages.js';
import { clusterService } from '../../../api/services.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import {
  clusterVersionError,
  leaderChange,
  notLeaderError,
} from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { BackupSize, ItemTotals } from '../../../shared/keys/backup-size.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { StagedKey } from '../../kv/commands/command.ts';
import { addFootprints, estimateMinFootprint, withLeases } from '../../kv/footprint.ts';
import { decodeRetained } from '../../kv/retention/retained-record.ts';
import { Retention } from '../../kv/retention/retention.ts';
import { unusedRevision } from '../../kv/snapshot/raise-revisions.ts';
import { dropStaged } from '../../kv/staged-restore.ts';
import { valueTypeOf } from '../../kv/stamp.ts';
import type { RestoredAccess, Subjects } from '../../kv/subjects.ts';
import { footprintOfSummary } from '../../kv/tree/tree-node.ts';
import type { RevokedCertificate } from '../../kv/trust.ts';
import { guardsToRestore } from '../../kv/trust.ts';
import type { Journal } from '../../observability/journal.ts';
import type { StoreSize } from '../../runtime/memory/store-quota.ts';
import type { Slices } from '../../runtime/pacer/pacer.ts';
import type { AuditObject } from '../audit.ts';
import { isLeader } from '../grpc/leader-calls.ts';
import { clientStream, type Rpc, serverStream } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { type LocalNode, reachesVersion, usableClusterVersion } from '../local-node.ts';
import {
  accessToRestore,
  BackupReader,
  type BackupSummary,
  malformedSnapshotError,
} from './backup-reader.ts';
import { createRestoreStep, type RestoreStep, type RestoreTarget } from './restore-steps.ts';
import { planCredentials, withListed } from './restored-credentials.ts';
import { keepCertificateRecords, revokeDroppedUsers } from './revocation-changes.ts';
import { saveSnapshot } from './save-snapshot.ts';

const limits = {
  /** Messages are parsed in chunks of this size, checking for a full batch after each chunk. */
  chunkBytes: 4096,
} as const;

export interface SnapshotServiceOptions extends RestoreTarget {
  readonly journal: Journal;
  /** Reads the certificates in the node's own CRL, if it does not enforce that file. */
  readListed(): Promise<readonly RevokedCertificate[]>;
}

/** The methods of mokv.v1.Cluster that save and restore the whole store. */
export function snapshotRpcs(options: SnapshotServiceOptions): Rpc[] {
  const { node, journal } = options;
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    serverStream({
      method: clusterService.saveSnapshot,
      requires,
      audit: { type: 'admin' },
      handle: (request, stream, { caller }) => saveSnapshot(node, request, stream, caller),
    }),
    clientStream({
      method: clusterService.restoreSnapshot,
      requires,
      audit: { type: 'admin' },
      handle: async (requests, call) => {
        // A client that follows redirects would abandon a follower halfway, which looks like a failed restore.
        if (call.leaderCalls === undefined && node.leader && !isLeader(node))
          throw notLeaderError(node.leader);
        const restore = new Restore(options, call);
        const restored = await restoreSnapshot(restore, requests);
        const { keys, revision } = restored;

        call.record.auditDetail = { ...call.record.auditDetail, keys: keys ?? 0 };
        if (!restore.isDryRun) {
          const code = restore.withUsers ? 'restored-with-users' : 'restored';
          journal.record({
            code,
            keys: keys ?? 0,
            revision: revision ?? 0,
            actor: call.caller.user,
          });
        }
        return restored;
      },
    }),
  ];
}

/**
 * Stages the received keys on all nodes, and replaces the store only once all keys have arrived and the digest matches.
 * On failure the store is unchanged, unless the caller asked to discard it first.
 */
async function restoreSnapshot(
  restore: Restore,
  requests: AsyncIterable<mokv.v1.RestoreSnapshotRequest>,
): Promise<mokv.v1.IRestoreSnapshotResponse> {
  try {
    for await (const request of requests) await restore.receive(request);
    return await restore.finish();
  } catch (error) {
    await restore.abandon();
    throw error;
  }
}

interface AccessPlan {
  /** The cluster's users, from which `access` was computed. */
  readonly subjects: Subjects;
  readonly access: RestoredAccess;
}

class Restore {
  readonly #node: LocalNode;
  readonly #readListed: SnapshotServiceOptions['readListed'];
  readonly #step: RestoreStep;
  readonly #call: ServedCall;
  readonly #id = byteStringOfText(randomUUID());
  readonly #backup = new BackupReader();
  readonly #slices: Slices;
  /** Undefined until the start message arrives. */
  isDryRun: boolean | undefined;
  withUsers = false;
  #withRevoked: boolean | undefined;
  #expectedDigest: Buffer | undefined;
  /** The cluster version that determines which features the restore commands may use. */
  #version: number = clusterVersions.first;
  /** The latest stageRestore command. The next batch is parsed while it is in flight. */
  #staging: Promise<unknown> | undefined;
  /** The term in which staging began. A leader in a later term drops the staged keys. */
  #stagedTerm: number | undefined;
  readonly #totals = { leases: 0, keptBytes: 0, kept: { bytes: 0, heapBytes: 0 } };
  #discardsStore = false;

  constructor({ node, writer, readListed }: SnapshotServiceOptions, call: ServedCall) {
    this.#readListed = readListed;
    this.#node = node;
    this.#slices = node.pacer.slices('bulk');
    this.#step = createRestoreStep({ node, writer }, call);
    this.#call = call;
  }

  async receive({
    start,
    startWithUsers,
    data,
    digest,
  }: mokv.v1.RestoreSnapshotRequest): Promise<void> {
    if (start) return this.#begin(start, false);
    if (startWithUsers) return this.#begin(startWithUsers, true);
    if (this.isDryRun === undefined)
      throw malformedSnapshotError('it does not begin with its start');
    if (this.#expectedDigest !== undefined)
      throw malformedSnapshotError('unexpected data after the digest');
    if (digest) this.#expectedDigest = Buffer.from(digest);
    else if (data) await this.#receiveData(data);
    else throw malformedSnapshotError('unknown message type in the stream');
  }

  async finish(): Promise<mokv.v1.IRestoreSnapshotResponse> {
    if (this.#expectedDigest === undefined)
      throw malformedSnapshotError('the stream ended before the digest');
    const backup = this.#backup.finish(this.#expectedDigest);
    const { keys: keysBefore, revision } = this.#node.status();
    await this.#stage();
    await this.#staging;
    for (;;) {
      const { revoked, ...plan } = await this.#planAccess(backup);
      const response = {
        keys: backup.keys,
        keysBefore,
        keepsVersions: this.#keepsVersions,
        revoked,
      };
      if (this.isDryRun) return { ...response, revision };
      try {
        return { ...response, revision: await this.#finishRestore(backup, plan) };
      } catch (error) {
        const isStale = error instanceof MokvError && error.metadata.reason === 'users-changed';
        if (!isStale || this.#call.cancelled) throw error;
      }
    }
  }

  async #planAccess(saved: BackupSummary): Promise<AccessPlan & { revoked: string[] }> {
    const node = this.#node;
    const id = node.read(this.#call.caller).view().cluster?.id;
    const isOwn = saved.clusterId === id;
    const listed = isOwn ? [] : await this.#readListed();
    if (this.withUsers) await node.readBarrier();
    const { subjects } = node.summary;
    const { backup, revoked } = this.withUsers
      ? planCredentials(saved, { id, subjects }, this.#withRevoked)
      : { backup: saved, revoked: [] };
    const source = {
      subjects: backup.subjects,
      trust: withListed(
        { ...backup.trust, guards: guardsToRestore(backup.trust, subjects.trust) },
        listed,
      ),
      // A cluster that restores its own backup is not its own successor.
      clusterId: isOwn ? '' : backup.clusterId,
    };
    const { versionHolders } = node.status().raft;
    const access = accessToRestore(source, this.withUsers, this.#version, versionHolders);
    return { subjects, access, revoked };
  }

  async #begin(start: mokv.v1.IRestoreStart, withUsers: boolean): Promise<void> {
    const { dryRun, size, discardExisting, withRevoked } = start;
    if (this.isDryRun !== undefined) throw malformedSnapshotError('duplicate start message');
    const node = this.#node;
    this.isDryRun = dryRun ?? false;
    this.withUsers = withUsers;
    this.#withRevoked = withRevoked ?? undefined;
    this.#discardsStore = discardExisting ?? false;
    // Set this first so that failed restores are audited with these details too.
    this.#call.record.auditDetail = auditedOptions(start, withUsers);
    // The restore depends on the current cluster ID, cluster version and revision, so wait for this node to catch up in
    // case it is a lagging follower.
    if (!dryRun || withUsers) await node.readBarrier();
    // A new cluster is about to raise its version.
    await reachesVersion(node, clusterVersions.guards);
    this.#version = usableClusterVersion(node);
    this.#backup.hasRecords = this.#version >= clusterVersions.valueTypes;
    if (withUsers && this.#version < clusterVersions.users)
      throw clusterVersionError('users and roles', node.status().raft.versionHolders);
    if (size)
      this.#checkQuota({
        bytes: size.storeBytes ?? 0,
        footprint: estimateMinFootprint(readSize(size)),
      });
    if (discardExisting && !dryRun) await this.#discardStore();
  }

  /**
   * Clears the store by restoring an empty backup, which frees all keys, leases and retained versions in one step.
   * Retention rules are kept.
   */
  async #discardStore(): Promise<void> {
    const restoreId = byteStringOfText(randomUUID());
    await this.#step({ type: 'stageRestore', restoreId, keys: [] });
    await this.#step({ type: 'finishRestore', restoreId, keys: 0, revision: 0 });
    await this.#node.readBarrier();
    // Clients can write to the emptied store during the restore, so later quota checks must include its contents.
    this.#discardsStore = false;
  }

  get #keepsVersions(): boolean {
    return this.#version >= clusterVersions.longRun;
  }

  get #hasLeaderChanged(): boolean {
    return this.#stagedTerm !== undefined && this.#node.term !== this.#stagedTerm;
  }

  /**
   * Returns the store revision to continue from after the restore, chosen so that no revision number is reused.
   * Undefined if no jump is needed, because the backup is from this cluster's own history.
   */
  #targetRevision(backup: BackupSummary): number | undefined {
    const { cluster, revision } = this.#node.read(this.#call.caller).view();
    if (backup.clusterId === cluster?.id && backup.revision <= revision) return undefined;
    return unusedRevision(Math.max(backup.revision, revision), unixTimeMs());
  }

  /**
   * Replaces the store with the staged keys. The state machine rejects the command if those keys were dropped, e.g.
   * because another restore started.
   */
  #finishRestore(backup: BackupSummary, { subjects, access }: AccessPlan): Promise<number> {
    const { keys, leases, kept } = backup;
    const revision = this.#targetRevision(backup) ?? 0;
    const lastLeaseId = this.#keepsVersions ? revision : 0;
    const finish = {
      restoreId: this.#id,
      keys,
      leases,
      kept,
      revision,
      lastLeaseId,
      ...(this.#version >= clusterVersions.trust
        ? keepCertificateRecords(subjects, revokeDroppedUsers(subjects, access, unixTimeMs()))
        : access),
    };
    const usersVersion = this.withUsers ? subjects.version : undefined;
    return this.#step({ type: 'finishRestore', ...finish }, usersVersion).catch(
      (error: unknown) => {
        if (!(error instanceof MokvError) || error.code !== 'INVALID_ARGUMENT') throw error;
        throw this.#hasLeaderChanged
          ? interruptedError('the leader changed')
          : supersededError(error);
      },
    );
  }

  /** Drops the staged keys. If this fails, the next leader drops them. */
  async abandon(): Promise<void> {
    if (this.#staging === undefined) return;
    await this.#staging.catch(() => undefined);
    // Skip the cleanup after a leader change: it could drop keys that the client's retry has staged on the new leader.
    if (this.#hasLeaderChanged) return;
    await this.#step(dropStaged).catch(() => undefined);
  }

  async #receiveData(data: Uint8Array): Promise<void> {
    for (let at = 0; at < data.length; at += limits.chunkBytes) {
      this.#backup.push(data.subarray(at, at + limits.chunkBytes));
      if (!this.#backup.hasFullBatch) continue;
      await this.#stage();
      await this.#slices.next();
    }
  }

  /**
   * Throws if the staged data exceeds the store quota. Works on followers too, because every node has all members'
   * memory budgets.
   */
  #checkQuota(staged: StoreSize): void {
    const refusal = this.#node.quota.checkRestore(staged, this.#discardsStore);
    if (refusal !== undefined) throw refusal;
  }

  /** Adds a batch to the running totals and returns the total size. */
  #count({ leases, kept }: ReturnType<BackupReader['takeBatch']>): StoreSize {
    const totals = this.#totals;
    totals.leases += leases.length;
    const retention = new Retention();
    for (const record of kept) retention.load(record);
    totals.keptBytes += retention.kept.bytes;
    totals.kept = addFootprints(totals.kept, retention.kept.footprint);
    const { items } = this.#backup;
    return {
      bytes: items.bytes + totals.keptBytes,
      footprint: withLeases(addFootprints(footprintOfSummary(items), totals.kept), totals.leases),
    };
  }

  async #stage(): Promise<void> {
    const batch = this.#backup.takeBatch();
    this.#checkQuota(this.#count(batch));
    if (this.#version < clusterVersions.valueTypes && hasValueTypes(batch))
      throw clusterVersionError(
        "this backup's value types",
        this.#node.status().raft.versionHolders,
      );
    if (this.isDryRun) return;
    const keys = batch.keys.map((key) => downgradeKey(this.#version, key));
    await this.#staging;
    if (this.#hasLeaderChanged) throw interruptedError('the leader changed');
    const stage = { type: 'stageRestore', restoreId: this.#id, ...batch, keys } as const;
    this.#staging = this.#step(stage).then(
      () => {
        this.#stagedTerm ??= this.#node.term;
      },
      (error: unknown) => {
        // Report an unknown outcome as a retryable failure: staged keys are not visible to clients, so the store is
        // unchanged either way.
        const isUnknown = error instanceof MokvError && error.code === 'OUTCOME_UNKNOWN';
        throw isUnknown ? interruptedError('the leader did not respond') : error;
      },
    );
    // Prevent an unhandled rejection if staging fails before it is awaited.
    this.#staging.catch(() => undefined);
  }
}

function auditedOptions(start: mokv.v1.IRestoreStart, withUsers: boolean): AuditObject {
  return {
    ...(start.dryRun && { dry_run: true }),
    ...(withUsers && { with_users: true }),
    ...(start.withRevoked && { with_revoked: true }),
    ...(start.discardExisting && { discard_existing: true }),
  };
}

function readSize({ shortItems, longItems, storeBytes }: mokv.v1.IBackupSize): BackupSize {
  const read = (totals: mokv.v1.IItemTotals | null | undefined): ItemTotals =>
    new mokv.v1.ItemTotals(totals ?? {});
  return { shortItems: read(shortItems), longItems: read(longItems), storeBytes: storeBytes ?? 0 };
}

/** Strips the key metadata that the cluster version cannot restore. */
function downgradeKey(clusterVersion: number, staged: StagedKey): StagedKey {
  if (clusterVersion >= clusterVersions.authors) return staged;
  const { stamp: _, ...withVersion } = staged;
  const { createRevision: __, version: ___, ...plain } = withVersion;
  return clusterVersion >= clusterVersions.longRun ? withVersion : plain;
}

function hasValueTypes({ keys, kept }: ReturnType<BackupReader['takeBatch']>): boolean {
  const versions = kept
    .map(decodeRetained)
    .flatMap((one) => (one && 'item' in one ? one.item : []));
  return [...keys, ...versions].some(({ stamp }) => valueTypeOf(stamp) !== 0);
}

/** The retryable error for a restore that was interrupted before it changed the store. */
function interruptedError(cause: string): MokvError {
  return new MokvError('UNAVAILABLE', `the restore was interrupted: ${cause}`, {
    hint: 'nothing was changed; restore the snapshot again',
    metadata: { reason: leaderChange },
  });
}

function supersededError(cause: MokvError): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    'the restore was interrupted by another restore or a leader change',
    {
      hint: 'nothing was changed; retry when no other restore is running',
      cause,
    },
  );
}
