import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newStore } from '../../../../../test/support/kv/past-model.ts';
import { HttpClient, httpVersions } from '../../../../../test/support/server/http-client.ts';
import { expectDescribed } from '../../../../../test/support/server/openapi.ts';
import { TestServer } from '../../../../../test/support/server/test-server.ts';

describe.each(httpVersions)('/v1/keys over %s', (version) => {
  let server: TestServer;
  let client: HttpClient;
  /** Node's HTTP/1.1 client would add a Content-Length. */
  const noLength = version === 'HTTP/2' ? {} : { 'transfer-encoding': 'chunked' };

  beforeEach(async () => {
    server = await TestServer.start({ policy: 'p, bob, *, produce\np, bob, app/web/*, consume\n' });
    await server.untilCaughtUp();
    server.node.restore(newStore());
    const identity = await server.authority.client('bob');
    client = new HttpClient(version, `https://127.0.0.1:${server.port}`, identity);
  });

  afterEach(async () => {
    client[Symbol.dispose]();
    await server.stop();
  });

  async function ask(method: string, path: string, sent: Record<string, string> = {}, value = '') {
    const target = path.startsWith('/') ? path : `/v1/keys/${path}`;
    const { request, response } = client.open(method, target, sent);
    if (value) request.write(value);
    request.end();
    const { status, headers, body } = await response;
    const received = await text(body);
    expectDescribed({ method, target }, status, headers, received);
    return { status, headers, text: received };
  }

  it.each([
    ['', ''],
    ['if-match', '*'],
    ['if-match', '"N"'],
    ['if-match', '"N", "999"'],
    ['if-none-match', '"999"'],
  ])('lets a PUT without a body replace only an empty value (%s %s)', async (name, tags) => {
    const put = async (value: string, length: Record<string, string>) => {
      server.node.put('app/web/a', value);
      const condition = name && { [name]: tags.replace('N', `${server.node.revision}`) };
      const { status } = await ask('PUT', 'app/web/a', { ...length, ...condition });
      return [status, (await ask('GET', 'app/web/a')).text];
    };
    expect(await put('v', noLength)).toEqual([411, 'v']);
    expect(await put('', noLength)).toEqual([204, '']);
    expect(await put('v', { 'content-length': '0' })).toEqual([204, '']);
  });

  it('needs no read permission to create a key without a body, or to stream a conditional write', async () => {
    const { status, headers } = await ask('PUT', 'hidden', noLength);
    const conditional = { ...noLength, 'if-match': `${headers.etag}` };
    expect(status).toBe(201);
    expect((await ask('PUT', 'hidden', conditional, 'v')).status).toBe(204);
    expect((await ask('PUT', 'hidden', conditional, 'v')).status).toBe(412);
    expect((await ask('PUT', 'hidden', { ...noLength, 'if-none-match': '*' })).status).toBe(412);
  });

  it.each([
    ['Multipart/Form-Data; boundary=x', 415, 'old'],
    ['application/x-www-form-urlencoded', 204, 'new'],
  ])('answers a PUT of %s with %i', async (type, status, value) => {
    server.node.put('app/web/a', 'old');
    expect((await ask('PUT', 'app/web/a', { 'content-type': type }, 'new')).status).toBe(status);
    expect((await ask('GET', 'app/web/a')).text).toBe(value);
  });

  it.each([
    'PREFIX?prefix',
    '/v1/list?prefix=PREFIX',
    'PREFIX?prefix&watch&once&after=0',
    '/v1/watch?key=PREFIX&prefix&once&after=0',
  ])('marks %s if only a part of the prefix is readable', async (path) => {
    server.node.put('app/web/port', '80');
    const eventSource = { accept: 'text/event-stream', 'cache-control': 'no-cache' };
    const marks = async (prefix: string) => {
      const answer = await ask('GET', path.replace('PREFIX', prefix), eventSource);
      return [answer.headers['mokv-restricted'], answer.text.includes('"restricted":true')];
    };
    expect(await marks('app/')).toEqual(['true', true]);
    expect(await marks('app/web/')).toEqual([undefined, false]);
  });
});
