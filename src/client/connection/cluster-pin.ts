import type { IncomingHttpHeaders } from 'node:http2';
import { clusterHeader, clusterReasons } from '../../api/cluster-header.ts';
import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import type { MokvError } from '../../shared/errors.ts';

/**
 * Ties a client to the cluster that answered it first. From then on all its calls name that cluster, and a server of
 * another one refuses them. Without that, a client would write to the wrong cluster when one gets the address that
 * another one had.
 */
export class ClusterPin {
  /** Undefined until a cluster that has an id has answered. */
  id: string | undefined;

  constructor(id?: string) {
    this.id = id;
  }

  /** Takes the headers that an answer begins with. @returns false when they are of another cluster. */
  accepts({ [clusterHeader.name]: id }: IncomingHttpHeaders): boolean {
    if (typeof id !== 'string' || !isClusterId(id)) return true;
    this.id ??= id;
    return this.id === id;
  }
}

/** Whether a server refused a call because it belongs to another cluster. */
export function isOfOtherCluster({ metadata }: MokvError): boolean {
  return metadata.reason === clusterReasons.other;
}

/** Whether a server refused a call because of its cluster id, before it read the request. Then nothing was applied. */
export function isRefusedForCluster(failure: MokvError): boolean {
  return isOfOtherCluster(failure) || failure.metadata.reason === clusterReasons.none;
}
