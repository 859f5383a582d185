import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { readSmallText } from '../../shared/files/small-file.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Readiness } from '../observability/readiness.ts';
import { isOnlyVoter } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Interval } from '../runtime/interval.ts';
import { writeDataFile } from '../storage/directory.ts';

const limits = {
  pollMs: 250,
  /** How many data directories are remembered for one node name. The least recently started is forgotten first. */
  directoriesMax: 16,
} as const;

type RecordConfig = Pick<NodeConfig, 'nodeName' | 'dataDir' | 'foundingRecord'>;

/** Whether the founder is still the only voter, so that no other node can refill its directory. */
type Voters = 'alone' | 'with other voters';

/** Returns the record of this node and its data directory, unless the operator has asked for a new cluster. */
export async function readFoundingRecord(config: RecordConfig): Promise<Voters | undefined> {
  const { dataDir, foundingRecord: record } = config;
  if (record === undefined || record.isOverridden) return undefined;
  const lines = await readLines(record.path);
  return (['alone', 'with other voters'] as const).find((one) =>
    lines.includes(format(dataDir, one)),
  );
}

export function lostDataError({ dataDir, foundingRecord }: RecordConfig): MokvError {
  return new MokvError('CONFIG', `${dataDir} is empty, but this node has had a cluster in it`, {
    hint:
      "mount the missing volume, or restore a backup with 'mokv data restore FILE'; " +
      `to create a new, empty cluster, start once with --bootstrap or delete ${foundingRecord?.path}`,
  });
}

/**
 * Records in cert-dir that this node has a cluster in its data directory, which tells a lost volume from a first start.
 * A missing or read-only cert-dir gets no record.
 * @returns a function that stops it.
 */
export function keepFoundingRecord(
  { nodeName, dataDir, foundingRecord }: RecordConfig,
  raft: () => Pick<RaftStatus, 'configuration'>,
  readiness: Pick<Readiness, 'onChange'>,
): () => Promise<void> | undefined {
  if (foundingRecord === undefined) return () => undefined;
  let recorded: Voters | undefined;
  let writing = Promise.resolve();
  const update = (): void => {
    const { configuration } = raft();
    const voters = isOnlyVoter(configuration, nodeName) ? 'alone' : 'with other voters';
    if (configuration.servers.length === 0 || voters === recorded) return;
    recorded = voters;
    writing = writing.then(() => save(foundingRecord.path, dataDir, voters)).catch(ignoreMokvError);
  };
  const timer = new Interval(update, limits.pollMs);
  const unsubscribe = readiness.onChange(update);
  return () => {
    timer.close();
    unsubscribe();
    update();
    return writing;
  };
}

/** Keeps the lines of other directories, so that a start with the wrong one does not end the protection. */
async function save(path: string, dataDir: string, voters: Voters): Promise<void> {
  const others = (await readLines(path)).filter((line) => !line.startsWith(format(dataDir, '')));
  const lines = [...others, format(dataDir, voters)].slice(-limits.directoriesMax);
  await writeDataFile(path, `${lines.join('\n')}\n`);
}

async function readLines(path: string): Promise<string[]> {
  const text = await readSmallText(path).catch(ignoreMokvError);
  return text?.split('\n').filter((line) => line !== '') ?? [];
}

function format(dataDir: string, voters: Voters | ''): string {
  return `${JSON.stringify(dataDir)} ${voters}`;
}
