import { invariant } from '../../shared/invariant.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import { byTimeAndId, type Timed, TimeOrder } from './ordered-map.ts';

/** One user's client sessions. Both queues start with the least recently seen client. */
export interface UserSessions {
  readonly name: string;
  /** Clients with cached responses. */
  readonly withResponses: TimeOrder<ByteString>;
  /** Tombstones: clients with no cached responses left. */
  readonly names: TimeOrder<ByteString>;
  bytes: number;
}

/** Groups sessions by user, so that one user cannot force the eviction of other users' sessions. */
export class SessionsByUser {
  readonly #users = new Map<string, UserSessions>();

  /**
   * Returns the sessions of the client's user. A client name starts with the user name and a NUL
   * (server/store/sessions.ts).
   */
  of(client: ByteString): UserSessions {
    const name = client.slice(0, Math.max(0, client.indexOf('\0')));
    return this.#users.getOrInsertComputed(name, () => ({
      name,
      withResponses: new TimeOrder(),
      names: new TimeOrder(),
      bytes: 0,
    }));
  }

  /** Removes the user if it has no clients left. */
  release({ name, withResponses, names }: UserSessions): void {
    if (withResponses.size + names.size === 0) this.#users.delete(name);
  }

  /**
   * Selects the user whose sessions to evict. `share` returns one user's usage, and `total` is the sum over all users.
   * Returns `writer` (the current request's user) if its usage is at least average, which avoids a scan. Otherwise
   * returns the user with the highest usage.
   */
  largestUser(
    writer: UserSessions | undefined,
    total: number,
    share: (user: UserSessions) => number,
  ): UserSessions {
    if (writer && share(writer) * this.#users.size >= total) return writer;
    let largestUser = writer ?? this.#users.values().next().value;
    invariant(largestUser !== undefined, 'every session must belong to a user');
    for (const user of this.#users.values()) {
      const more = share(user) - share(largestUser);
      if (more > 0 || (more === 0 && user.name < largestUser.name)) largestUser = user;
    }
    return largestUser;
  }

  /** Returns the least recently seen client across all users, excluding `spared`. */
  oldestExcept(spared: ByteString): ByteString | undefined {
    let oldest: Timed<ByteString> | undefined;
    for (const { withResponses, names } of this.#users.values()) {
      for (const order of [withResponses, names]) {
        const first = order.first?.id === spared ? order.after(order.first) : order.first;
        if (first === undefined) continue;
        if (oldest === undefined || byTimeAndId(first, oldest) < 0) oldest = first;
      }
    }
    return oldest?.id;
  }
}
