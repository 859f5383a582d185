import { readSecretFile } from '../../pki/secret-file.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { replaceFiles } from '../../shared/files/replace-files.ts';
import { tryParseJson } from '../../shared/formats/json.ts';
import { decodeText } from '../../shared/formats/text.ts';
import { withConfigurationFile } from '../runtime/spare-threads.ts';
import { Keyring } from './transport/keyring.ts';

const limits = { fileBytesMax: 64 * 1024 } as const;

/**
 * Reads the pool's keys: either a single base64 key (written by `mokv cert`) or a JSON array with the primary key first
 * (Serf's format). Rejects with CONFIG if the file is malformed or readable by other users, and with FILE_PERMISSION if
 * it cannot be read.
 */
export async function readKeyFile(path: string): Promise<Keyring> {
  const bytes = await readSecretFile(path, limits.fileBytesMax);
  const [first, ...others] = parseKeyList(decodeText(bytes, path), path).map((text) => {
    const key = decodeKey(text);
    if (key === undefined) throw malformedFile(path, 'a key is not valid base64');
    return key;
  });
  if (first === undefined) throw malformedFile(path, 'no keys found');
  try {
    return new Keyring([first, ...others]);
  } catch (cause) {
    throw malformedFile(path, messageOf(cause), cause);
  }
}

/** Writes all keys in Serf's format. Rejects with FILE_PERMISSION, CONFIG or DISK. */
export async function writeKeyFile(path: string, keyring: Keyring): Promise<void> {
  const texts = keyring.keys.map((key) => Buffer.from(key).toString('base64'));
  const text = `${JSON.stringify(texts, undefined, 2)}\n`;
  await withConfigurationFile(path, () => replaceFiles({ path, content: text }));
}

/** The raw key, or undefined when the text is not canonical base64. */
function decodeKey(text: string): Buffer | undefined {
  const key = Buffer.from(text, 'base64');
  return key.toString('base64') === text ? key : undefined;
}

function parseKeyList(text: string, path: string): readonly string[] {
  const trimmed = text.trim();
  if (!trimmed.startsWith('[')) return trimmed === '' ? [] : [trimmed];
  // Discard JSON.parse's error, which would leak the keys.
  const value = tryParseJson(trimmed);
  const isKeys = Array.isArray(value) && value.every((one) => typeof one === 'string');
  if (!isKeys) throw malformedFile(path, 'expected a JSON array of keys');
  return value;
}

function malformedFile(path: string, what: string, cause?: unknown): MokvError {
  return new MokvError('CONFIG', `invalid gossip key file ${path}: ${what}`, {
    hint: 'copy the key file from another member: all members must use the same key',
    cause,
  });
}
