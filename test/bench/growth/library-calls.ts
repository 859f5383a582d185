// The library's bulk calls. As a program, makes one of them with the built library, and prints its result.
import type { KvClient } from '../../../src/client/index.ts';
import { itemsOf, namesOf } from './items.ts';

const keys = { prefix: 'keys/' };
const sets = (names: string[]) =>
  itemsOf(names, 'out/').map((item) => ({ type: 'set' as const, ...item }));

/** Each call returns the number of things that it handled. */
const calls = {
  get: (kv, names) => count(itemsOf(names, 'keys/').map(({ key }) => kv.get(key))),
  set: (kv, names) => count(sets(names).map(({ key, value }) => kv.set(key, value))),
  batch: async (kv, names) =>
    (await kv.batch(sets(names))).filter(({ type }) => type === 'set').length,
  txn: async (kv, names) => (await kv.txn({ success: sets(names) })).results.length,
  import: async (kv, names) => (await kv.import(itemsOf(names, 'out/'))).written,
  deleteRange: async (kv) => (await kv.deleteRange({ prefix: 'out/' })).deleted,
  range: async (kv, names) => (await kv.range(keys, { limit: names.length })).entries.length,
  rangeAll: (kv) => count(kv.rangeAll(keys)),
  list: (kv) => count(kv.list()),
  entries: (kv) => count(kv.json('keys/').entries()),
  follow: async (kv) => (await kv.json('keys/').follow({ cacheFile: 'out/cache' })).size,
  history: async (kv) =>
    (await Array.fromAsync(kv.history(keys))).flatMap((one) => ('events' in one ? one.events : []))
      .length,
  leases: async (kv) => (await kv.leases()).length,
} satisfies Record<string, (kv: KvClient, names: string[]) => Promise<number>>;

export type LibraryCall = keyof typeof calls;

async function count(things: AsyncIterable<unknown> | Promise<unknown>[]): Promise<number> {
  let counted = 0;
  for await (const _ of things) counted += 1;
  return counted;
}

const { connect }: typeof import('../../../src/client/index.ts') = await import(
  new URL('../../../dist/client.js', import.meta.url).href
);
await using kv = await connect();
const call = calls[process.argv[2] as LibraryCall];
process.stdout.write(`${await call(kv, namesOf(Number(process.env.N)))}\n`);
