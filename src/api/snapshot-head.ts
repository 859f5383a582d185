/**
 * A snapshot in a file: a line with the name of the format, a line of JSON with where it comes from, the data
 * as Cluster.SaveSnapshot gives them (records, each after its length), and last 32 bytes, the SHA-256 of
 * everything before.
 */
export const magic = 'mokv snapshot 1\n';

/** Where a snapshot comes from. */
export interface SnapshotOrigin {
  readonly index: number;
  readonly term: number;
  readonly revision: number;
  readonly keys: number;
  /** Unix milliseconds. */
  readonly timeMs: number;
  readonly nodeId: string;
  /** The version of mokv. */
  readonly version: string;
}

/** The two lines before the data. `paddingBytes` spaces follow the JSON. */
export function snapshotHead(origin: SnapshotOrigin, paddingBytes = 0): Buffer {
  const line = JSON.stringify(originRecord(origin));
  return Buffer.from(`${magic}${line}${' '.repeat(paddingBytes)}\n`);
}

/** The origin as the file has it. */
export function originRecord(origin: SnapshotOrigin) {
  const { index, term, revision, keys, timeMs, nodeId, version } = origin;
  return { index, term, rev: revision, keys, time_ms: timeMs, node: nodeId, version };
}
