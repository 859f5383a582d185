import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { refusal } from '../../shared/safety-checks.ts';
import type { UncertainTime } from '../../shared/time/past-time.ts';
import type { ItemRead, KeyRange, MatchOptions, ReadOptions } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { singleKeyRange } from './key-range.ts';

const limits = {
  concurrentReads: 32,
  /** Resolving a time counts toward the user's limit on concurrent lists. */
  concurrentTimeQueries: 4,
} as const;

/**
 * Reads the given keys at a single revision, which is determined by the first key's response. Missing keys are returned
 * as undefined.
 */
export async function readKeys(
  client: KvClient,
  keys: readonly string[],
  read: ReadOptions,
): Promise<(ItemRead | undefined)[]> {
  const [key = ''] = keys;
  const first = await client.find(key, read);
  if (keys.length === 1) return [first];
  // A not-found response carries no revision. In that case, get the revision from a count request and reread the key at
  // that revision.
  const { revision } = first ?? (await client.count(singleKeyRange(key), read));
  if (first === undefined && revision === 0) return keys.map(() => undefined);
  const items: (ItemRead | undefined)[] = first ? [first] : [];
  const rest = keys.slice(items.length);
  // Reads of the latest version share requests, so with many keys, only changed and missing ones use the revision.
  const isMany = rest.length > limits.concurrentReads && read.revision === undefined;
  const find = async (key: string): Promise<ItemRead | undefined> => {
    const latest = isMany && read.consistency !== 'stale' && (await client.find(key, read));
    return latest && latest.modRevision <= revision
      ? latest
      : client.find(key, { ...read, revision });
  };
  for await (const item of findEach({ find }, rest, read)) items.push(item);
  return items;
}

/**
 * Reads the given keys as they were at a past time. The time is resolved for each key, so that permission checks, audit
 * records and retention rules concern only these keys. The highest resulting revision is valid for all of them.
 */
export async function readKeysAt(
  client: KvClient,
  keys: readonly string[],
  time: UncertainTime,
  read: ReadOptions,
): Promise<(ItemRead | undefined)[]> {
  let revision = 0;
  for (let start = 0; start < keys.length; start += limits.concurrentTimeQueries) {
    const queries = keys
      .slice(start, start + limits.concurrentTimeQueries)
      .map((key) => resolveTime(client, singleKeyRange(key), time, read));
    revision = Math.max(revision, ...(await Promise.all(queries)));
  }
  const items: (ItemRead | undefined)[] = [];
  for await (const item of findEach(client, keys, { ...read, revision, kept: true }))
    items.push(item);
  return items;
}

/** Reads keys in concurrent batches. Yields undefined for missing keys. */
export async function* findEach(
  client: Pick<KvClient, 'find'>,
  keys: readonly string[],
  read: ReadOptions,
  concurrency: number = limits.concurrentReads,
): AsyncGenerator<ItemRead | undefined, void, void> {
  for (let start = 0; start < keys.length; start += concurrency) {
    yield* await Promise.all(
      keys.slice(start, start + concurrency).map((key) => client.find(key, read)),
    );
  }
}

/** Returns the first key in a range (without its value) and the cluster revision. */
export async function peek(client: KvClient, range: KeyRange, read: MatchOptions) {
  const { entries, revision } = await client.range(range, { ...read, limit: 1, keysOnly: true });
  return { first: entries.find((entry) => entry.type === 'item'), revision };
}

export async function hasKey(client: KvClient, range: KeyRange, read: MatchOptions) {
  return (await peek(client, range, read)).first !== undefined;
}

/** A revision or a time. */
export type RevisionOrTime = number | UncertainTime;

/** Returns the options for reading a range at a past revision or time. */
export async function readAsOf(
  client: KvClient,
  range: KeyRange,
  past: RevisionOrTime | undefined,
  read: ReadOptions,
): Promise<ReadOptions> {
  if (past === undefined) return read;
  const revision = typeof past === 'number' ? past : await resolveTime(client, range, past, read);
  return { ...read, revision, kept: true };
}

/** Converts a time to a revision. Refuses a time with two readings, unless the range is the same at both. */
async function resolveTime(
  client: KvClient,
  range: KeyRange,
  { laterMs, risk, ...time }: UncertainTime,
  read: ReadOptions,
): Promise<number> {
  if (laterMs === undefined || !risk) return client.revisionAt(range, time, read);
  const later = await client.revisionAt(range, { timeMs: laterMs }, read);
  const earlier = await orFailure(client.revisionAt(range, time, read), ['NOT_FOUND', 'COMPACTED']);
  if (earlier instanceof MokvError) throw refusal(risk);
  if (earlier === later) return later;
  for await (const message of client.history(range, { ...read, fromRevision: earlier + 1 })) {
    if (message.type === 'start') continue;
    if (message.revision <= later) throw refusal(risk);
    break;
  }
  return later;
}
