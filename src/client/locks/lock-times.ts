import { serialQueue } from '../../shared/async/serial-queue.ts';
import { ignoreMokvError } from '../../shared/errors.ts';
import type { Author, HistoryMessage, Item, WatchEvent } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';

const limits = {
  /** Histories read at the same time. */
  lanes: 16,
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

/** Finds out when each lock was acquired, by reading its history once for each holder. */
export class LockTimes {
  readonly #client: Pick<KvClient, 'history'>;
  readonly #queue = serialQueue();
  /** By lock name. */
  readonly #known = new Map<
    string,
    { readonly token: number; readonly since: LockTime | undefined }
  >();

  constructor(client: Pick<KvClient, 'history'>) {
    this.#client = client;
  }

  /** Resolves with undefined if the time is unknown. */
  async heldSince(name: string, holder: Item, signal: AbortSignal): Promise<LockTime | undefined> {
    const token = holder.createRevision;
    const known = this.#known.get(name);
    if (known?.token === token) return known.since;
    const read = async (): Promise<LockTime | undefined> => {
      const options = { fromRevision: token, previous: true, signal };
      const history = this.#client.history({ prefix: `${name}/` }, options);
      const since = await acquisitionOf(holder, history);
      this.#known.set(name, { token, since });
      return since;
    };
    return await this.#queue(read, `${token % limits.lanes}`).catch(ignoreMokvError);
  }

  keepOnly(names: ReadonlySet<string>): void {
    for (const name of this.#known.keys()) if (!names.has(name)) this.#known.delete(name);
  }
}

/**
 * A contender acquires a lock when it joins the queue or, if later, when the last one ahead of it leaves. If the history
 * no longer has that moment, the time of joining is a bound.
 */
export async function acquisitionOf(
  holder: Item,
  history: AsyncIterable<HistoryMessage>,
): Promise<LockTime | undefined> {
  const token = holder.createRevision;
  let joined = queuedSince(holder);
  let handover: WatchEvent | undefined;
  let isComplete = false;
  for await (const message of history) {
    if (message.type === 'start') isComplete = showsEveryHandover(message, token);
    else {
      const [first] = message.events;
      // A revision has one timestamp, so any of its events will do.
      if (message.revision === token && first) joined = timeOf(authorOf(first));
      handover = message.events.find((event) => endsEarlierTurn(event, token)) ?? handover;
    }
  }
  if (handover !== undefined) return timeOf(authorOf(handover));
  return joined && { ...joined, isExact: isComplete };
}

/** Older history has only the lifetimes of leased keys, which tell whether a contender waited but not until when. */
function showsEveryHandover(start: HistoryMessage & { type: 'start' }, token: number): boolean {
  const { spans = [], completeFrom = start.completeFrom } = start.leased ?? {};
  const hasWaited = spans.some(
    (span) => span.createRevision < token && span.deleteRevision > token,
  );
  return completeFrom <= token && !hasWaited;
}

function endsEarlierTurn({ type, previous }: WatchEvent, token: number): boolean {
  return type === 'delete' && previous !== undefined && previous.createRevision < token;
}

function authorOf(event: WatchEvent): Author | undefined {
  return event.type === 'set' ? event.item.author : event.author;
}

function timeOf(author: Author | undefined): LockTime | undefined {
  return author && { atMs: author.timeMs, isExact: true };
}
