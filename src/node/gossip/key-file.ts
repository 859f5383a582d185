import { readSecretFile } from '../../pki/secret-file.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { replaceFiles } from '../../shared/files/replace-files.ts';
import { jsonOrNothing } from '../../shared/formats/json.ts';
import { decodeText } from '../../shared/formats/text.ts';
import { withConfigurationFile } from '../runtime/spare-threads.ts';
import { Keyring } from './transport/keyring.ts';

const limits = { fileBytesMax: 64 * 1024 } as const;

/**
 * Reads the keys of the pool: one key in base64, as `mokv cert` writes it, or a JSON array of keys with the primary
 * first, as Serf writes it. Rejects with CONFIG when others may read the file or it holds anything else, and with
 * FILE_PERMISSION when it cannot be read.
 */
export async function readKeyFile(path: string): Promise<Keyring> {
  const bytes = await readSecretFile(path, limits.fileBytesMax);
  const [first, ...others] = keyTexts(decodeText(bytes, path), path).map((text) => {
    const key = keyOf(text);
    if (key === undefined) throw malformedFile(path, 'a key is not base64');
    return key;
  });
  if (first === undefined) throw malformedFile(path, 'it holds no key');
  try {
    return new Keyring([first, ...others]);
  } catch (cause) {
    throw malformedFile(path, messageOf(cause), cause);
  }
}

/** Writes all keys in Serf's form. Rejects with FILE_PERMISSION, CONFIG or DISK. */
export async function writeKeyFile(path: string, keyring: Keyring): Promise<void> {
  const texts = keyring.keys.map((key) => Buffer.from(key).toString('base64'));
  const text = `${JSON.stringify(texts, undefined, 2)}\n`;
  await withConfigurationFile(path, () => replaceFiles({ path, content: text }));
}

/** The raw key, or undefined when the text is not canonical base64. */
function keyOf(text: string): Buffer | undefined {
  const key = Buffer.from(text, 'base64');
  return key.toString('base64') === text ? key : undefined;
}

function keyTexts(text: string, path: string): readonly string[] {
  const trimmed = text.trim();
  if (!trimmed.startsWith('[')) return trimmed === '' ? [] : [trimmed];
  // The error of JSON.parse would quote the keys.
  const value = jsonOrNothing(trimmed);
  const isKeys = Array.isArray(value) && value.every((one) => typeof one === 'string');
  if (!isKeys) throw malformedFile(path, 'it is no JSON array of keys');
  return value;
}

function malformedFile(path: string, what: string, cause?: unknown): MokvError {
  return new MokvError('CONFIG', `${path} is no file of gossip keys: ${what}`, {
    hint: 'copy the key file of another member: they understand nobody who has another key',
    cause,
  });
}
