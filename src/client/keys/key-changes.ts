import type { Author, Item, WatchMessage } from '../kv-api.ts';

/** A change to one key, or its initial state, from a watch or the history. */
export interface KeyChange {
  readonly key: string;
  readonly rawKey?: Uint8Array | undefined;
  readonly type: 'set' | 'delete';
  readonly revision: number;
  /** The new item, if `type` is 'set'. */
  readonly item?: Item;
  /** True if this is the key's initial state rather than a new change. */
  readonly initial?: boolean;
  readonly expired?: boolean;
  readonly author?: Author | undefined;
  /** The previous version, if requested and still available. */
  readonly previous?: Item | undefined;
}

export function extractChanges(message: WatchMessage): readonly KeyChange[] {
  if (message.type === 'initial')
    return message.items.map((item) => ({ ...toSetChange(item), initial: true }));
  if (message.type !== 'changes') return [];
  return message.events.map((event) =>
    event.type === 'set' ? { ...toSetChange(event.item), previous: event.previous } : event,
  );
}

function toSetChange(item: Item): KeyChange {
  const { key, rawKey, modRevision, author } = item;
  return { type: 'set', key, rawKey, revision: modRevision, item, author };
}
