import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { buffer, text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newStore, restoreOf } from '../../../../../test/support/kv/past-model.ts';
import { HttpClient, httpVersions } from '../../../../../test/support/server/http-client.ts';
import {
  expectDescribed,
  expectSchema,
  openApiText,
  operationsAt,
} from '../../../../../test/support/server/openapi.ts';
import { TestServer } from '../../../../../test/support/server/test-server.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { type ByteString, byteStringOfText } from '../../../../shared/keys/byte-string.ts';
import { limits } from '../../../../shared/keys/size-limits.ts';
import { parameters } from './target.ts';

const policy = 'p, bob, *, produce\np, bob, *, consume\n';
const operations = operationsAt('/v1/keys/');

it('has the query parameters of the OpenAPI file, and no others', () => {
  const { get, list, watch, ...writes } = parameters;
  const reads = [...get, ...list, ...watch];
  for (const [method, names] of Object.entries({ get: reads, head: reads, ...writes })) {
    const described = operations[method]?.parameters.filter((one) => one.in === 'query');
    expect(new Set(described?.map(({ name }) => name))).toEqual(new Set(names));
  }
});

it('describes the query routes so that generators can use them', () => {
  const { get, list, put, watch } = parameters;
  for (const [path, method, names] of [
    ['/v1/value', 'get', ['key', ...get]],
    ['/v1/value', 'head', ['key', ...get]],
    ['/v1/value', 'put', ['key', ...put]],
    ['/v1/value', 'delete', ['key', ...parameters.delete]],
    ['/v1/list', 'get', list],
    ['/v1/watch', 'get', ['key', ...watch.filter((name) => name !== 'watch')]],
  ] as const) {
    const { parameters: described = [], responses = {} } = operationsAt(path)[method] ?? {};
    const query = described.filter((one) => one.in === 'query');
    expect(new Set(query.map(({ name }) => name))).toEqual(new Set(names));
    const revisions = query.filter(({ name }) => name === 'rev').map(({ schema }) => schema);
    for (const { content, headers } of Object.values(responses)) {
      if (content) expect(Object.values(content)).toEqual([{ schema: expect.anything() }]);
      const revision = headers?.['Mokv-Revision']?.schema;
      if (revision) expect(revision).toMatchObject({ format: 'int64' });
    }
    for (const schema of revisions) expect(schema).toMatchObject({ format: 'int64' });
  }
});

