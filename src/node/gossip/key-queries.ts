import { MokvError } from '../../shared/errors.ts';
import type { KeyResponse } from './core/messages.ts';
import type { GossipEvent, KeyQuery } from './core/output.ts';
import { writeKeyFile } from './key-file.ts';
import { Keyring } from './transport/keyring.ts';

/** The keys of an encrypted pool and the file that keeps them. */
export interface StoredKeyring {
  readonly path: string;
  readonly keyring: Keyring;
}

/** Carries out a key query of the pool (serf-wire §6.6). Resolves when the key file is written, or that has failed. */
export async function serveKeyQuery(
  query: KeyQuery,
  stored: StoredKeyring | undefined,
): Promise<KeyResponse> {
  if (stored === undefined) return refusal('encryption is not enabled');
  const { keyring, path } = stored;
  if (query.operation === 'list') {
    return { ...success, keys: keyring.keys.map(base64), primaryKey: base64(keyring.primary) };
  }
  try {
    // The file comes first: a key that is only in memory would be lost at the next start.
    const next = new Keyring([keyring.primary, ...keyring.keys.slice(1)]);
    next[query.operation](query.key);
    if (textOf(next) !== textOf(keyring)) await writeKeyFile(path, next);
    keyring[query.operation](query.key);
    return success;
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    return refusal(error.code === 'FILE_PERMISSION' ? readOnly(path) : error.message);
  }
}

const success: KeyResponse = {
  type: 'keyResponse',
  result: true,
  message: '',
  keys: [],
  primaryKey: '',
};

function refusal(message: string): KeyResponse {
  return { ...success, result: false, message };
}

function readOnly(path: string): string {
  return `${path} is read-only for the node: change it where it comes from, such as a Secret, and restart the nodes one by one; it takes a list, ["PRIMARY", "OTHER"]`;
}

function textOf({ keys }: Keyring): string {
  return keys.map(base64).join();
}

function base64(key: Uint8Array): string {
  return Buffer.from(key).toString('base64');
}

/** The answers of the members by their names. A member that did not answer in time is missing. */
export type KeyResponses = ReadonlyMap<string, KeyResponse>;

interface Pending {
  readonly members: number;
  readonly responses: Map<string, KeyResponse>;
  resolve(responses: KeyResponses): void;
}

/** Collects the answers to the key queries that this node has sent. */
export class SentKeyQueries {
  readonly #pending = new Map<number, Pending>();

  /** Resolves when so many members have answered the query with this id, or its time is over. */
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

  /** Ends all queries with the answers that have come so far. */
  close(): void {
    for (const { responses, resolve } of this.#pending.values()) resolve(responses);
    this.#pending.clear();
  }
}
