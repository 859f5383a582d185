import { createSocket } from 'node:dgram';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { validVsn } from '../../../test/support/gossip/gossip-core.ts';
import { until } from '../../../test/support/poll.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { encodeMessage } from '../gossip/core/codec/memberlist-codec.ts';
import { type GossipNode, startGossipNode } from '../gossip/gossip-node.ts';
import { Keyring } from '../gossip/transport/keyring.ts';
import { encodePacket } from '../gossip/transport/packet.ts';
import type { PoolChange } from '../server/administration/gossip-service.ts';
import { GossipAccess } from './gossip-access.ts';

stallProofClockForFile();

const pools: GossipNode[] = [];

afterEach(async () => {
  await Promise.all(pools.splice(0).map((pool) => pool.stop()));
});

describe('GossipAccess', () => {
  it('is unavailable before gossip starts and after it ends', async () => {
    const access = new GossipAccess('n1', () => undefined);
    const unavailable = expect.objectContaining({ code: 'UNAVAILABLE' });
    expect(() => access.members()).toThrow(unavailable);
    expect(() => access.subscribe(listening([]))).toThrow(unavailable);
    await open(access);
    expect(access.members()).toMatchObject([{ name: 'n1', status: 'alive' }]);
    const ended = new Promise<void>((resolve) => {
      access.subscribe({ received: () => undefined, ended: resolve });
    });
    access.close();
    await ended;
    expect(() => access.members()).toThrow(unavailable);
  });

  it('joins, and returns the outcome for each address', async () => {
    const one = new GossipAccess('n1', () => undefined);
    const two = new GossipAccess('n2', () => undefined);
    const own = `127.0.0.1:${(await open(one)).address.port}`;
    const other = `127.0.0.1:${(await open(two)).address.port}`;
    const seen: PoolChange[] = [];
    one.subscribe(listening(seen));
    expect(await one.join([other, own, 'nowhere.invalid:1'])).toEqual([
      { addr: other, failure: '' },
      { addr: own, failure: "this is the node's own address" },
      { addr: 'nowhere.invalid:1', failure: 'cannot resolve host name nowhere.invalid' },
    ]);
    await expect(one.join(['n2'])).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    const named = { name: 'n2', address: other, status: 'alive' };
    expect(seen).toMatchObject([{ type: 'join', member: named }]);
    two.sendEvent('deploy', Buffer.from('v2'));
    await until('the event', () => seen.length === 2 || undefined);
    expect(seen[1]).toEqual({ type: 'user', name: 'deploy', payload: Buffer.from('v2') });
    const answers: unknown[] = [];
    await new Promise<void>((ended) => {
      one.query('load', Buffer.from('?'), { received: (answer) => answers.push(answer), ended });
    });
    expect(answers).toHaveLength(2);
    expect(answers).toEqual(
      expect.arrayContaining([
        { type: 'ack', name: 'n1' },
        { type: 'ack', name: 'n2' },
      ]),
    );
    const nothing = { received: () => undefined, ended: () => undefined };
    expect(() => one.query('load', Buffer.alloc(2000), nothing)).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
    );
    expect(() => one.forceLeave('n2', false)).toThrow(
      expect.objectContaining({ code: 'CONDITION_FAILED', message: 'n2 is alive' }),
    );
    one.forceLeave('removed', true);
    expect(() => one.forceLeave('n9', true)).toThrow(
      expect.objectContaining({ code: 'NOT_FOUND' }),
    );
    expect(() => one.rttMs('n1', 'n9')).toThrow(expect.objectContaining({ code: 'NOT_FOUND' }));
  });

  it('has no keys in a pool that is not encrypted', async () => {
    const access = new GossipAccess('n1', () => undefined);
    await open(access);
    expect(access.keyFingerprints().length > 0).toBe(false);
    await expect(access.keys('list', new Uint8Array())).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
    });
  });

  it('reports a member that does not answer a key query', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'mokv-access-'));
    const keyFile = join(directory, 'gossip.key');
    const key = Buffer.alloc(16, 1);
    await writeFile(keyFile, key.toString('base64'), { mode: 0o600 });
    const access = new GossipAccess('n1', () => undefined);
    const { address } = await open(access, { keyFile });
    const silent = createSocket('udp4');
    await new Promise<void>((resolve) => silent.bind(0, '127.0.0.1', resolve));
    const alive = encodeMessage({
      type: 'alive',
      node: 'silent',
      incarnation: 1,
      meta: Buffer.alloc(0),
      vsn: validVsn,
      address: Buffer.of(127, 0, 0, 1),
      port: silent.address().port,
    });
    silent.send(encodePacket([alive], new Keyring([key])), address.port, '127.0.0.1');
    await until('the silent member', () => access.members().length === 2 || undefined);

    const keys = [key.toString('base64')];
    expect(await access.keys('list', Buffer.alloc(0))).toEqual([
      { name: 'n1', ok: true, message: '', keys, primaryKey: keys[0] },
      { name: 'silent', ok: false, message: 'timed out waiting for a response' },
    ]);
    silent.close();
    await rm(directory, { recursive: true });
  });

  it('leaves only once, then shuts down', async () => {
    const steps: string[] = [];
    const left = Promise.withResolvers<void>();
    const access = new GossipAccess('n1', () => {
      steps.push('ended');
      left.resolve();
    });
    await open(access, { leave: async () => void steps.push('left') });
    await Promise.all([access.leave(), access.leave()]);
    await left.promise;
    expect(steps).toEqual(['left', 'ended']);
  });
});

interface OpenOptions {
  readonly keyFile?: string;
  readonly leave?: () => Promise<void>;
}

async function open(
  access: GossipAccess,
  { keyFile, leave = async () => undefined }: OpenOptions = {},
): Promise<GossipNode> {
  const pool = await startGossipNode({
    bindAddress: { host: '127.0.0.1', port: 0 },
    name: access.id,
    tags: new Map(),
    keyFile,
    seeds: [],
    snapshotFile: undefined,
    log: new CapturedLog(),
    onEvent: (event) => access.onEvent(event),
    onFailure: (error) => {
      throw error;
    },
  });
  pools.push(pool);
  access.open({ pool, leave, isRemoved: (name) => name === 'removed' });
  return pool;
}

function listening(changes: PoolChange[]) {
  return { received: (change: PoolChange) => changes.push(change), ended: () => undefined };
}