it('has no more YAML aliases in the OpenAPI file than OpenAPI Generator accepts', () => {
  expect(openApiText.match(/[ []\*\w+/g)?.length).toBeLessThanOrEqual(50);
});

describe.each(httpVersions)('/v1/keys over %s', (version) => {
  let server: TestServer;
  let client: HttpClient;
  /** Node's HTTP/1.1 client would add Content-Length: 0. */
  const noLength = version === 'HTTP/2' ? {} : { 'transfer-encoding': 'chunked' };

  beforeEach(async () => {
    server = await TestServer.start({ policy });
    await server.untilCaughtUp();
    client = new HttpClient(
      version,
      `https://127.0.0.1:${server.port}`,
      await server.authority.client('bob'),
    );
  });

  afterEach(async () => {
    client[Symbol.dispose]();
    await server.stop();
  });

  /** Sends the body without a Content-Length, and validates the response against the OpenAPI file. */
  async function ask(line: string, sent: Record<string, string> = {}, value?: string | Buffer) {
    const [method = '', rest = ''] = line.split(' ');
    const target = rest.startsWith('/v1/') ? rest : `/v1/keys/${rest}`;
    const { request, response } = client.open(method, target, sent);
    if (value) request.write(value);
    request.end();
    const { status, headers, body } = await response;
    const bytes = await buffer(body);
    expectDescribed({ method, target }, status, headers, `${bytes}`);
    return { status, headers, bytes, text: `${bytes}` };
  }

  /** Sets all keys, given as byte strings, in one revision. */
  function setAll(keys: string[], value = Buffer.from('v')): void {
    const success = keys.map((key) => ({ type: 'set', key: key as ByteString, value }) as const);
    server.node.apply({ type: 'txn', compares: [], success, failure: [] });
  }

  function eventsIn(stream: string): { id: string; key: string }[] {
    return [...stream.matchAll(/^id: (.*)\ndata: (.*)\n\n/gm)].map(([, id, data = '']) => {
      expectSchema('Change', JSON.parse(data));
      return { id, ...JSON.parse(data) };
    });
  }

  it('returns every status listed in the OpenAPI file', async () => {
    const seen = new Set<string>();
    const gives = async (status: number, ...request: Parameters<typeof ask>) => {
      expect((await ask(...request)).status, request[0]).toBe(status);
      seen.add(`${request[0].split(' ')[0]?.toLowerCase()} ${status}`);
    };
    const id = { 'idempotency-key': 'job/7' };
    for (const method of ['GET', 'HEAD', 'DELETE']) await gives(404, `${method} a`);
    await gives(201, 'PUT a', id, 'one');
    await gives(201, 'PUT a', { 'idempotency-key': '"job/7"' }, 'one');
    for (const method of ['PUT', 'DELETE']) await gives(422, `${method} a`, id);
    for (const method of ['GET', 'HEAD']) {
      await gives(200, `${method} a`);
      await gives(304, `${method} a`, { 'if-none-match': '"9", W/"1"' });
    }
    for (const method of ['GET', 'PUT', 'DELETE'])
      await gives(412, `${method} a`, { 'if-match': '"9"' });
    await gives(411, 'PUT a', noLength);
    await gives(204, 'PUT a', { 'content-length': '0' });
    await gives(204, 'DELETE a');
    await gives(413, 'PUT a', {}, Buffer.alloc(limits.valueBytesMax + 1));
    await gives(415, 'PUT a', { 'content-encoding': 'gzip' });
    server.node.apply({ type: 'compact', revision: 3 });
    await gives(410, 'GET a?watch&after=0');
    await gives(410, 'GET a?prefix&page=1.0.');
    const { proposal } = server.node;
    server.node.proposal = () => Promise.reject(new MokvError('OUTCOME_UNKNOWN', 'lost'));
    for (const method of ['PUT', 'DELETE']) await gives(504, `${method} a`);
    server.node.proposal = proposal;
    server.node.limitStore(1000);
    server.node.put('full', 'v'.repeat(2000));
    await gives(507, 'PUT a', {}, 'v'.repeat(100));
    const named = Object.entries(operations).flatMap(([method, { responses }]) =>
      Object.keys(responses)
        .filter(Number)
        .map((status) => `${method} ${status}`),
    );
    expect(seen).toEqual(new Set(named));
  });

  it('returns a maximum-size value unchanged, and never as a web page', async () => {
    const value = randomBytes(limits.valueBytesMax);
    await ask('PUT a.html?ttl=1.5h&note=a+b', { 'content-type': 'text/html' }, value);
    expect(server.node.commands).toMatchObject([{ ttlMs: 5_400_000, note: 'a b' }]);
    expect((await ask('GET a.html')).bytes.equals(value)).toBe(true);
    expect((await ask('HEAD a.html')).headers).toMatchObject({
      etag: '"1"',
      'mokv-ttl-ms': expect.stringMatching(/^5\d{6}$/),
      'content-length': `${value.length}`,
      'content-type': 'application/octet-stream',
      'x-content-type-options': 'nosniff',
      'content-security-policy': expect.stringContaining('sandbox'),
      'cross-origin-resource-policy': 'same-origin',
      'cache-control': 'no-store',
    });
  });

  it('does not normalize keys', async () => {
    for (const path of [
      '/a',
      'a//b/',
      '.',
      '..',
      'a/../b',
      'a%2Fb',
      'a%252Fb',
      'a+b',
      '%EF%BB%BFa',
      '%00%3F',
      'a\\b',
    ]) {
      expect((await ask(`PUT ${path}`)).status).toBe(201);
      expect(server.node.commands.at(-1)).toMatchObject({
        key: byteStringOfText(decodeURIComponent(path)),
      });
    }
  });

  it('reads, writes, lists and watches with the key in the query', async () => {
    for (const key of ['/a', 'a//b', '..', 'a/../b', 'a%2Fb', 'a+b &c=d?#', 'größe/鍵', 'false']) {
      const query = new URLSearchParams({ key });
      const value = `/v1/value?${query}`;
      const { status, headers } = await ask(`PUT ${value}`, { 'if-none-match': '*' }, key);
      expect(status).toBe(201);
      expect(server.node.commands.at(-1)).toMatchObject({ key: byteStringOfText(key) });
      expect((await ask(`GET ${value}`)).text).toBe(key);
      expect((await ask(`HEAD ${value}`)).headers.etag).toBe(headers.etag);
      const page = await ask(`GET /v1/list?${new URLSearchParams({ prefix: key })}`);
      expect(JSON.parse(page.text).items).toMatchObject([{ key, value: key }]);
      const changes = await ask(`GET /v1/watch?${query}&after=0&once=true`);
      expect(eventsIn(changes.text)).toMatchObject([{ key }]);
      expect((await ask(`DELETE ${value}`, { 'if-match': '"999"' })).status).toBe(412);
      expect((await ask(`DELETE ${value}`, { 'if-match': `${headers.etag}` })).status).toBe(204);
    }
    server.node.put('z', '');
    expect(JSON.parse((await ask('GET /v1/list')).text).items).toMatchObject([{ key: 'z' }]);
    const all = await ask('GET /v1/watch?key=&prefix=true&after=0&once=true');
    expect(eventsIn(all.text)).toMatchObject([{ key: '/a' }]);
    expect((await ask('PUT /v1/list')).headers.allow).toBe('GET');
  });

  it('accepts booleans as HTTP libraries spell them, also flags that do not apply', async () => {
    server.node.put('a', 'v');
    const flags = ['prefix', 'watch', 'once', 'stale', 'keys_only', 'keep_ttl'];
    for (const off of ['false', 'False', 'FALSE', '0']) {
      const query = flags.map((name) => `${name}=${off}`).join('&');
      expect((await ask(`GET a?${query}`)).text).toBe('v');
      expect((await ask(`PUT a?${query}`, {}, 'v')).status).toBe(204);
      expect((await ask(`DELETE b?${query}`)).status).toBe(404);
    }
    for (const on of ['true', 'True', 'TRUE', '1'])
      expect((await ask(`GET a?prefix=${on}&keys_only=${on}`)).text).toContain('"a","rev"');
  });

  it('rejects ambiguous requests without writing', async () => {
    for (const line of [
      'PUT ',
      'PUT %FF',
      'PUT 5%',
      'PUT a?tll=1s',
      'PUT a?ttl=30',
      'PUT a?ttl=0s',
      'PUT a?ttl=1s&ttl=2s',
      'DELETE a?prefix',
      'DELETE ',
      'DELETE ?prefix',
      'DELETE /v1/value?key=&prefix=true',
      'GET a?limit=1',
      'GET ?prefix=a',
      'GET ?prefix&page=null',
      'GET a?watch&after=',
      'GET a?limit=0',
      'DELETE a?prefix=True',
      'PUT a?key=b',
      'PUT /v1/value',
      'PUT /v1/value?key=a&key=b',
      'PUT /v1/value?key=%FF',
      'GET /v1/value',
      'GET /v1/value?key=a&prefix',
      'GET /v1/value?key=a&watch',
      'GET /v1/list?key=a',
      'GET /v1/list?watch',
      'GET /v1/watch',
    ])
      expect((await ask(line)).text, line).toMatch(/^{"error":{"code":"INVALID_ARGUMENT".*\n$/);
    for (const headers of [
      { 'if-match': '' },
      { 'if-none-match': '"1" x' },
      { 'idempotency-key': '' },
      { 'content-range': 'bytes 0-0/2' },
    ])
      expect((await ask('PUT a', headers)).status).toBe(400);
    for (const headers of [{ origin: 'null' }, { 'sec-fetch-site': 'cross-site' }])
      expect((await ask('GET a', headers)).status).toBe(403);
    expect((await ask('POST a')).headers.allow?.toLowerCase()).toBe(
      Object.keys(operations).join(', '),
    );
    expect(server.node.commands).toEqual([]);
  });

  it('rejects an Idempotency-Key from before a restore, and applies an unused one', async () => {
    server.node.restore(newStore());
    const put = (id: string) => ask('PUT a', { 'idempotency-key': id }, 'one');
    const backup = restoreOf(server.node.view());
    expect((await put('order/17')).status).toBe(201);
    server.node.applyBatch(backup);
    expect((await put('order/17')).status).toBe(422);
    expect((await put('order/16')).status).toBe(201);
  });

  it('checks the conditions of a write', async () => {
    // N is the revision of the key. The statuses are for that key, and for an absent one.
    for (const [match, noneMatch, ...statuses] of [
      ['*', '', 204, 412],
      ['"N"', '', 204, 412],
      ['N', '', 204, 412],
      ['W/"N"', '', 412, 412],
      ['"0"', '', 412, 412],
      ['"999", "a,b", "N"', '', 204, 412],
      ['"998","999"', '', 412, 412],
      ['', '*', 412, 201],
      ['', 'W/"N"', 412, 201],
      ['', '"999"', 204, 201],
      ['*', '"999"', 204, 412],
      ['*', '*', 412, 412],
      ['"N"', '"N"', 412, 412],
    ] as const) {
      server.node.put('a', '');
      const revision = `${server.node.revision}`;
      const headers = {
        ...(match && { 'if-match': match.replace('N', revision) }),
        ...(noneMatch && { 'if-none-match': noneMatch.replace('N', revision) }),
      };
      const answers = [await ask('PUT a', headers), await ask(`PUT new${revision}`, headers)];
      expect(
        answers.map(({ status }) => status),
        `${match} ${noneMatch}`,
      ).toEqual(statuses);
    }
  });

  it('sends 100 Continue only if it can accept the body', async () => {
    const put = (bytes: number) =>
      client.open('PUT', '/v1/keys/a', { expect: '100-continue', 'content-length': `${bytes}` });
    const small = put(1);
    await once(small.request, 'continue');
    small.request.end('v');
    expect((await small.response).status).toBe(201);
    const large = put(2_000_000);
    expect(await Promise.race([once(large.request, 'continue'), large.response])).toMatchObject({
      status: 413,
    });
  });

  it('lists all pages at one revision, also past keys that are not UTF-8', async () => {
    const keys = ['p/a', 'p/a\x80', 'p/a\xfe', 'p/a\xff', 'p/b', 'p/c', 'p/\xff'];
    setAll([...keys, 'q'], Buffer.alloc(70_000, 0xff));
    const listed: string[] = [];
    for (let page = ''; page !== null; server.node.put('p/bb', '')) {
      const { rev, items, next } = JSON.parse(
        (await ask(`GET p/?prefix&limit=2&page=${page}`)).text,
      );
      expect([rev, atob(items[0].value_b64).length]).toEqual([1, 70_000]);
      for (const { key, key_b64 } of items) listed.push(key_b64 ? atob(key_b64) : key);
      page = next;
    }
    expect(listed).toEqual(keys);
  });

  it('waits for a key from the revision at which it was absent, and then ends', async () => {
    server.node.put('other', '');
    const { headers } = await ask('GET a');
    for (const key of ['ab', 'a', 'a']) server.node.put(key, 'x\n\ndata: y');
    const changes = await ask(`GET a?watch&once&after=${headers['mokv-revision']}`);
    expect(eventsIn(changes.text)).toMatchObject([
      { id: '3', type: 'set', key: 'a', value: 'x\n\ndata: y' },
    ]);
    await ask('DELETE a');
    expect(eventsIn((await ask('GET a?watch&once&after=4')).text)).toMatchObject([
      { type: 'delete', rev: 5 },
    ]);
    await ask('HEAD a?watch');
    await expect.poll(() => server.node.listeners.size).toBe(0);
  });

  it('resumes mid-revision, even after permissions have changed', async () => {
    setAll([...'cadb'], Buffer.alloc(200_000, 'v'));
    const resumed = async (id = '') =>
      (await ask('GET ?prefix&watch&once&after=0', { 'last-event-id': id })).text;
    const keysAfter = async (id?: string) =>
      eventsIn(await resumed(id))
        .map(({ key }) => key)
        .join('');
    const ids = eventsIn(await resumed()).map(({ id }) => id);
    server.node.put('e', '');
    expect(await Promise.all(ids.map(keysAfter))).toEqual(['adb', 'db', 'b', 'e']);
    await server.replacePolicy([...'adb'].map((key) => `p, bob, ${key}, consume\n`).join(''));
    expect(await keysAfter(ids[1])).toBe('db');
    expect(await resumed(ids[0])).toContain('id: 0\nevent: error\n');
  });

  it('starts a watch immediately, and reports why it ends', async () => {
    const { request, response } = client.open('GET', '/v1/keys/a?watch', {});
    request.end();
    const stream = text((await response).body);
    await server.server.close({ idleMs: 60_000 });
    expect(await stream).toBe(
      ': keep-alive\nid: 0\n\nevent: error\ndata: {"error":{"code":"UNAVAILABLE","message":"the node is stopping"}}\n\n',
    );
  });
});
