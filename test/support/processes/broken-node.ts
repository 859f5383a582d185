import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import {
  encodeTrailer,
  headerLength,
  trailerBytes,
} from '../../../src/node/storage/snapshot-file.ts';
import type { NodeProcess } from './mokv-process.ts';

/** Starts a node that must fail to start, and returns its exit code and its last hint. */
export async function startExpectingFailure(
  node: NodeProcess,
): Promise<{ readonly code: number | null; readonly hint: string }> {
  const child = node.spawn();
  await once(child, 'close');
  const [, hint = ''] = [...node.log.matchAll(/^hint: (.*)$/gm)].at(-1) ?? [];
  return { code: child.exitCode, hint };
}

/** Flips one bit in the middle of the entries in the newest segment of a log. */
export async function corruptNewestLog(dir: string): Promise<void> {
  const names = (await readdir(dir)).filter((name) => name.endsWith('.entries')).sort();
  const path = join(dir, names.at(-1) ?? '');
  const bytes = await readFile(path);
  const middle = bytes.findLastIndex((byte) => byte !== 0) >> 1;
  bytes[middle] = (bytes[middle] ?? 0) ^ 1;
  await writeFile(path, bytes);
}

export async function newestFileIn(directory: string, ending: string): Promise<string> {
  const names = (await readdir(directory)).filter((name) => name.endsWith(ending));
  return join(
    directory,
    names.sort(new Intl.Collator('en', { numeric: true }).compare).at(-1) ?? '',
  );
}

/** Corrupts a value in a snapshot and recomputes the checksum, simulating a bit flip in the node's memory. */
export async function corruptValue(path: string): Promise<void> {
  const file = await readFile(path);
  file.write('the rigit value', file.indexOf('the right value'));
  const payload = file.subarray(headerLength(file), -trailerBytes);
  const trailer = encodeTrailer({ payloadBytes: payload.length, payloadChecksum: crc32(payload) });
  await writeFile(path, Buffer.concat([file.subarray(0, -trailerBytes), trailer]));
}
