import { MokvError } from '../../shared/errors.ts';
import type { ForeignCluster, ReplicaObserverOptions } from '../observability/replica-observer.ts';
import type { DirectoryRecord } from '../raft/messages.ts';
import type { Replica } from '../replica/replica.ts';
import { asidePath } from '../storage/set-aside.ts';
import type { BaseParts } from './node-parts.ts';

/** Stops the node if the cluster expects other data under its name. */
export function identityHandlers(
  base: BaseParts,
  replica: () => Replica,
): Pick<ReplicaObserverOptions, 'onClaimed' | 'onReplaced'> {
  return {
    onClaimed: (event) =>
      hasBootstrapConfiguration(replica()) && base.onFailure(duplicateBootstrapError(base, event)),
    onReplaced: (by) => base.onFailure(replacedError(base, by)),
  };
}

/**
 * Whether the Raft configuration is unchanged since bootstrap. If so, the node may have created its own cluster by
 * accident. Any later change, such as a recovery, shows that the cluster is intentional.
 */
function hasBootstrapConfiguration(replica: Replica): boolean {
  return replica.status().configurationIndex <= 1;
}

/** Creates the error for a node that bootstrapped its own cluster while it was a member of another. */
function duplicateBootstrapError(
  { config }: BaseParts,
  { peer, clusterId, ownClusterId }: ForeignCluster,
) {
  const other = clusterId === undefined ? 'a cluster' : `cluster ${clusterId}`;
  const message = `${config.nodeName} bootstrapped cluster ${ownClusterId}, but is also a member of ${other} led by ${peer.id} at ${peer.address}`;
  return new MokvError('CONFIG', message, {
    hint:
      `no data was lost; to join that cluster as an empty node, restart with --set-aside ${ownClusterId}, ` +
      `which moves the current data to ${asidePath(config.dataDir, ownClusterId)}`,
  });
}

function replacedError({ config, directoryId }: BaseParts, by: DirectoryRecord): MokvError {
  const { nodeName, dataDir } = config;
  const message = `${dataDir} is no longer the data directory of ${nodeName}: it was replaced by directory ${by.directoryId}, last known at ${by.address}`;
  return new MokvError('CONFIG', message, {
    hint:
      `keep this node stopped if the replacement is still in use; otherwise restart with --set-aside ${directoryId}, ` +
      `which moves the old data to ${asidePath(dataDir, directoryId)} and rejoins as an empty node`,
  });
}
