import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { etcdserverpb } from '../../../src/api/gen/etcd.js';
import { kvService } from '../../../src/api/services.ts';
import { until } from '../../support/poll.ts';
import { LightClient, messageHeader, tlsOf } from './light-client.ts';
import { repeat } from './repeat.ts';

const loginPath = '/etcdserverpb.Auth/Authenticate';
/** Just below the size limit for unauthenticated requests. */
const requestBytes = 8000;

const get = kvService.get.requestSerialize({ key: 'k' });
const unfinished = Buffer.concat([messageHeader(requestBytes), Buffer.alloc(requestBytes - 1)]);

function guessPassword(client: LightClient): Promise<unknown> {
  const login = { name: 'root', password: `${Math.random()}` };
  return client.unary(loginPath, etcdserverpb.AuthRequest.encode(login).finish());
}

function leaveUnfinished(client: LightClient): Promise<unknown> {
  const { stream, failure } = client.open(loginPath);
  stream.resume().write(unfinished);
  return failure;
}

const behaviors: readonly ((client: LightClient) => Promise<unknown>)[] = [
  (client) => client.unary(kvService.get.path, get),
  (client) => Promise.all(Array.from({ length: 16 }, () => guessPassword(client))),
  (client) => Promise.all(Array.from({ length: 32 }, () => leaveUnfinished(client))),
];

/**
 * Runs unauthenticated clients that keep reconnecting. They are split evenly between reading a key, sending wrong
 * passwords and leaving requests unfinished. Resolves with the number of connections that the node accepted.
 */
export async function flood(
  home: string,
  plan: { readonly endpoint: string; readonly clients: number; readonly ms: number },
): Promise<number> {
  const tls = tlsOf(home);
  const open = new Set<LightClient>();
  let isOver = false;
  let accepted = 0;
  const visit = async (behave: (client: LightClient) => Promise<unknown>): Promise<void> => {
    const client = new LightClient(plan.endpoint, tls);
    open.add(client);
    const calls = async (): Promise<void> => {
      await client.connected();
      accepted += 1;
      await behave(client);
    };
    // The node is free to close these connections at any time.
    await Promise.race([calls(), once(client.session, 'close')]).catch(() => {});
    open.delete(client);
    client.close();
  };
  const callers = plan.clients / behaviors.length;
  const flooding = behaviors.map((behave) =>
    repeat(
      callers,
      () => !isOver,
      () => visit(behave),
    ),
  );
  try {
    await until(
      'the flood to build up',
      () => accepted >= 1.5 * plan.clients || undefined,
      120_000,
    );
    await delay(plan.ms);
  } finally {
    isOver = true;
    for (const client of open) client.close();
    await Promise.all(flooding);
  }
  return accepted;
}
