// Stores web sessions that are shared by all servers and expire when idle:  node example/sessions.ts
import { randomUUID } from 'node:crypto';
import { connect } from 'mokv';

interface Session {
  readonly user: string;
  readonly visits: number;
}

const ttlMs = 30 * 60_000;

await using kv = await connect();
const sessions = kv.json<Session>('sessions/');

async function login(user: string): Promise<string> {
  const id = randomUUID();
  await sessions.set(id, { user, visits: 0 }, { ttlMs });
  return id;
}

/** Returns undefined if the session does not exist or has expired. */
function visit(id: string): Promise<Session | undefined> {
  return sessions.update(id, (old) => old && { ...old, visits: old.visits + 1 }, { ttlMs });
}

const id = await login('ada');
console.log(await visit(id), await visit(id));
await sessions.delete(id);
console.log(await visit(id));
