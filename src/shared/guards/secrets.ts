import { bufferOf } from '../keys/byte-string.ts';
import { builtInGuards, type Guard } from './guard.ts';
import { GuardIndex } from './guard-index.ts';

export const mask = '••••';

const maskBytes = Buffer.from(mask);
const privateKey = /-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY/;
/** A password may contain a raw @, so it extends to the last one before the path. */
const urlPassword = /(:\/\/[^\s:/?#]*:)[^\s/"]+(?=@)/g;

/** Decides what is displayed in place of a value. Masking is not a permission. */
export class Secrets {
  /** For a client that cannot fetch the cluster's guards. */
  static readonly builtIn = new Secrets(builtInGuards);
  /** Masks nothing. */
  static readonly revealed = new Secrets(undefined);
  readonly #index: GuardIndex<Guard> | undefined;

  constructor(guards: readonly Guard[] | undefined) {
    this.#index = guards && new GuardIndex(guards.filter(({ secret }) => secret));
  }

  /** Whether a guard makes the key's whole value a secret. */
  hasKey(key: string): boolean {
    return this.#index !== undefined && this.#index.find(key).length > 0;
  }

  /** Returns the value to display, which is `value` itself if it holds no secret. */
  mask(key: string, value: Uint8Array): Uint8Array {
    if (this.#index === undefined || value.length === 0) return value;
    if (this.hasKey(key)) return maskBytes;
    const text = bufferOf(value).toString('latin1');
    if (privateKey.test(text)) return maskBytes;
    const masked = text.replace(urlPassword, `$1${maskBytes.toString('latin1')}`);
    return masked === text ? value : Buffer.from(masked, 'latin1');
  }
}
