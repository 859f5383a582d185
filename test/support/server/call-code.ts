import { type Client, type ServiceError, status } from '@grpc/grpc-js';
import {
  gossipService,
  healthService,
  keysService,
  type Method,
} from '../../../src/api/services.ts';
import { lockMethods } from '../../../src/node/server/etcd/lock-service.ts';
import { sendAll } from './grpc-streams.ts';
import { call, readAll } from './test-server.ts';

const endless = new Set([
  healthService.watch.path,
  gossipService.events.path,
  keysService.watch.path,
  lockMethods.observe.path,
]);

/** Calls any kind of method and returns its status code. Long-lived streams are given a short deadline. */
export async function codeOf(
  client: Client,
  method: Method<object, unknown, unknown, unknown>,
  request: object,
): Promise<string> {
  if (method.path.includes('reflection')) return openBidi(client, method.path);
  if (method.path === keysService.pipeline.path) return openBidi(client, method.path);
  if (method.requestStream && !method.responseStream)
    return (await sendAll(client, method, [request])).code;
  const answer = method.responseStream
    ? await readAll(client, method, request, endless.has(method.path) ? 500 : 5000)
    : await call(client, method, request);
  return answer.code;
}

/** Opens a bidirectional stream and ends it without a message. */
async function openBidi(client: Client, path: string): Promise<string> {
  const error = await new Promise<ServiceError | undefined>((resolve) => {
    const stream = client.makeBidiStreamRequest(
      path,
      (request: Buffer) => request,
      (response) => response,
    );
    stream.on('error', resolve);
    stream.on('end', () => resolve(undefined));
    stream.resume();
    stream.end();
  });
  return status[error?.code ?? status.OK] ?? '';
}
