import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { readSmallText } from '../../shared/files/small-file.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Readiness } from '../observability/readiness.ts';
import { votersOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Interval } from '../runtime/interval.ts';
import { writeDataFile } from '../storage/directory.ts';

const limits = { pollMs: 250 } as const;

type RecordConfig = Pick<NodeConfig, 'dataDir' | 'foundingRecord'>;

/** Whether the founder is still the only voter, so that no other node can refill its directory. */
type Voters = 'alone' | 'with other voters';

/** Returns the record of this node and its data directory, unless the operator has asked for a new cluster. */
export async function readFoundingRecord(config: RecordConfig): Promise<Voters | undefined> {
  const { dataDir, foundingRecord: record } = config;
  if (record === undefined || record.isOverridden) return undefined;
  const text = await readSmallText(record.path).catch(ignoreMokvError);
  return (['alone', 'with other voters'] as const).find((one) => text === format(dataDir, one));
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
  { dataDir, foundingRecord }: RecordConfig,
  raft: () => Pick<RaftStatus, 'configuration'>,
  readiness: Pick<Readiness, 'onChange'>,
): () => Promise<void> | undefined {
  if (foundingRecord === undefined) return () => undefined;
  let recorded: Voters | undefined;
  let writing = Promise.resolve();
  const update = (): void => {
    const { length } = votersOf(raft().configuration);
    const voters = length > 1 ? 'with other voters' : 'alone';
    if (length === 0 || voters === recorded) return;
    recorded = voters;
    const write = () => writeDataFile(foundingRecord.path, format(dataDir, voters));
    writing = writing.then(write).catch(ignoreMokvError);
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

function format(dataDir: string, voters: Voters): string {
  return `${dataDir}\n${voters}\n`;
}
