import { isUtf8 } from 'node:buffer';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { api } from '../../../api/gen/messages.js';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { readSmallFile } from '../../../shared/files/small-file.ts';
import { limits as storeLimits } from '../../../shared/keys/size-limits.ts';
import { bytes, decodePrefix } from '../../../shared/msgpack/codec.ts';
import { keysOfGoBatch } from '../../../shared/msgpack/go-batch.ts';
import { type InputContext, readLines } from '../../arguments/read-input.ts';
import { findEach } from '../read-keys.ts';

const limits = {
  /** One read of Node.js takes less than 2 GiB. */
  logBytesMax: 2 ** 31 - 2,
} as const;

/**
 * Returns the keys to ask a server of mökv for, which lists only values. `path` is a file with a key on each line, or
 * the data directory of a node.
 */
export async function readKeyNames(context: InputContext, path: string): Promise<string[]> {
  const names = new Set<string>();
  // Reading the lines says what is wrong with a path that cannot be used.
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory()) {
    const { bytes: log } = await readSmallFile(join(path, 'raft', 'log'), {
      bytesMax: limits.logBytesMax,
    });
    for (const key of keysInLog(log)) names.add(key);
  } else {
    for await (const { text } of readLines(context, path)) names.add(text.replace(/\r$/, ''));
  }
  return [...names]
    .filter((key) => key !== '' && Buffer.byteLength(key) <= storeLimits.keyBytesMax)
    .sort();
}

/** Reads all named keys, and yields the selected ones. Then throws CONDITION_FAILED if the server lists other values. */
export async function* readNamedKeys(
  client: KvClient,
  names: readonly string[],
  call: CallOptions,
  isSelected: (key: string) => boolean,
) {
  const read = new Tally();
  for await (const item of findEach(client, names, call)) {
    if (item === undefined) continue;
    read.add(item.value);
    if (isSelected(item.key)) yield item;
  }
  const listed = new Tally();
  for await (const { value } of client.list(call)) listed.add(value);
  if (listed.count > read.count) {
    const message = `the export is not whole: it has ${read.count} of ${listed.count} keys`;
    throw new MokvError('CONDITION_FAILED', message, {
      hint: 'stop all writers; if keys are still missing, give --keys-from a file with the names of all',
    });
  }
  if (listed.count < read.count || listed.checksum !== read.checksum) {
    throw new MokvError('CONDITION_FAILED', 'keys have changed during the export', {
      hint: 'stop all writers, and export again',
    });
  }
}

/** Counts and sums values, so that their order does not matter. */
class Tally {
  count = 0;
  checksum = 0;

  add(value: Uint8Array): void {
    this.count += 1;
    this.checksum = (this.checksum + crc32(value)) >>> 0;
  }
}

/** The name of the field of a log entry that holds its command, in msgpack. */
const dataField = Buffer.from('\xa4Data', 'latin1');

/**
 * Searches the bytes of a BoltDB file for entries. Unlike a walk of its tree, that needs no lock, and finds deleted
 * entries whose pages were not used again. A false find does no harm, because the server does not have that key.
 */
function* keysInLog(log: Buffer): Generator<string> {
  for (let at = log.indexOf(dataField); at >= 0; at = log.indexOf(dataField, at + 1)) {
    yield* keysOfCommand(log.subarray(at + dataField.length));
  }
}

function keysOfCommand(rest: Buffer): string[] {
  try {
    const { value: data } = decodePrefix(bytes, rest);
    if (data === null) return [];
    const batch = keysOfGoBatch(data);
    if (batch !== undefined) return batch.filter((key) => isUtf8(key)).map(String);
    const key = data[0] === 0 ? api.SetRequest.decode(data.subarray(1)).key : '';
    return key.isWellFormed() ? [key] : [];
  } catch {
    return []; // these bytes are part of a value, or of a page that is half overwritten
  }
}
