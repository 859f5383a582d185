import { MokvError } from '../../shared/errors.ts';
import type { KeyResponse } from './core/messages.ts';
import type { GossipEvent, KeyQuery } from './core/output.ts';
import { writeKeyFile } from './key-file.ts';
import { Keyring } from './transport/keyring.ts';

/** An encrypted pool's keyring and the file it is stored in. */
export interface StoredKeyring {
  readonly path: string;
  readonly keyring: Keyring;
}

/** Executes a key query (serf-wire §6.6). Resolves after the key file write succeeds or fails. */
export async function serveKeyQuery(
  query: KeyQuery,
  stored: StoredKeyring | undefined,
): Promise<KeyResponse> {
  if (stored === undefined) return failureResponse('encryption is not enabled');
  const { keyring, path } = stored;
  if (query.operation === 'list') {
    return { ...success, keys: keyring.keys.map(base64), primaryKey: base64(keyring.primary) };
  }
  try {
    const next = new Keyring([keyring.primary, ...keyring.keys.slice(1)]);
    next[query.operation](query.key);
    await storeKeys(stored, next);
    return success;
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    return failureResponse(
      error.code === 'FILE_PERMISSION' ? readOnlyMessage(path) : error.message,
    );
  }
}

/** Writes the file first, because a key held only in memory would be lost on restart. */
export async function storeKeys({ path, keyring }: StoredKeyring, next: Keyring): Promise<void> {
  if (serializeKeys(next) !== serializeKeys(keyring)) await writeKeyFile(path, next);
  keyring.replaceWith(next);
}

const success: KeyResponse = {
  type: 'keyResponse',
  result: true,
  message: '',
  keys: [],
  primaryKey: '',
};

function failureResponse(message: string): KeyResponse {
  return { ...success, result: false, message };
}

function readOnlyMessage(path: string): string {
  return `${path} is read-only: update its source (such as a Secret) and restart the nodes one at a time; the file accepts a list, ["PRIMARY", "OTHER"]`;
}

function serializeKeys({ keys }: Keyring): string {
  return keys.map(base64).join();
}

function base64(key: Uint8Array): string {
  return Buffer.from(key).toString('base64');
}

/** Responses by member name. Members that did not respond in time are omitted. */
export type KeyResponses = ReadonlyMap<string, KeyResponse>;

interface Pending {
  readonly members: number;
  readonly responses: Map<string, KeyResponse>;
  resolve(responses: KeyResponses): void;
}

/** Collects responses to the key queries sent by this node. */
export class SentKeyQueries {
  readonly #pending = new Map<number, Pending>();

  /** Resolves once `members` responses to the query have arrived, or when it times out. */
  responsesTo(id: number, members: number): Promise<KeyResponses> {
    return new Promise((resolve) => {
      this.#pending.set(id, { members, responses: new Map(), resolve });
    });
  }

  onEvent(event: GossipEvent): void {
    if (event.type !== 'keyResponse' && event.type !== 'queryFinished') return;
    const pending = this.#pending.get(event.id);
    if (pending === undefined) return;
    const { responses, members, resolve } = pending;
    if (event.type === 'keyResponse') responses.set(event.from, event.response);
    if (event.type === 'keyResponse' && responses.size < members) return;
    this.#pending.delete(event.id);
    resolve(responses);
  }

  /** Resolves all pending queries with the responses received so far. */
  close(): void {
    for (const { responses, resolve } of this.#pending.values()) resolve(responses);
    this.#pending.clear();
  }
}
