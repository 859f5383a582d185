import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { HttpClient, httpVersions } from '../../../../../test/support/server/http-client.ts';
import { expectSchema } from '../../../../../test/support/server/openapi.ts';
import { TestServer } from '../../../../../test/support/server/test-server.ts';
import { stallProofClockForFile } from '../../../../../test/support/stall-proof-clock.ts';
import type { ByteString } from '../../../../shared/keys/byte-string.ts';

const script = { accept: 'text/event-stream' };
const eventSource = { ...script, 'cache-control': 'no-cache' };
/** Just under the default read timeout of httpx. */
const silenceMs = 4900;

stallProofClockForFile();

describe.each(httpVersions)('a watch over %s', (version) => {
  let server: TestServer;
  let client: HttpClient;

  beforeEach(async () => {
    server = await TestServer.start({
      policy: 'p, bob, a*, consume\n',
      limits: { watchesPerUserMax: 2 },
    });
    await server.untilCaughtUp();
    server.node.put('a', 'old');
    const identity = await server.authority.client('bob');
    client = new HttpClient(version, `https://127.0.0.1:${server.port}`, identity);
  });

  afterEach(async () => {
    client[Symbol.dispose]();
    await server.stop();
  });

  /** Resolves at the response head. `text` grows as the body arrives. */
  async function watch(target: string, headers: Record<string, string> = {}) {
    const { request, response } = client.open('GET', `/v1/keys/${target}`, headers);
    request.end();
    const { status, body } = await response;
    const stream = { status, text: '', whole: once(body, 'end').then((): string => stream.text) };
    stream.whole.catch(() => {}); // most tests leave it open
    body.on('data', (chunk) => {
      stream.text += chunk;
    });
    return stream;
  }

  function progress(id: string): string {
    return `: keep-alive\nid: ${id}\nevent: progress\ndata: {"id":"${id}"}\n\n`;
  }

  it('sends progress events to an EventSource, and they do not end `once`', async () => {
    const stream = await watch('a?watch&once', eventSource);
    await expect.poll(() => stream.text).toBe(progress('1'));
    expectSchema('Progress', JSON.parse(`${/^data: (.*)/m.exec(stream.text)?.[1]}`));
    server.node.put('other', '');
    await vi.advanceTimersByTimeAsync(11_000);
    await expect.poll(() => stream.text).toContain(progress('2'));
    server.node.put('a', 'new');
    expect(await stream.whole).toMatch(/\n\nid: 3\ndata: {"type":"set".*\n\n$/);
  });

  it("sends only the change to a script's `once` watch", async () => {
    const stream = await watch('a?watch&once', script);
    await expect.poll(() => stream.text).toBe(': keep-alive\nid: 1\n\n');
    server.node.put('a', 'new');
    expect(await stream.whole).toMatch(/^: keep-alive\nid: 1\n\nid: 2\ndata: {"type":"set".*\n\n$/);
  });

  it('sends progress events with empty data to a client that may be a script', async () => {
    const stream = await watch('a?watch', script);
    await expect.poll(() => stream.text).toBe(': keep-alive\nid: 1\nevent: progress\ndata\n\n');
  });

  it('names its charset, except to an EventSource', async () => {
    for (const [headers, type] of [
      [{}, 'text/event-stream; charset=utf-8'],
      [script, 'text/event-stream'],
      [eventSource, 'text/event-stream'],
    ] as const) {
      const { request, response } = client.open('GET', '/v1/keys/a?watch&once&after=0', headers);
      request.end();
      expect((await response).headers['content-type']).toBe(type);
    }
  });

  it('sends progress events only if Accept names text/event-stream', async () => {
    for (const [accept, hasProgress] of [
      ['text/html, Text/Event-Stream; q=0.5', true],
      ['*/*', false],
      ['text/*', false],
      ['text/event-stream;q=0', false],
    ] as const) {
      const { whole } = await watch('a?watch&once&after=0', { ...eventSource, accept });
      expect((await whole).includes('event: progress'), accept).toBe(hasProgress);
    }
  });

  it('sends keep-alives without data lines, also after an id that this node has not reached', async () => {
    const stream = await watch('a?watch&after=9');
    for (const count of [1, 2, 3]) {
      await expect.poll(() => stream.text.split('\n\n').length).toBeGreaterThan(count);
      await vi.advanceTimersByTimeAsync(silenceMs);
    }
    expect(stream.text).toMatch(/^(: keep-alive\nid: 9\n\n)+$/);
  });

  it('repeats the id of the last change in a keep-alive', async () => {
    const stream = await watch('a?watch&after=0', eventSource);
    await expect.poll(() => stream.text).toContain('"old"');
    await vi.advanceTimersByTimeAsync(silenceMs);
    await expect.poll(() => stream.text.split('"old"')[1]).toContain(progress('1'));
  });

  it('keeps a resume point inside a revision', async () => {
    const success = ['ac', 'aa', 'ab'].map(
      (key) => ({ type: 'set', key: key as ByteString, value: Buffer.alloc(0) }) as const,
    );
    server.node.apply({ type: 'txn', compares: [], success, failure: [] });
    const id = `2.${Buffer.from('ac').toString('base64url')}`;
    const { whole } = await watch('a?prefix&watch&once', { ...eventSource, 'last-event-id': id });
    const text = await whole;
    expect(text.startsWith(progress(id))).toBe(true);
    expect(text.match(/(?<="key":")\w+/g)).toEqual(['aa', 'ab']);
  });

  it('keeps an EventSource alive while it waits for a leader, and lets others wait for their status', async () => {
    server.node.hasLeader = false;
    const plain = watch('a?watch&after=1');
    const stream = await Promise.race([plain, untilHead(watch('a?watch&after=1', eventSource))]);
    await expect.poll(() => stream.text).toMatch(/^(: keep-alive\n\n)+$/);
    server.node.lagMs = 4000;
    expect((await plain).status).toBe(503);
    expect(await stream.whole).toMatch(/\n\nevent: error\ndata: {"error":{"code":"NO_LEADER"/);
  });

  /** Lets time pass until the response begins. */
  async function untilHead<Stream>(opening: Promise<Stream>): Promise<Stream> {
    for (;;) {
      const stream = await Promise.race([opening, vi.advanceTimersByTimeAsync(100).then(() => {})]);
      if (stream) return stream;
    }
  }

  it('reports a stale node as an event only to an EventSource', async () => {
    for (const [code, target, hasLeader] of [
      ['NO_LEADER', 'a?watch', false],
      ['UNAVAILABLE', 'a?watch', true],
      ['UNAVAILABLE', 'a?watch&after=9', true],
    ] as const) {
      Object.assign(server.node, { hasLeader, lagMs: 4000 });
      expect((await watch(target)).status).toBe(503);
      expect((await watch(`${target}&once`, script)).status).toBe(503);
      expect((await watch(target, script)).status).toBe(200);
      const { status, whole } = await watch(target, eventSource);
      expect(status).toBe(200);
      expect(await whole).toMatch(new RegExp(`^event: error\ndata: {"error":{"code":"${code}"`));
    }
  });

  it('reports a limit as an event only to an EventSource', async () => {
    await Promise.all([watch('a?watch'), watch('a?watch')]);
    expect((await watch('a?watch')).status).toBe(429);
    expect((await watch('a?watch&once', script)).status).toBe(429);
    const { status, whole } = await watch('a?watch', eventSource);
    expect([status, await whole]).toEqual([200, expect.stringContaining('RESOURCE_EXHAUSTED')]);
  });

  it('keeps the status of a permanent error, so that an EventSource stops', async () => {
    server.node.put('a', '');
    server.node.apply({ type: 'compact', revision: 2 });
    const targets = ['a?watch&after=x', 'b?watch', 'a?watch&after=0'];
    const statuses = [];
    for (const target of targets) statuses.push((await watch(target, eventSource)).status);
    expect(statuses).toEqual([400, 403, 410]);
  });
});
