import { ignoreMokvError } from '../../shared/errors.ts';
import { sortsBefore } from '../../shared/keys/byte-string.ts';
import type { Author, CallOptions, HistoryMessage, Item, WatchEvent } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';

const limits = {
  /** More locks than this share one scan of the history, which also returns the changes to the keys between them. */
  separateScansMax: 4,
} as const;

export interface LockTime {
  /** On the leader's clock. */
  readonly atMs: number;
  /** If false, it happened at this time or later. */
  readonly isExact: boolean;
}

/** When a key joined its queue. Unknown once the key is rewritten, which replaces its timestamp. */
export function queuedSince({ version, author }: Item): LockTime | undefined {
  return version === 1 ? timeOf(author) : undefined;
}

/** The holders of locks, by the prefix of their queue, NAME/. */
type Holders = ReadonlyMap<string, Item>;

/** Finds out from the history when each lock was acquired, and remembers that for as long as its holder stays. */
export class LockTimes {
  readonly #client: Pick<KvClient, 'history'>;
  readonly #known = new Map<string, Acquisition>();

  constructor(client: Pick<KvClient, 'history'>) {
    this.#client = client;
  }

  /** Omits a lock whose history cannot be read. */
  async read(holders: Holders, call: CallOptions): Promise<ReadonlyMap<string, Acquisition>> {
    for (const [prefix, { token }] of this.#known)
      if (holders.get(prefix)?.createRevision !== token) this.#known.delete(prefix);
    const unknown = [...holders].filter(([prefix]) => !this.#known.has(prefix));
    const groups =
      unknown.length > limits.separateScansMax ? [unknown] : unknown.map((one) => [one]);
    await Promise.all(
      groups.map((group) => this.#scan(new Map(group), call).catch(ignoreMokvError)),
    );
    return this.#known;
  }

  async #scan(holders: Holders, call: CallOptions): Promise<void> {
    const prefixes = [...holders.keys()].sort((a, b) => (sortsBefore(a, b) ? -1 : 1));
    // A nested lock sorts after the one that contains it, but its keys end earlier.
    const last = prefixes.find((prefix) => prefixes.at(-1)?.startsWith(prefix));
    const range = { start: prefixes[0], end: last?.replace(/\/$/, '0') };
    const tokens = holders.values().map((holder) => holder.createRevision);
    const fromRevision = tokens.reduce((a, b) => Math.min(a, b));
    const options = { ...call, fromRevision, previous: true, keysOnly: true };
    const history = this.#client.history(range, options);
    for (const [prefix, found] of await findAcquisitions(holders, history))
      this.#known.set(prefix, found);
  }
}

interface Acquisition {
  readonly token: number;
  since: LockTime | undefined;
}

/** A key is in the queue of every lock that it is under. */
type LocksOf = (key: string) => Acquisition[];

/**
 * A contender acquires a lock when it joins the queue or, if later, when the last one ahead of it leaves. If the history
 * no longer has that moment, the time of joining is a bound.
 */
export async function findAcquisitions(
  holders: Holders,
  history: AsyncIterable<HistoryMessage>,
): Promise<Map<string, Acquisition>> {
  const found = new Map<string, Acquisition>();
  for (const [prefix, holder] of holders)
    found.set(prefix, { token: holder.createRevision, since: queuedSince(holder) });
  const locksOf: LocksOf = (key) =>
    [...key.matchAll(/\//g)].flatMap(({ index }) => found.get(key.slice(0, index + 1)) ?? []);
  for await (const message of history) {
    if (message.type === 'start') markBounds(message, [...found.values()], locksOf);
    else for (const event of message.events) applyEvent(event, message.revision, locksOf);
  }
  return found;
}

/** Older history has only the lifetimes of leased keys, which tell whether a contender waited but not until when. */
function markBounds(
  start: HistoryMessage & { type: 'start' },
  locks: readonly Acquisition[],
  locksOf: LocksOf,
): void {
  const { spans = [], completeFrom = start.completeFrom } = start.leased ?? {};
  const waited = spans.flatMap(({ key, createRevision, deleteRevision }) =>
    locksOf(key).filter(({ token }) => createRevision < token && deleteRevision > token),
  );
  for (const lock of [...waited, ...locks.filter(({ token }) => token < completeFrom)])
    lock.since &&= { ...lock.since, isExact: false };
}

function applyEvent(event: WatchEvent, revision: number, locksOf: LocksOf): void {
  const created = event.type === 'delete' ? event.previous?.createRevision : undefined;
  for (const lock of locksOf(event.type === 'set' ? event.item.key : event.key)) {
    const isHandover = created !== undefined && created < lock.token && revision > lock.token;
    if (isHandover) lock.since = timeOf(authorOf(event));
    else if (revision === lock.token) lock.since ??= timeOf(authorOf(event));
  }
}

function authorOf(event: WatchEvent): Author | undefined {
  return event.type === 'set' ? event.item.author : event.author;
}

function timeOf(author: Author | undefined): LockTime | undefined {
  return author && { atMs: author.timeMs, isExact: true };
}
