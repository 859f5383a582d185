import { invariant } from '../../shared/invariant.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import { byTimeAndId, type Timed, TimeOrder } from './ordered-map.ts';

/** The sessions of one user's clients. Both queues begin with the client that was seen the longest time ago. */
export interface UserSessions {
  readonly name: string;
  /** Clients with remembered answers. */
  readonly answered: TimeOrder<ByteString>;
  /** Clients without any. */
  readonly names: TimeOrder<ByteString>;
  bytes: number;
}

/** Whose the sessions are, so that one user cannot make the cluster forget those of others. */
export class SessionsByUser {
  readonly #users = new Map<string, UserSessions>();

  /** The name of a client begins with that of its user and a NUL (server/store/sessions.ts). */
  of(client: ByteString): UserSessions {
    const name = client.slice(0, Math.max(0, client.indexOf('\0')));
    let user = this.#users.get(name);
    if (user === undefined) {
      user = { name, answered: new TimeOrder(), names: new TimeOrder(), bytes: 0 };
      this.#users.set(name, user);
    }
    return user;
  }

  /** Forgets a user without clients. */
  release({ name, answered, names }: UserSessions): void {
    if (answered.size + names.size === 0) this.#users.delete(name);
  }

  /**
   * The user with the greatest share of a total. The writer is taken without a look at the others when its share is
   * at least the average.
   */
  greatest(
    writer: UserSessions | undefined,
    total: number,
    share: (user: UserSessions) => number,
  ): UserSessions {
    if (writer && share(writer) * this.#users.size >= total) return writer;
    let greatest = writer ?? this.#users.values().next().value;
    invariant(greatest !== undefined, 'sessions have a user');
    for (const user of this.#users.values()) {
      const more = share(user) - share(greatest);
      if (more > 0 || (more === 0 && user.name < greatest.name)) greatest = user;
    }
    return greatest;
  }

  /** The client of any user that was seen the longest time ago, except for one. */
  oldestBut(spared: ByteString): ByteString | undefined {
    let oldest: Timed<ByteString> | undefined;
    for (const { answered, names } of this.#users.values()) {
      for (const order of [answered, names]) {
        const first = order.first?.id === spared ? order.after(order.first) : order.first;
        if (first === undefined) continue;
        if (oldest === undefined || byTimeAndId(first, oldest) < 0) oldest = first;
      }
    }
    return oldest?.id;
  }
}
