import {
  type CipherGCMTypes,
  createCipheriv,
  createDecipheriv,
  createSecretKey,
  type KeyObject,
  randomFillSync,
} from 'node:crypto';

/** The first byte of an encrypted frame (serf-wire §1.5). */
const versions = { padded: 0, plain: 1 } as const;

const nonceBytes = 12;
const tagBytes = 16;
const blockBytes = 16;

/** Encryption overhead per packet. */
export const encryptionOverheadBytes = 1 + nonceBytes + tagBytes;

const algorithms: Readonly<Record<number, CipherGCMTypes>> = {
  16: 'aes-128-gcm',
  24: 'aes-192-gcm',
  32: 'aes-256-gcm',
};

/** Cached because Node.js takes longer to check a raw key than to encrypt a packet. */
const keyObjects = new WeakMap<Uint8Array, KeyObject>();

const noBytes = new Uint8Array(0);

/**
 * Encrypts to `version | nonce | ciphertext | tag` using version 1, which all members support. `additional` is
 * authenticated data (AAD) and must also be passed to decrypt.
 */
export function encrypt(
  key: Uint8Array,
  plain: Uint8Array,
  additional: Uint8Array = noBytes,
): Buffer {
  const header = randomFillSync(Buffer.allocUnsafe(1 + nonceBytes), 1);
  header[0] = versions.plain;
  const cipher = createCipheriv(algorithmOf(key), keyObjectOf(key), header.subarray(1));
  cipher.setAAD(additional);
  const encrypted = cipher.update(plain);
  cipher.final();
  return Buffer.concat([header, encrypted, cipher.getAuthTag()]);
}

/** Returns undefined if no key matches or the frame was tampered with. */
export function decrypt(
  keys: readonly Uint8Array[],
  frame: Uint8Array,
  additional: Uint8Array = noBytes,
): Buffer | undefined {
  const [version] = frame;
  const isPadded = version === versions.padded;
  if (!isPadded && version !== versions.plain) return undefined;
  if (frame.length < encryptionOverheadBytes + (isPadded ? blockBytes : 0)) return undefined;
  for (const key of keys) {
    const plain = decryptWith(key, frame, additional);
    if (plain !== undefined) return isPadded ? withoutPadding(plain) : plain;
  }
  return undefined;
}

function decryptWith(
  key: Uint8Array,
  frame: Uint8Array,
  additional: Uint8Array,
): Buffer | undefined {
  const encrypted = frame.subarray(1 + nonceBytes, -tagBytes);
  const options = { authTagLength: tagBytes };
  const nonce = frame.subarray(1, 1 + nonceBytes);
  const decipher = createDecipheriv(algorithmOf(key), keyObjectOf(key), nonce, options);
  decipher.setAAD(additional);
  decipher.setAuthTag(frame.subarray(-tagBytes));
  const plain = decipher.update(encrypted);
  try {
    decipher.final();
    return plain;
  } catch {
    // final() throws only on a tag mismatch, so assume that this is the wrong key.
    return undefined;
  }
}

/** Strips PKCS #7 padding. Returns undefined if the padding length is invalid. */
function withoutPadding(plain: Buffer): Buffer | undefined {
  const count = plain.at(-1) ?? 0;
  return count >= 1 && count <= blockBytes ? plain.subarray(0, -count) : undefined;
}

function keyObjectOf(key: Uint8Array): KeyObject {
  return keyObjects.getOrInsertComputed(key, () => createSecretKey(key));
}

function algorithmOf(key: Uint8Array): CipherGCMTypes {
  const algorithm = algorithms[key.length];
  if (algorithm === undefined) throw new RangeError(`invalid key length: ${key.length} bytes`);
  return algorithm;
}
