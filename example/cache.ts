// Caches a slow result for a minute, for all processes:  node example/cache.ts
import { connect } from 'mokv';

await using kv = await connect();
const cache = kv.json<number>('cache/');

/** Reads from the nearest server, which may lag a little. That is good enough for a cache. */
async function cached(key: string, find: () => Promise<number>): Promise<number> {
  const known = await cache.get(key, { consistency: 'stale', maxLagMs: 5000 });
  if (known !== undefined) return known;
  const found = await find();
  await cache.set(key, found, { ttlMs: 60_000 });
  return found;
}

const population = async () => {
  console.log('counting');
  return 8_200_000_000;
};
console.log(await cached('population', population));
console.log(await cached('population', population));
