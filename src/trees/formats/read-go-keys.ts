import { isUtf8 } from 'node:buffer';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { api } from '../../api/gen/messages.js';
import { findEach } from '../../client/keys/read-keys.ts';
import type { CallOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import type { InputLine } from '../../shared/files/input.ts';
import { readSmallFile } from '../../shared/files/small-file.ts';
import { limits as storeLimits } from '../../shared/keys/size-limits.ts';
import { bytes, decodePrefix } from '../../shared/msgpack/codec.ts';
import { parseGoBatchKeys } from '../../shared/msgpack/go-batch.ts';

const limits = {
  /** Node.js limits a single read to just under 2 GiB. */
  logBytesMax: 2 ** 31 - 2,
} as const;

/**
 * Returns the keys to request from a Go mökv server, which can list values but not keys. `path` is a node's data
 * directory or a file with one key per line, which is read from `lines`.
 */
export async function readKeyNames(
  path: string,
  lines: AsyncIterable<InputLine>,
): Promise<string[]> {
  const names = new Set<string>();
  // Ignore stat errors: reading `lines` reports an unusable path.
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory()) {
    const { bytes: log } = await readSmallFile(join(path, 'raft', 'log'), {
      bytesMax: limits.logBytesMax,
    });
    for (const key of scanLogKeys(log)) names.add(key);
  } else {
    for await (const { text } of lines) names.add(text.replace(/\r$/, ''));
  }
  return [...names]
    .filter((key) => key !== '' && Buffer.byteLength(key) <= storeLimits.keyBytesMax)
    .sort();
}

/**
 * Reads the keys in `names` from a Go mökv server and yields those that pass `isSelected`. Then lists all values on the
 * server, and throws CONDITION_FAILED if their count or checksum shows that keys were missed or modified.
 */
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
    const message = `the export is incomplete: found ${read.count} of ${listed.count} keys`;
    throw new MokvError('CONDITION_FAILED', message, {
      hint: 'stop all writers; if keys are still missing, use --keys-from with a file that lists every key',
    });
  }
  if (listed.count < read.count || listed.checksum !== read.checksum) {
    throw new MokvError('CONDITION_FAILED', 'keys changed during the export', {
      hint: 'stop all writers and export again',
    });
  }
}

/** Computes a count and an order-independent checksum of values. */
class Tally {
  count = 0;
  checksum = 0;

  add(value: Uint8Array): void {
    this.count += 1;
    this.checksum = (this.checksum + crc32(value)) >>> 0;
  }
}

/** The msgpack-encoded name of the log entry field that holds the command. */
const dataField = Buffer.from('\xa4Data', 'latin1');

/**
 * Extracts key names from Go mökv's Raft log by scanning the raw bytes of its BoltDB file. Unlike walking the B+ tree,
 * this needs no file lock and also finds deleted entries whose pages haven't been reused. False positives are harmless,
 * because the export skips keys that don't exist on the server.
 */
function* scanLogKeys(log: Buffer): Generator<string> {
  for (let at = log.indexOf(dataField); at >= 0; at = log.indexOf(dataField, at + 1)) {
    yield* decodeCommandKeys(log.subarray(at + dataField.length));
  }
}

function decodeCommandKeys(rest: Buffer): string[] {
  try {
    const { value: data } = decodePrefix(bytes, rest);
    if (data === null) return [];
    const batch = parseGoBatchKeys(data);
    if (batch !== undefined) return batch.filter((key) => isUtf8(key)).map(String);
    const key = data[0] === 0 ? api.SetRequest.decode(data.subarray(1)).key : '';
    return key.isWellFormed() ? [key] : [];
  } catch {
    return []; // Not a log entry: the scan matched bytes inside a value or a partly overwritten BoltDB page.
  }
}
