import { ConsistencyCheck, startEmptyHint } from '../maintenance/verification/consistency-check.ts';
import { FileScrub } from '../maintenance/verification/file-scrub.ts';
import { votersOf } from '../raft/membership/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { fromCallback } from './local-node.ts';
import type { BaseParts, NodeParts } from './node-parts.ts';

/**
 * Creates the check that compares this node's data with its peers', and loads its saved state so that a diverged node
 * stays marked after a restart. Returns undefined if `verify-every` is `never`.
 */
export async function openConsistencyCheck(
  parts: BaseParts,
  replica: Replica,
): Promise<ConsistencyCheck | undefined> {
  const { nodeName: self, dataDir, verifyEveryMs: everyMs } = parts.config;
  if (everyMs === undefined) return undefined;
  const comparison = new ConsistencyCheck({ ...parts, replica, self, dataDir, everyMs });
  await comparison.loadMarker();
  return comparison;
}

/** Starts the periodic corruption checks of the store and the data files. */
export function startVerification(shutdown: Shutdown, parts: NodeParts): void {
  const { config, replica, reserve, gossip, comparison } = parts;
  if (comparison === undefined || config.verifyEveryMs === undefined) return;
  comparison.start(gossip);
  shutdown.add(() => comparison.close());
  const scrub = new FileScrub({
    ...parts,
    everyMs: config.verifyEveryMs,
    takeSnapshot: async () => {
      // This snapshot replaces corrupt files. Check free space first: running out would stop the node, and it could not
      // restart from the corrupt files.
      await reserve.check(config.dataDir, 0);
      return fromCallback((done) => replica.takeSnapshot(done, { isRenewal: true }));
    },
    remedy: () => corruptionFix(config.nodeName, replica),
  });
  shutdown.add(() => scrub.close());
}

/** Suggests a fix for corruption. Resyncing from peers only works if they have a quorum without this node. */
function corruptionFix(id: string, replica: Replica): string {
  const voters = votersOf(replica.status().configuration);
  if (voters.length >= 3 || !voters.some((voter) => voter.id === id)) return startEmptyHint(id);
  return (
    `run 'mokv snapshot save FILE' before stopping ${id}; then move its data-dir aside ` +
    'and restore FILE (see docs/running/recovery.md)'
  );
}
