import { isDeepStrictEqual } from 'node:util';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { checkKey, validateOptions } from '../check-arguments.ts';
import { followRange } from '../keys/follow-range.ts';
import { stoppable } from '../keys/stoppable.ts';
import type { Bytes, ContactListeners, Item, WatchEvent, WatchMessage } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { LockKey, type PlaceOptions } from './lock.ts';

export interface Leadership extends AsyncDisposable {
  /** Increases with each new leader, so that other systems can reject writes from a previous leader. */
  readonly fencingToken: number;
  /** Aborts when leadership may have been lost, like a lock's `lost`. The abort reason gives the cause. */
  readonly lost: AbortSignal;
  /**
   * Updates the value that observers see. Rejects with CONDITION_FAILED or NOT_FOUND if this candidate is no longer the
   * leader.
   */
  proclaim(value: Bytes): Promise<void>;
  resign(): Promise<void>;
}

/** The current leader of an election, as yielded by `observe`. */
export interface ElectedLeader {
  readonly value: Uint8Array;
  readonly fencingToken: number;
}

/**
 * Joins the election `name` and resolves once this candidate is the leader. Candidates are elected in the order they
 * joined.
 */
export async function campaign(
  client: KvClient,
  { name, value }: { readonly name: string; readonly value: Bytes },
  options: PlaceOptions = {},
): Promise<Leadership> {
  const own = await LockKey.acquire(client, { name, value }, options);
  const { rolledBack } = client;
  return {
    fencingToken: own.revision,
    lost: own.lost,
    proclaim: async (next) => {
      // After a rollback, another candidate may have the same key and lease ID.
      rolledBack.throwIfAborted();
      const { leaseId, lost } = own;
      if (lost.aborted) throw notLeaderError(name, lost.reason);
      await client.set(own.key, next, { leaseId, condition: { type: 'exists' } });
    },
    resign: () => own.release(),
    [Symbol.asyncDispose]: () => own.release(),
  };
}

function notLeaderError(name: string, cause: unknown): MokvError {
  const message = `no longer the leader of ${quoted(name)}: ${messageOf(cause)}`;
  return new MokvError('CONDITION_FAILED', message, { hint: 'campaign again', cause });
}

/**
 * Yields the current leader and every later change, or undefined when there is no leader. Runs until you break out of
 * the loop or the signal aborts.
 */
export function observe(
  client: KvClient,
  name: string,
  options: ContactListeners & { readonly signal?: AbortSignal | undefined } = {},
): AsyncGenerator<ElectedLeader | undefined, void, void> {
  checkKey(name);
  const checked = validateOptions('observe', options);
  return stoppable(checked.signal, (signal) => watchLeaders(client, name, { ...checked, signal }));
}

async function* watchLeaders(
  client: KvClient,
  name: string,
  options: ContactListeners & { readonly signal: AbortSignal },
): AsyncGenerator<ElectedLeader | undefined, void, void> {
  const candidates = new Map<string, Item>();
  let isComplete = false;
  let hasYielded = false;
  let lastYielded: Item | undefined;
  for await (const message of followRange(client, { prefix: `${name}/` }, options)) {
    updateCandidates(candidates, message);
    if (message.type === 'created') isComplete = false;
    isComplete ||= message.type === 'initialEnd';
    const [leader] = candidates.values();
    // After a rollback, the same revision may hold another value.
    const isKnown =
      hasYielded &&
      leader?.modRevision === lastYielded?.modRevision &&
      isDeepStrictEqual(leader?.value, lastYielded?.value);
    if (!isComplete || isKnown) continue;
    hasYielded = true;
    lastYielded = leader;
    yield leader && { value: leader.value, fencingToken: leader.createRevision };
  }
}

/** Keeps the map in order of creation, once the initial items are complete. */
function updateCandidates(candidates: Map<string, Item>, message: WatchMessage): void {
  if (message.type === 'created') candidates.clear();
  if (message.type === 'initial') {
    for (const item of message.items) candidates.set(item.key, item);
  }
  if (message.type === 'initialEnd') {
    const queue = [...candidates.values()].sort((a, b) => a.createRevision - b.createRevision);
    candidates.clear();
    for (const item of queue) candidates.set(item.key, item);
  }
  if (message.type === 'changes') for (const event of message.events) applyEvent(candidates, event);
}

function applyEvent(candidates: Map<string, Item>, event: WatchEvent): void {
  if (event.type === 'delete') return void candidates.delete(event.key);
  const { key, createRevision } = event.item;
  if (candidates.get(key)?.createRevision !== createRevision) candidates.delete(key);
  candidates.set(key, event.item);
}
