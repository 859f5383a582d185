import type { IncomingHttpHeaders } from 'node:http2';
import { clusterHeader, clusterReasons } from '../../api/cluster-header.ts';
import { clusterService, kvService } from '../../api/services.ts';
import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import type { MokvError } from '../../shared/errors.ts';
import { RollbackDetector } from './rollback-detector.ts';

/**
 * Pins a client to the first cluster that responds. All later calls carry that cluster's ID, and servers in other
 * clusters reject them. This prevents writes to the wrong cluster when an address is reused.
 */
export class ClusterPin {
  /** Undefined until a response includes a cluster ID. */
  id: string | undefined;
  /** Whether the client has used the pinned cluster. From then on, it never follows a recovery to a new ID. */
  isConfirmed = false;
  readonly rollbacks = new RollbackDetector();

  constructor(id?: string) {
    this.id = id;
  }

  /**
   * Checks a response's initial headers, pinning the first cluster ID seen.
   * @returns false if the response is from a different cluster.
   */
  accepts({ [clusterHeader.name]: id }: IncomingHttpHeaders): boolean {
    if (typeof id !== 'string' || !isClusterId(id)) return true;
    this.id ??= id;
    return this.id === id;
  }

  /**
   * Records a successful response. Server lists, health checks and statuses without a leader don't count, because empty
   * nodes and the survivors of a lost cluster also send them.
   */
  confirm(path: string, response: unknown): void {
    if (this.isConfirmed || path === kvService.getServers.path || path.startsWith('/grpc.health.'))
      return;
    this.isConfirmed =
      path !== clusterService.status.path || (response as { leaderId: string }).leaderId !== '';
  }
}

/** Whether the call was rejected because the server belongs to a different cluster. */
export function isWrongCluster({ metadata }: MokvError): boolean {
  return metadata.reason === clusterReasons.other;
}

/**
 * Whether the call failed the server's cluster ID check. The check runs before the request is read, so nothing was
 * applied.
 */
export function isClusterIdRejection(failure: MokvError): boolean {
  return isWrongCluster(failure) || failure.metadata.reason === clusterReasons.none;
}
