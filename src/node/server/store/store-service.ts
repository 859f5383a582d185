import type { Statistics } from '../../observability/operation-statistics.ts';
import type { Authorization } from '../access/authorization.ts';
import type { AuditRecorder } from '../audit.ts';
import { type ServiceLimits, UserSemaphore } from '../grpc/per-user-limits.ts';
import type { LocalNode } from '../local-node.ts';
import { WatchHub } from '../watch/watch-hub.ts';
import { LeaseRights } from './lease-rights.ts';
import { StoreReads } from './store-reads.ts';
import { StoreWrites } from './store-writes.ts';

export interface KeyServiceOptions {
  readonly node: LocalNode;
  readonly authorization: Pick<Authorization, 'policy'>;
  /** Whether the node has applied everything that was acknowledged before it started. */
  readonly hasCaughtUp: () => boolean;
  /** Counts the operations of batches and pipelines. */
  readonly statistics: Pick<Statistics, 'operationEnded'>;
  readonly audit: AuditRecorder;
  readonly limits: ServiceLimits;
}

/** Shared by all services of keys, so that all calls of a node count against the same limits. */
export interface KeyContext {
  readonly node: LocalNode;
  readonly authorization: Pick<Authorization, 'policy'>;
  readonly reads: StoreReads;
  readonly writes: StoreWrites;
  readonly leases: LeaseRights;
  readonly lists: UserSemaphore;
  readonly watches: UserSemaphore;
  readonly watchHub: WatchHub;
  readonly statistics: Pick<Statistics, 'operationEnded'>;
  readonly audit: AuditRecorder;
}

export function keyContextOf(options: KeyServiceOptions): KeyContext {
  const { node, authorization, hasCaughtUp, statistics, audit, limits } = options;
  const leases = new LeaseRights(node, authorization);
  return {
    node,
    authorization,
    statistics,
    audit,
    reads: new StoreReads(node, hasCaughtUp),
    writes: new StoreWrites(node, limits, leases),
    leases,
    watchHub: new WatchHub(node),
    lists: new UserSemaphore({
      what: 'lists',
      perUserMax: limits.listsPerUserMax,
      perUserKey: 'lists-per-user-max',
    }),
    watches: new UserSemaphore({
      what: 'watches',
      perUserMax: limits.watchesPerUserMax,
      totalMax: limits.watchesMax,
      perUserKey: 'watches-per-user-max',
      totalKey: 'watches-max',
    }),
  };
}
