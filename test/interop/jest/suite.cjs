// A user's Jest tests. `load` imports mokv and mokv/node, as CommonJS or as ES modules.
const { mkdtempSync } = require('node:fs');
const { once } = require('node:events');
const { createServer } = require('node:net');
const { setTimeout: delay } = require('node:timers/promises');

const hourMs = 3_600_000;

module.exports = ({ jest, test, expect, beforeAll, afterAll }, load, fakeTimers) => {
  let mokv;
  let startNode;
  let node;
  let kv;
  const advance = (ms) => fakeTimers !== 'never' && jest.advanceTimersByTime(ms);

  beforeAll(async () => {
    // A date on which the node's certificates are not valid yet.
    const fake = () => jest.useFakeTimers({ now: 0 });
    if (fakeTimers === 'before') fake();
    [mokv, { startNode }] = await load();
    if (fakeTimers === 'after') fake();
    node = await startNode();
    kv = await node.connect();
  });

  afterAll(() => node?.stop());

  test('connect reads and writes', async () => {
    const { host, port } = node.address;
    await using client = await mokv.connect(`${host}:${port}`, node.certificates);
    await client.set('greeting', new TextEncoder().encode('hello'));
    expect(await client.text().get('greeting')).toBe('hello');
    await client.json().set('config', { list: [1] });
    expect(await client.json().get('config')).toStrictEqual({ list: [1] });
    await expect(client.get('missing')).rejects.toBeInstanceOf(mokv.MokvError);
    await expect(client.get('missing')).rejects.toBeInstanceOf(Error);
  });

  test('connect recognizes a missing file', async () => {
    await expect(mokv.connect()).rejects.toThrow('no cluster found');
  });

  test('concurrent calls outlast an hour of fake time', async () => {
    const writes = Array.from({ length: 100 }, (_, at) => kv.set(`many/${at}`, 'x'));
    await delay(0);
    advance(hourMs);
    await Promise.all(writes);
    expect(await kv.count({ prefix: 'many/' })).toMatchObject({ count: 100 });
  });

  test('large values are read whole', async () => {
    await kv.set('large', Buffer.alloc(1_000_000));
    const items = await Promise.all([kv.get('large'), kv.get('large'), kv.get('large')]);
    expect(items.map(({ value }) => value.length)).toEqual([1_000_000, 1_000_000, 1_000_000]);
  });

  test('a lock outlasts an hour of fake time', async () => {
    const held = await mokv.lock(kv, 'lock', { ttlMs: 60_000 });
    const next = mokv.lock(kv, 'lock', { ttlMs: 60_000 });
    advance(hourMs);
    await kv.get(held.key);
    expect(held.lost.aborted).toBe(false);
    await held.release();
    await (await next).release();
  });

  test('a key expires in real time, and a live map sees it', async () => {
    await using map = await kv.text('brief/').follow();
    const added = once(map, 'change');
    await kv.set('brief/a', 'x', { ttlMs: 1000 });
    await added;
    while (map.size > 0) await once(map, 'change');
    expect(await kv.find('brief/a')).toBeUndefined();
  });

  test('a node restarts with its data, even if its port is taken', async () => {
    const dataDir = mkdtempSync('data-');
    const first = await startNode({ dataDir });
    await (await first.connect()).set('kept', 'yes');
    await first.stop();
    await using squatter = createServer().listen(first.address.port, '127.0.0.1');
    squatter.on('connection', (socket) => socket.destroy());
    await once(squatter, 'listening');
    await using second = await startNode({ dataDir });
    expect(await (await second.connect()).text().get('kept')).toBe('yes');
  });

  if (fakeTimers !== 'never')
    test('no fake timer was started', () => {
      // classic-level is not bundled. It queues a microtask to open each database, which mokv does not wait for.
      jest.runAllTicks();
      expect(jest.getTimerCount()).toBe(0);
    });
};
