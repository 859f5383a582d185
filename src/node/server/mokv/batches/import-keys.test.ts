import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../../test/support/poll.ts';
import { isLongRun } from '../../../../../test/support/run-length.ts';
import { sendAll } from '../../../../../test/support/server/grpc-streams.ts';
import { TestServer } from '../../../../../test/support/server/test-server.ts';
import type { mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import { notLeaderError } from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { noRules } from '../../../../shared/guards/guard.ts';
import { byteStringOfText } from '../../../../shared/keys/byte-string.ts';
import { StoreService } from '../../store/store-service.ts';

const policy = `p, root, *, produce
p, writer, app/*, produce
`;

describe('Import', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy });
    server.node.put('app/0', 'old');
  });

  afterEach(() => server.stop());

  async function importAll(requests: readonly mokv.v1.IImportRequest[], user = 'root') {
    return sendAll(await server.connectAs(user), keysService.import, requests);
  }

  const item = (key: string): mokv.v1.IImportedItem => ({ key, value: Buffer.from('new') });
  const stored = (key: string) => server.node.get(byteStringOfText(key))?.value;

  it('sets every key with its remaining TTL', async () => {
    const { response } = await importAll([
      { items: [item('app/0'), { ...item('app/1'), ttlMs: 1000 }] },
      { items: [item('app/2')] },
    ]);
    expect({ ...response }).toEqual({ written: 3, skipped: 0, revision: 4 });
    expect(stored('app/0')).toBe('new');
    const expiring = server.node.get(byteStringOfText('app/1'));
    expect(expiring?.expiresAtMs).toBe(server.node.timeMs + 1000);
  });

  it('counts each key as a set, unless it is a dry run', async () => {
    const items = [item('app/1'), item('app/2')];
    await importAll([{ items, dryRun: true }]);
    await importAll([{ items }]);
    const sets = server.statistics.totals().find(({ kind }) => kind === 'set');
    expect(sets?.outcomes).toEqual({ ok: 2, refused: 0, failed: 0 });
  });

  it.each([
    { size: 1024, others: 0 },
    { size: 256, others: 768 },
  ])('keeps $size keys in flight beside $others other writes', async ({ size, others }) => {
    const { node } = server;
    const pending = vi.spyOn(StoreService.prototype, 'pendingWrites', 'get');
    onTestFinished(() => pending.mockRestore());
    let [inFlight, most] = [0, 0];
    const isFull = Promise.withResolvers<void>();
    pending.mockImplementation(() => {
      if (inFlight + others >= 1024) isFull.resolve();
      return inFlight + others;
    });
    node.proposal = async (command) => {
      inFlight += 1;
      most = Math.max(most, inFlight);
      await isFull.promise;
      inFlight -= 1;
      return node.apply(command);
    };
    const items = Array.from({ length: 3500 }, (_, at) => item(`app/${at}`));
    expect((await importAll([{ items }])).response).toMatchObject({ written: 3500 });
    expect(most).toBe(size);
  });

  it('waits for the batches in flight before it reports a forbidden key', async () => {
    const { node } = server;
    node.proposal = (command) => delay(1).then(() => node.apply(command));
    const items = [...Array.from({ length: 600 }, (_, at) => item(`app/${at}`)), item('b')];
    expect(await importAll([{ items }], 'writer')).toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(node.summary.keys).toBe(512);
  });

  it('waits for its turn if concurrent imports reach writes-per-user-max', async () => {
    await server.stop();
    server = await TestServer.start({ policy, limits: { writesPerUserMax: 1024 } });
    const diskFree = Promise.withResolvers<void>();
    server.node.proposal = (command) => diskFree.promise.then(() => server.node.apply(command));
    const keysOf = (part: string) => Array.from({ length: 600 }, (_, at) => `${part}/${at}`);
    const imports = [...'abcd'].map((part) => importAll([{ items: keysOf(part).map(item) }]));
    await until('the limit', () => server.node.commands.length === 1024 || undefined);
    await until('a rejected batch', () => rejectedSets() > 0 || undefined);
    diskFree.resolve();
    for (const { response } of await Promise.all(imports)) expect(response?.written).toBe(600);
    const written = server.node.commands.map((command) => ('key' in command ? command.key : ''));
    for (const part of 'abcd')
      expect(written.filter((key) => key.startsWith(part))).toEqual(keysOf(part));
  });

  function rejectedSets(): number {
    const { outcomes } = server.statistics.totals().find(({ kind }) => kind === 'set') ?? {};
    return (outcomes?.refused ?? 0) + (outcomes?.failed ?? 0);
  }

  it('skips existing keys with if_absent', async () => {
    const { response } = await importAll([
      { items: [item('app/0')], ifAbsent: true },
      { items: [item('app/1'), item('app/1')] },
    ]);
    expect({ ...response }).toEqual({ written: 1, skipped: 2, revision: 2 });
    expect(stored('app/0')).toBe('old');
  });

  it('reports the revision of its last write after skipping a large value', async () => {
    server.node.put('app/large', 'x'.repeat(64 * 1024));
    const { response } = await importAll([
      { items: [item('app/large'), item('app/1')], ifAbsent: true },
    ]);
    expect({ ...response }).toEqual({ written: 1, skipped: 1, revision: 3 });
  });

  it('reports counts on a dry run without writing', async () => {
    const { response } = await importAll([
      { items: [item('app/0'), item('app/1'), item('app/1')], ifAbsent: true, dryRun: true },
    ]);
    expect({ ...response }).toEqual({ written: 1, skipped: 2, revision: 1 });
    expect(server.node.commands).toEqual([]);
  });

  it('fails a dry run on a value that a schema rejects', async () => {
    const trust = { guards: [{ ...noRules, name: 'app/1', schema: '{"type":"integer"}' }] };
    const change = { version: 0, name: '', subject: undefined, loginKey: '', trust };
    server.node.apply({ type: 'setSubject', ...change });
    const { code } = await importAll([{ items: [item('app/0'), item('app/1')], dryRun: true }]);
    expect(code).toBe('INVALID_ARGUMENT');
  });

  it('tracks at most 64 MiB of new keys on a dry run', async () => {
    const names = (part: number) =>
      Array.from({ length: 900 }, (_, at) => item(`${part * 900 + at}`.padStart(4096, '0')));
    const dryRun = { ifAbsent: true, dryRun: true };
    const requests = Array.from({ length: 18 }, (_, part) => ({ items: names(part), ...dryRun }));
    if (isLongRun) expect(await importAll(requests.slice(0, 17))).toMatchObject({ code: 'OK' });
    // Each key counts as its 4,096 bytes and 60 bytes of overhead.
    expect(await importAll(requests)).toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      details: expect.stringContaining('limit reached at 16148 keys'),
    });
  });

  it('fails at a forbidden key and names it', async () => {
    const items = [item('app/1'), item('b')];
    expect(await importAll([{ items }], 'writer')).toMatchObject({
      code: 'PERMISSION_DENIED',
      details: 'user "writer" may not produce key "b"',
    });
  });

  it('ends with UNAVAILABLE only if nothing was written', async () => {
    const { node } = server;
    node.proposal = async (command) =>
      node.commands.length === 1 ? node.apply(command) : Promise.reject(notLeaderError(undefined));
    const requests = [{ items: [item('app/1'), item('app/2')] }];
    expect(await importAll(requests)).toMatchObject({ code: 'UNKNOWN' });
    expect(await importAll(requests)).toMatchObject({ code: 'UNAVAILABLE' });
  });

  it.each([
    ['UNAVAILABLE', { code: 'OK', response: { written: 1, skipped: 1, revision: 2 } }],
    ['OUTCOME_UNKNOWN', { code: 'UNKNOWN' }],
  ] as const)(
    'that is resumable responds early only if the rest is unapplied: %s',
    async (code, expected) => {
      const { node } = server;
      node.proposal = async (command) => {
        if (node.commands.length <= 2) return node.apply(command);
        throw node.commands.length === 3
          ? notLeaderError(undefined)
          : new MokvError(code, 'failed');
      };
      const items = [0, 1, 2, 3].map((at) => item(`app/${at}`));
      expect(await importAll([{ items, ifAbsent: true, resumable: true }])).toMatchObject(expected);
    },
  );

  it('succeeds with no items', async () => {
    const { code, response } = await importAll([]);
    expect([code, { ...response }]).toEqual(['OK', {}]);
  });
});
