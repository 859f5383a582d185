import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseGoBatchKeys } from '../../shared/msgpack/go-batch.ts';
import { decodeCommands } from '../kv/commands/command-codec.ts';
import { findUnsupportedFeature } from '../kv/commands/command-versions.ts';
import { entryTypes } from '../raft/entry.ts';
import type { AppendEntries } from '../raft/messages.ts';
import type { Logger } from '../runtime/logger.ts';

const hint =
  "copy the keys to a new cluster with 'mokv export --keys-from DIR' and 'mokv import' (docs/from-mokv.md)";

/**
 * Validates entries from a Go mökv leader before they are stored. Returns an error if this node cannot join that
 * cluster. A write that exceeds this node's limits is logged rather than treated as fatal, because otherwise any client
 * could shut down every mokv node.
 */
export function checkGoEntries(
  { from, entries }: AppendEntries,
  log: Logger,
): MokvError | undefined {
  for (const { index, type, data } of entries) {
    if (type !== entryTypes.command) continue;
    // Reject entries in the batch format of some Go mökv versions. Decoding them would not make a mixed cluster work:
    // those versions parse every entry as a batch, so they would misread the entries that this node writes as leader.
    if (parseGoBatchKeys(data) !== undefined) {
      const message = `cannot join ${from}: entry ${index} has the batch format that mökv used from February to November 2025`;
      return new MokvError('CONFIG', message, { hint });
    }
    for (const command of decodeCommands(data).commands) {
      const reason =
        command.type === 'rejected'
          ? command.reason
          : findUnsupportedFeature(clusterVersions.first, command);
      if (reason !== undefined) log.error({ index, reason }, 'a write of mökv is left out');
    }
  }
  return undefined;
}

/** Go mökv snapshots are concatenated values with no keys or lengths, so they cannot be loaded. */
export function keylessSnapshotError(cause?: unknown): MokvError {
  const message =
    "cannot catch up: the leader's snapshot has values without keys; " +
    'Go mökv, which wrote it, cannot read it either and loses this data on restart';
  return new MokvError('CONFIG', message, { hint, cause });
}
