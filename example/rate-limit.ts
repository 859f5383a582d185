// Limits each user's requests per minute across all processes:  node example/rate-limit.ts
import { connect } from 'mokv';

const limit = 3;
const windowMs = 60_000;

await using kv = await connect();
const counters = kv.json<number>('requests/');

async function isAllowed(user: string): Promise<boolean> {
  const window = Math.floor(Date.now() / windowMs);
  const used = await counters.update(`${user}/${window}`, (old = 0) => old + 1, {
    ttlMs: windowMs,
  });
  return used <= limit;
}

const results = await Promise.all(Array.from({ length: 5 }, () => isAllowed('ada')));
console.log(`${results.filter(Boolean).length} of ${results.length} requests are allowed`);
