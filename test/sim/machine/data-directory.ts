import { seenClusterFileIn } from '../../../src/node/membership/seen-cluster.ts';
import { decodeFrames } from '../../../src/node/storage/frames.ts';
import { nodeFileIn } from '../../../src/node/storage/node-file.ts';
import { segmentNumberOf } from '../../../src/node/storage/segments.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import type { Corruption } from '../faults/fault.ts';
import { Directory, File } from '../system/files.ts';
import { isDatabaseFile } from '../system/level.ts';

export const dataDir = '/data';

const logDir = `${dataDir}/log`;
const snapshotsDir = `${dataDir}/snapshots`;

/** Which part of the storage a file or directory belongs to. */
export function partOf(path: string): 'log' | 'snapshot' | 'other' {
  if (path.startsWith(logDir)) return 'log';
  return path.startsWith(snapshotsDir) ? 'snapshot' : 'other';
}

/** The minimum cluster version that a binary must support to start on this disk. */
export function formatOf(root: Directory): number {
  const file = root.find(nodeFileIn(dataDir));
  return file instanceof File ? JSON.parse(file.bytes.toString()).format : clusterVersions.first;
}

export function directoryIdOf(root: Directory): string | undefined {
  const file = root.find(nodeFileIn(dataDir));
  return file instanceof File ? JSON.parse(file.bytes.toString()).directoryId : undefined;
}

export function seenClusterIdOf(root: Directory): string | undefined {
  const file = root.find(seenClusterFileIn(dataDir));
  return file instanceof File ? file.bytes.toString() : undefined;
}

export function segmentNumbersOf(root: Directory): readonly number[] {
  const log = root.find(logDir);
  const names = log instanceof Directory ? [...log.entries.keys()] : [];
  return names.flatMap((name) => segmentNumberOf(name) ?? []);
}

/** Describes a segment with an entry up to `index`, or a snapshot from before `index`, on an intact disk. */
export function findFileBefore(
  machines: readonly { id: string; root: Directory; condition: string }[],
  index: number,
): string | undefined {
  const isBefore = (name: string, { bytes }: File): boolean => {
    const number = segmentNumberOf(name);
    if (number === undefined) return name.endsWith('.snap') && Number.parseInt(name, 10) < index;
    return decodeFrames({ number, bytes }).some(({ firstIndex }) => firstIndex <= index);
  };
  for (const { id, root, condition } of machines) {
    for (const directory of [root.find(logDir), root.find(snapshotsDir)]) {
      if (condition === 'corrupted' || !(directory instanceof Directory)) continue;
      for (const [name, file] of directory.entries)
        if (file instanceof File && isBefore(name, file)) return `${id} still has ${name}`;
    }
  }
  return undefined;
}

/** Corrupts a file of the given kind, if one exists. */
export function corruptFile(root: Directory, { what, how, isNewest, place }: Corruption): void {
  const [path, isOfKind] = kinds[what];
  const directory = root.find(path);
  if (!(directory instanceof Directory)) return;
  const names = [...directory.entries.keys()].filter(isOfKind).slice(isNewest ? -1 : 0);
  const position = place * names.length;
  const name = names[Math.floor(position)];
  const file = name === undefined ? undefined : directory.entries.get(name);
  if (name === undefined || !(file instanceof File)) return;
  directory.replace(name, how === 'remove' ? undefined : corrupted(file, how, position % 1));
}

const kinds: Readonly<Record<Corruption['what'], readonly [string, (name: string) => boolean]>> = {
  segment: [logDir, (name) => segmentNumberOf(name) !== undefined],
  database: [logDir, isDatabaseFile],
  snapshot: [snapshotsDir, () => true],
  highWaterMark: [dataDir, (name) => name === 'high-water'],
};

function corrupted({ bytes }: File, how: 'flip' | 'cut', place: number): File {
  const bit = Math.floor(place * bytes.length * 8);
  if (how === 'cut') return File.of(bytes.subarray(0, bit >> 3));
  return File.of(
    Buffer.from(bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte))),
  );
}
