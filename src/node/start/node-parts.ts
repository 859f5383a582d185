import type { AuditLog } from '../audit/audit-log.ts';
import type { Spools } from '../backup/spool.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { GossipAccess } from '../membership/gossip-access.ts';
import type { MemberChanges } from '../membership/member-changes.ts';
import type { MemoryPool } from '../memory/pool.ts';
import type { Alarms } from '../observability/alarms.ts';
import type { Journal } from '../observability/journal.ts';
import type { NodeLogger } from '../observability/logger.ts';
import type { Metrics } from '../observability/metrics.ts';
import type { Readiness } from '../observability/readiness.ts';
import type { Replica } from '../replica/replica.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Authorization } from '../server/access/authorization.ts';
import type { LocalNode } from '../server/local-node.ts';
import type { Reserve } from '../storage/reserve.ts';
import type { Storage } from '../storage/storage.ts';
import type { Certificates } from '../tls/certificates.ts';
import type { Revocations } from '../tls/revocations.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';
import type { ContentsComparison } from '../verification/contents-comparison.ts';

export interface StartNodeOptions {
  readonly config: NodeConfig;
  /** The value of each configuration key, without secrets, for operators. */
  readonly configuration: Readonly<Record<string, string>>;
  readonly logger: NodeLogger;
  /** The room that other files leave to the data directory. The logger must have the same one. */
  readonly reserve: Reserve;
  /** The node is not embedded, so all memory of the process is its own. */
  readonly ownsProcess?: boolean;
  /** No cluster can have this node as a member, because its certificates were made by this start. */
  readonly isUnknown: boolean;
  /**
   * Called when the node cannot continue because its disk failed or an invariant is broken. It serves nothing any
   * more.
   */
  onFailure(error: unknown): void;
  /** Called when the node has left the cluster at somebody's request, so that the caller stops it. */
  onLeft(): void;
}

/** What a node opens before its replica. Each step of the start takes what it needs from these. */
export interface BaseParts extends StartNodeOptions {
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly memory: MemoryPool;
  readonly storage: Storage;
  readonly spools: Spools;
  readonly audit: AuditLog;
  readonly journal: Journal;
  readonly alarms: Alarms;
  readonly authorization: Authorization;
  /** Undefined for a node without TLS, where everybody who reaches the port may speak Raft. */
  readonly certificates: Certificates | undefined;
  readonly revocations: Revocations | undefined;
  /** Functions that read files again. One that rejects keeps the old content in force. */
  readonly reloads: (() => Promise<void>)[];
  /** The gossip pool, which answers once the node has joined it. */
  readonly gossip: GossipAccess;
}

/** The parts of a node whose replica runs. */
export interface NodeParts extends BaseParts {
  readonly transport: RaftTransport;
  readonly replica: Replica;
  readonly node: LocalNode;
  readonly membership: MemberChanges;
  readonly readiness: Readiness;
  /** Undefined if `verify-every` is `never`. */
  readonly comparison: ContentsComparison | undefined;
}
