import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../shared/errors.ts';
import { keysOfGoBatch } from '../../shared/msgpack/go-batch.ts';
import { decodeCommands } from '../kv/commands/command-codec.ts';
import { unknownIn } from '../kv/commands/command-versions.ts';
import { entryTypes } from '../raft/entry.ts';
import type { AppendEntries } from '../raft/messages.ts';
import type { Logger } from '../runtime/logger.ts';

const hint =
  "copy its keys to a new cluster with 'mokv export --keys-from DIR' and 'mokv import' (docs/from-mokv.md)";

/**
 * Looks at the entries of a leader of mökv before they are stored. Returns why this node cannot be a member of that
 * cluster, if so. A single write beyond mokv's limits is only logged: any client could stop all mokv nodes otherwise.
 */
export function checkGoEntries(
  { from, entries }: AppendEntries,
  log: Logger,
): MokvError | undefined {
  for (const { index, type, data } of entries) {
    if (type !== entryTypes.command) continue;
    // To read these would not be enough: such nodes take the entries of a mokv leader for batches, too.
    if (keysOfGoBatch(data) !== undefined) {
      const message = `cannot join ${from}: entry ${index} has the batch form of mökv of February to November 2025`;
      return new MokvError('CONFIG', message, { hint });
    }
    for (const command of decodeCommands(data).commands) {
      const reason =
        command.type === 'rejected' ? command.reason : unknownIn(clusterVersions.first, command);
      if (reason !== undefined) log.error({ index, reason }, 'a write of mökv is left out');
    }
  }
  return undefined;
}

/** mökv writes the values into a snapshot one after the other, without keys and lengths. */
export function snapshotWithoutKeys(cause?: unknown): MokvError {
  const message =
    "cannot catch up: the leader's snapshot has values without keys, which mökv itself cannot read; a node of mökv that restarts loses them";
  return new MokvError('CONFIG', message, { hint, cause });
}
