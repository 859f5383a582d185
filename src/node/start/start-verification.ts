import { votersOf } from '../raft/membership/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { ContentsComparison, startEmpty } from '../verification/contents-comparison.ts';
import { FileScrub } from '../verification/file-scrub.ts';
import { promised } from './local-node.ts';
import type { BaseParts, NodeParts } from './node-parts.ts';

/** Knows at once whether this node is outvoted. Undefined if `verify-every` is `never`. */
export async function openComparison(
  parts: BaseParts,
  replica: Replica,
): Promise<ContentsComparison | undefined> {
  const { nodeName: self, dataDir, verifyEveryMs: everyMs } = parts.config;
  if (everyMs === undefined) return undefined;
  const comparison = new ContentsComparison({ ...parts, replica, self, dataDir, everyMs });
  await comparison.recall();
  return comparison;
}

/** Starts the search for damage, in memory and in the files. */
export function startVerification(shutdown: Shutdown, parts: NodeParts): void {
  const { config, replica, reserve, gossip, comparison } = parts;
  if (comparison === undefined || config.verifyEveryMs === undefined) return;
  comparison.start(gossip);
  shutdown.add(() => comparison.close());
  const scrub = new FileScrub({
    ...parts,
    everyMs: config.verifyEveryMs,
    takeSnapshot: async () => {
      // A snapshot that finds no room would stop a node that cannot start again.
      await reserve.check(config.dataDir, 0);
      return promised((done) => replica.takeSnapshot(done, { isRenewal: true }));
    },
    remedy: () => remedyFor(config.nodeName, replica),
  });
  shutdown.add(() => scrub.close());
}

/** The others can replace what a node has only if they have a quorum without it. */
function remedyFor(id: string, replica: Replica): string {
  const voters = votersOf(replica.status().configuration);
  if (voters.length >= 3 || !voters.some((voter) => voter.id === id)) return startEmpty(id);
  return `do not stop ${id} before 'mokv snapshot save FILE'; then move its data-dir away, and restore FILE as docs/running/recovery.md says`;
}
