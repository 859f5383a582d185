// Caches an expensive result for one minute, shared across processes:  node example/cache.ts
import { connect } from 'mokv';

await using kv = await connect();
const cache = kv.json<number>('cache/');

/** Reads from the nearest server. Its data may be slightly stale, which is fine for a cache. */
async function cached(key: string, compute: () => Promise<number>): Promise<number> {
  const hit = await cache.get(key, { consistency: 'stale', maxLagMs: 5000 });
  if (hit !== undefined) return hit;
  const computed = await compute();
  await cache.set(key, computed, { ttlMs: 60_000 });
  return computed;
}

const population = async () => {
  console.log('counting');
  return 8_200_000_000;
};
console.log(await cached('population', population));
console.log(await cached('population', population));
