import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { MokvError } from '../../shared/errors.ts';
import type { WatchMessage, WatchOptions } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';

const context = clusterForEachTest(3);

describe('watch', () => {
  it('delivers every change once while servers stop one by one', async () => {
    const client = context.client([1, 2, 0]);
    const watched = startWatch(client);
    await watched.until('created');
    for (const [round, server] of [1, 2].entries()) {
      await client.set('w/a', Buffer.from(`${round}`));
      await client.delete('w/a');
      await client.set('other', Buffer.from('x'));
      context.server(server).stop();
      await client.set('w/b', Buffer.from(`${round}`));
    }
    await watched.until('w/b 8');
    watched.stop();
    expect(await watched.seen).toEqual([
      'created',
      'w/a 1',
      'w/a deleted 2',
      'w/b 4',
      'w/a 5',
      'w/a deleted 6',
      'w/b 8',
    ]);
  });

  it('delivers each revision in one message, starting at the given revision', async () => {
    const client = context.client();
    await client.set('w/a', Buffer.from('1'));
    await client.set('w/b', Buffer.from('1'));
    await client.deleteRange({ prefix: 'w/' });
    const watched = startWatch(client, { fromRevision: 2 });
    await watched.until('w/a deleted 3, w/b deleted 3');
    watched.stop();
    expect(await watched.seen).toEqual(['created', 'w/b 2', 'w/a deleted 3, w/b deleted 3']);
  });

  it('delivers initial items from one revision, even if a server stops midway', async () => {
    const client = context.client([1, 2, 0]);
    // The server flushes a message once it reaches 64 KiB.
    const one = Buffer.alloc(70_000);
    for (const key of ['a', 'b', 'c']) await client.set(`w/${key}`, one);
    for (const server of context.cluster.servers) {
      server.behavior = (method) => (method === 'watch' ? 'crash' : 'respond');
    }
    const watched = startWatch(client, { initial: true });
    await watched.until('initial end 3');
    await client.set('w/d', Buffer.from('1'));
    await watched.until('w/d 4');
    watched.stop();
    const seen = await watched.seen;
    expect(seen.filter((line) => line.startsWith('initial '))).toEqual([
      'initial w/a',
      'initial w/b w/c',
      'initial end 3',
    ]);
    expect(seen.at(-1)).toBe('w/d 4');
  });

  it('fails with COMPACTED when no server has the first revision', async () => {
    const client = context.client([0, 1, 2]);
    await client.set('w/a', Buffer.from('1'));
    context.cluster.store.compactedRevision = 9;
    await expect(startWatch(client, { fromRevision: 1 }).seen).rejects.toMatchObject({
      code: 'COMPACTED',
      metadata: { compacted_revision: '9' },
    });
    expect(context.cluster.servers.every(({ calls }) => calls.includes('watch'))).toBe(true);
  });

  it('does not block other calls while unread, then delivers every change', async () => {
    const client = context.client();
    const watches = [1, 2, 3].map(() => client.watch({ prefix: 'w/' }));
    await Promise.all(watches.map((watch) => watch.next()));
    // Write enough to overflow both the node's per-watch buffer and the connection's flow-control window.
    const value = Buffer.alloc(60_000);
    for (let count = 0; count < 120; count += 1) await client.set('w/a', value);
    for (const watch of watches) {
      for (let revision = 1; revision <= 120; revision += 1) {
        expect((await watch.next()).value?.revision).toBe(revision);
      }
    }
  });

  it('waits for capacity on another server once established', async () => {
    const client = context.client([1, 2, 0]);
    const watched = startWatch(client);
    await watched.until('created');
    const others = [context.server(0), context.server(2)];
    for (const server of others) {
      server.behavior = (method) =>
        method === 'watch' ? new MokvError('RESOURCE_EXHAUSTED', 'too many watches') : 'respond';
    }
    context.server(1).stop();
    await client.set('w/a', '1');
    const refusals = () => context.server(2).calls.filter((method) => method === 'watch').length;
    await expect.poll(refusals).toBeGreaterThan(1);
    context.server(0).behavior = () => 'respond';
    await watched.until('w/a 1');
    watched.stop();
  });

  it('fails when the server rejects it', async () => {
    context.server(0).behavior = () => new MokvError('RESOURCE_EXHAUSTED', 'too many watches');
    await expect(startWatch(context.client()).seen).rejects.toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
    });
  });
});

interface Watched {
  readonly seen: Promise<readonly string[]>;
  until(line: string): Promise<void>;
  stop(): void;
}

/** Watches until `stop` is called, recording each message as a line. */
function startWatch(client: KvClient, options: WatchOptions = {}): Watched {
  const lines: string[] = [];
  const end = new AbortController();
  const read = async (): Promise<readonly string[]> => {
    try {
      for await (const message of client.watch(
        { prefix: 'w/' },
        { ...options, signal: end.signal },
      )) {
        lines.push(textOf(message));
      }
    } catch (error) {
      if (!end.signal.aborted) throw error;
    }
    return lines;
  };
  return {
    seen: read(),
    until: (line) => expect.poll(() => lines).toContain(line),
    stop: () => end.abort(),
  };
}

function textOf(message: WatchMessage): string {
  switch (message.type) {
    case 'initial':
      return `initial ${message.items.map(({ key }) => key).join(' ')}`;
    case 'initialEnd':
      return `initial end ${message.revision}`;
    case 'changes':
      return message.events
        .map((event) =>
          event.type === 'set'
            ? `${event.item.key} ${event.item.modRevision}`
            : `${event.key} deleted ${event.revision}`,
        )
        .join(', ');
    case 'created':
    case 'progress':
      return message.type;
  }
}
