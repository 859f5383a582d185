import type { Logger } from '../../shared/logger.ts';
import type { Shutdown } from '../../shared/shutdown.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Alarms } from '../observability/alarms.ts';
import { votersOf } from '../raft/membership/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { Reserve } from '../storage/reserve.ts';
import type { Storage } from '../storage/storage.ts';
import {
  type ComparisonPool,
  ContentsComparison,
  startEmpty,
} from '../verification/contents-comparison.ts';
import { FileScrub } from '../verification/file-scrub.ts';
import { promised } from './local-node.ts';

interface ComparisonOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly alarms: Alarms;
  readonly replica: Replica;
}

interface StartVerificationOptions extends ComparisonOptions {
  readonly storage: Storage;
  readonly reserve: Reserve;
  readonly access: ComparisonPool;
}

/** Knows at once whether this node is outvoted. Undefined if `verify-every` is `never`. */
export async function openComparison(
  options: ComparisonOptions,
): Promise<ContentsComparison | undefined> {
  const { nodeName: self, dataDir, verifyEveryMs: everyMs } = options.config;
  if (everyMs === undefined) return undefined;
  const comparison = new ContentsComparison({ ...options, self, dataDir, everyMs });
  await comparison.recall();
  return comparison;
}

/** Starts the search for damage, in memory and in the files. */
export function startVerification(
  shutdown: Shutdown,
  comparison: ContentsComparison | undefined,
  options: StartVerificationOptions,
): void {
  const { config, replica, reserve, access } = options;
  if (comparison === undefined || config.verifyEveryMs === undefined) return;
  comparison.start(access);
  shutdown.add(() => comparison.close());
  const scrub = new FileScrub({
    ...options,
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
