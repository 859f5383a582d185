import type { ByteString } from '../../shared/keys/byte-string.ts';

/** Separates the client name from the sequence number. Names are UTF-8, which never contains this byte. */
const separator = '\xff';

/**
 * The name of a session that holds only this request. Users choose request IDs in any order, and in a shared session
 * `order/17` would be mistaken for an old retry if it arrived long after `order/5000`.
 */
export function separateSessionName(client: ByteString, sequence: number): ByteString {
  return `${client}${separator}${sequence}` as ByteString;
}

/** Formats a session name for display: CLIENT or CLIENT/NUMBER. */
export function formatSessionName(name: ByteString): ByteString {
  return name.replace(separator, '/') as ByteString;
}

/**
 * Counts each client's single-request sessions, which cache the responses to its out-of-order requests. The count lets
 * callers skip the session lookup for clients that have none.
 */
export class SeparateSessions {
  readonly #counts = new Map<string, number>();

  existFor(client: ByteString): boolean {
    return this.#counts.has(client);
  }

  /** Updates the count when a single-request session is added or removed. Does nothing for a client's main session. */
  count(name: ByteString, change: 1 | -1): void {
    const end = name.lastIndexOf(separator);
    if (end === -1) return;
    const client = name.slice(0, end);
    const count = (this.#counts.get(client) ?? 0) + change;
    if (count > 0) this.#counts.set(client, count);
    else this.#counts.delete(client);
  }
}
