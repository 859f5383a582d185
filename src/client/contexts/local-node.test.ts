import { rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { managedHomeForEachTest } from '../../../test/support/managed-home.ts';
import { listenOn } from '../../shared/net/listen.ts';
import type { ConnectionEnvironment } from './connection-environment.ts';
import { type AddressOptions, resolveConnection } from './resolve-connection.ts';

const home = managedHomeForEachTest();

async function resolved(options: AddressOptions, certDir?: string) {
  const environment = { home: home.path('..'), certDir } as ConnectionEnvironment;
  const { endpoints, security } = await resolveConnection(environment, options);
  return [endpoints.value.join(), security.type === 'tls' && security.cacert.value];
}

it("defaults to a managed node's endpoint only together with its CA", async () => {
  await home.init({ 'rpc-port': '9400' });
  expect(await resolved({})).toEqual(['127.0.0.1:9400', home.path('ca.pem')]);
  expect(await resolved({ cacert: '/other.pem' })).toEqual(['127.0.0.1:8400', '/other.pem']);
  expect(await resolved({ insecure: true })).toEqual(['127.0.0.1:8400', false]);
});

it("drops the usual endpoint only if it is down and the node's own is up", async () => {
  await home.start();
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  const up = `127.0.0.1:${await listenOn(server, { host: '127.0.0.1', port: 0 })}`;
  const endpointsFor = async (recorded: string) => {
    await writeFile(home.path('managed.yaml'), `endpoint: ${recorded}\n`);
    return (await resolved({}))[0];
  };
  expect(await endpointsFor(`127.0.0.1:1,${up}`)).toBe(up);
  for (const kept of [`${up},127.0.0.1:1`, `${up},${up}`, '127.0.0.1:1,127.0.0.1:2'])
    expect(await endpointsFor(kept)).toBe(kept);
});

it('follows MOKV_CERT_DIR only to a managed node', async () => {
  const other = home.path('../other');
  await home.start();
  await home.init({ 'cert-dir': other, 'rpc-port': '9400' });
  expect(await resolved({}, other)).toEqual(['127.0.0.1:9400', `${other}/ca.pem`]);
  await rm(`${other}/managed.yaml`);
  expect(await resolved({}, other)).toEqual(['127.0.0.1:8400', home.path('ca.pem')]);
});
