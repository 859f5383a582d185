/**
 * Snapshot file layout: this magic line, a JSON line describing the origin, the length-prefixed records from
 * Cluster.SaveSnapshot, and a 32-byte SHA-256 of all preceding bytes.
 */
export const magic = 'mokv snapshot 1\n';

/** Matches scheduled backups: mokv-SERIES-TIME-INDEX-NODE.snap, with a .part suffix until the file is verified. */
export const backupNamePattern = /^mokv-([0-9a-z]+)-(\d{8}T\d{6}Z)-(\d+)-(.+)\.snap(\.part)?$/;

/** Describes where and when a snapshot was taken. */
export interface SnapshotOrigin {
  readonly index: number;
  readonly term: number;
  readonly revision: number;
  readonly keys: number;
  /** When the snapshot was taken, in Unix milliseconds. */
  readonly timeMs: number;
  readonly nodeId: string;
  /** The mokv version that created the snapshot. */
  readonly version: string;
}

/** Encodes the two header lines, padding the JSON with `paddingBytes` spaces. */
export function encodeSnapshotHead(origin: SnapshotOrigin, paddingBytes = 0): Buffer {
  const line = JSON.stringify(encodeOrigin(origin));
  return Buffer.from(`${magic}${line}${' '.repeat(paddingBytes)}\n`);
}

/** Converts the origin to the JSON object stored in the file. */
export function encodeOrigin(origin: SnapshotOrigin) {
  const { index, term, revision, keys, timeMs, nodeId, version } = origin;
  return { index, term, rev: revision, keys, time_ms: timeMs, node: nodeId, version };
}
