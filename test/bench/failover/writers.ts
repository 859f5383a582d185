import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { connect } from '../../../src/client/index.ts';
import { ControlledProcess } from '../../interop/controlled-process.ts';
import type { Program } from '../../support/processes/program-process.ts';
import { HttpClient } from '../../support/server/http-client.ts';
import type { TlsFiles } from '../load/plan.ts';
import { clientv3Program, urlOf } from '../systems/clientv3-program.ts';
import type { System } from '../systems/system.ts';

/** Resolves when one write is acknowledged. */
type Write = () => Promise<unknown>;

interface TimedWrite {
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
}

/** Connects the clients for one round, keyed by report row title. `survivors` are the two followers' ports. */
export async function connectWriters(
  { name, ports }: System,
  survivors: readonly number[],
  tls: TlsFiles,
  cleanup: AsyncDisposableStack,
): Promise<Map<string, Write>> {
  const clientv3 = new Clientv3(await clientv3Program(ports, tls));
  cleanup.defer(() => clientv3.kill());
  const put = (title: string, at: readonly number[], timeoutMs: number): [string, Write] => [
    title,
    () => clientv3.put({ name: title, endpoints: at.map(urlOf), timeoutMs }),
  ];
  const writers = new Map([
    put('the cluster accepts writes again', survivors, 100),
    put('clientv3, retrying with a 1 s timeout', ports, 1000),
    put('clientv3, retrying with a 5 s timeout', ports, 5000),
  ]);
  if (name !== 'mokv') return writers;
  const endpoints = ports.map((port) => `127.0.0.1:${port}`).join();
  const library = cleanup.use(await connect(endpoints, { ...tls, timeoutMs: 30_000 }));
  writers.set("mokv's library, one call with a 30 s timeout", () => library.set('failover', 'v'));
  const [ca, cert, key] = await Promise.all(
    [tls.ca, tls.cert, tls.key].map((one) => readFile(one)),
  );
  const http = cleanup.use(new HttpClient('HTTP/1.1', urlOf(survivors[0] ?? 0), { ca, cert, key }));
  return writers.set('one HTTP PUT with an `Idempotency-Key` at a follower', () => putOnce(http));
}

class Clientv3 extends ControlledProcess<TimedWrite & { readonly id: number }> {
  constructor(program: Program) {
    super('clientv3', program);
    this.spawn(['timed-writes']);
  }

  put(write: TimedWrite): Promise<unknown> {
    return this.ask(write);
  }
}

async function putOnce(http: HttpClient): Promise<void> {
  const headers = { 'idempotency-key': randomUUID() };
  const { request, response } = http.open('PUT', '/v1/keys/failover', headers);
  request.end('v');
  const { status, body } = await response;
  const answer = await text(body);
  if (status >= 300) throw new Error(`the PUT failed with ${status}: ${answer}`);
}
