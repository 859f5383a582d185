import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { readSmallText } from '../../shared/files/small-file.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import type { RaftStatus } from '../raft/status.ts';
import { writeDataFile } from '../storage/directory.ts';
import { isInOtherCluster } from './member-tags.ts';

const limits = { pollMs: 250 } as const;

export interface RestoredNodeOptions {
  readonly config: Pick<NodeConfig, 'dataDir' | 'nodeName' | 'founders'>;
  raft(): Pick<RaftStatus, 'cluster' | 'configuration'>;
  members(): readonly Pick<Member, 'name' | 'status' | 'tags'>[];
  onFailure(error: MokvError): void;
}

/** Marks the directory as a restored backup that no other node has joined yet. */
export function markRestored(dataDir: string, clusterId: string): Promise<void> {
  return writeDataFile(markerPath(dataDir), clusterId);
}

export function readRestoredClusterId(dataDir: string): Promise<string | undefined> {
  return readSmallText(markerPath(dataDir)).catch(() => undefined);
}

/**
 * Stops a restored node if one of its `founders` belongs to another cluster, so that clients don't reach two clusters
 * through one configuration. This happens if the backup was restored on several nodes, or if the others already had
 * a cluster. The check runs until a second node joins.
 * @returns a function that cancels the check.
 */
export async function watchRestoredNode(options: RestoredNodeOptions): Promise<() => void> {
  const { config, raft, members, onFailure } = options;
  const marker = markerPath(config.dataDir);
  const clusterId = await readRestoredClusterId(config.dataDir);
  if (clusterId === undefined) return () => undefined;
  const timer = setInterval(() => {
    const { cluster, configuration } = raft();
    if (cluster?.id !== clusterId || configuration.servers.length > 1) {
      clearInterval(timer);
      // The check is no longer needed, so delete the restore marker file. If that fails, it is retried after the next
      // startup.
      void rm(marker).catch(() => undefined);
      return;
    }
    const other = members().find(
      (member) =>
        member.status === 'alive' &&
        config.founders.includes(member.name) &&
        isInOtherCluster(member, clusterId),
    );
    if (other === undefined) return;
    clearInterval(timer);
    onFailure(splitClusterError(config.nodeName, other));
  }, limits.pollMs);
  return () => clearInterval(timer);
}

function markerPath(dataDir: string): string {
  return join(dataDir, 'restored');
}

function splitClusterError(
  nodeName: string,
  { name, tags }: Pick<Member, 'name' | 'tags'>,
): MokvError {
  const other = tags.get(gossipTags.cluster);
  const message = `${nodeName} was restored from a backup, but founding member ${name} belongs to another cluster, ${other}`;
  return new MokvError('CONFIG', message, {
    hint:
      `no data was lost; restore only one node: stop the other founding members, start ${nodeName}, ` +
      `then start them with an empty data-dir or with --set-aside ${other}`,
  });
}
