import type { NodeConfig } from '../config/node-config.ts';
import type { LoggedTrust } from '../kv/trust.ts';
import type { Spools } from '../maintenance/backup/spool.ts';
import type { ConsistencyCheck } from '../maintenance/verification/consistency-check.ts';
import type { Admission } from '../membership/admission.ts';
import type { GossipAccess } from '../membership/gossip-access.ts';
import type { MemberChanges } from '../membership/member-changes.ts';
import type { SeenCluster } from '../membership/seen-cluster.ts';
import type { Alarms } from '../observability/alarms.ts';
import type { Journal } from '../observability/journal.ts';
import type { NodeLogger } from '../observability/logger.ts';
import type { Metrics } from '../observability/metrics.ts';
import type { Readiness } from '../observability/readiness.ts';
import type { Replica } from '../replica/replica.ts';
import type { RaftTransport } from '../replica/transport/raft-transport.ts';
import type { Logger } from '../runtime/logger.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';
import type { AuditLog } from '../security/audit/audit-log.ts';
import type { ManagedNode } from '../security/managed/managed-node.ts';
import type { Certificates } from '../security/tls/certificates.ts';
import type { Revocations } from '../security/tls/revocations.ts';
import type { Authorization } from '../server/access/authorization.ts';
import type { LocalNode } from '../server/local-node.ts';
import type { DiskReserve } from '../storage/disk-reserve.ts';
import type { Storage } from '../storage/storage.ts';
import type { ChangeFeed } from './local-node.ts';

export interface StartNodeOptions {
  readonly config: NodeConfig;
  /** Each setting's value, without secrets, for display to operators. */
  readonly configuration: Readonly<Record<string, string>>;
  readonly logger: NodeLogger;
  /**
   * Stops backups and log files from using the disk space needed for the Raft log and snapshots. Must be the same
   * instance that the logger uses.
   */
  readonly reserve: DiskReserve;
  /** True if the node is not embedded, so all process memory belongs to it. */
  readonly ownsProcess?: boolean;
  /** True for the replica of `mokv repl --join`, whose memory must not limit the cluster. */
  readonly isTemporary?: boolean | undefined;
  /** True if the node's certificates were just generated, so it cannot be a member of any existing cluster. */
  readonly hasNewIdentity: boolean;
  /** Called on a fatal error, such as a disk failure or invariant violation. The node has already stopped serving. */
  onFailure(error: unknown): void;
  /** Called after the node has left the cluster on request. The caller should then stop it. */
  onLeft(): void;
}

/** Components created before the replica and shared by the startup steps. */
export interface BaseParts extends StartNodeOptions {
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly memory: MemoryPool;
  readonly storage: Storage;
  readonly directoryId: string;
  readonly spools: Spools;
  readonly audit: AuditLog;
  readonly journal: Journal;
  readonly alarms: Alarms;
  readonly authorization: Authorization;
  /** Undefined without TLS, in which case Raft connections are unauthenticated. */
  readonly certificates: Certificates | undefined;
  readonly managed: ManagedNode;
  readonly revocations: Revocations | undefined;
  readonly loggedTrust: LoggedTrust;
  /** File reload callbacks. If one rejects, its previous content stays active. */
  readonly reloads: (() => Promise<void>)[];
  /** The gossip pool. Unavailable until gossip has started. */
  readonly gossip: GossipAccess;
  readonly admission: Admission;
  readonly seenCluster: SeenCluster;
  readonly changes: ChangeFeed;
}

/** A node's components once its replica is running. */
export interface NodeParts extends BaseParts {
  readonly transport: RaftTransport;
  readonly replica: Replica;
  readonly node: LocalNode;
  readonly membership: MemberChanges;
  readonly readiness: Readiness;
  /** Undefined if `verify-every` is `never`. */
  readonly comparison: ConsistencyCheck | undefined;
}
