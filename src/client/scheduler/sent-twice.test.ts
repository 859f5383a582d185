import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type EmbeddedNode, startNode } from '../../node/embed.ts';
import type { KvClient } from '../kv-client.ts';

describe('a delete sent twice with the same request ID', () => {
  let node: EmbeddedNode;
  let client: KvClient;
  let sequence = 0;

  beforeAll(async () => {
    node = await startNode();
    client = await node.connect();
  });

  afterAll(() => node.stop());

  it.each(['in a batch', 'in a pipeline', 'in a call of its own'])(
    'is applied once %s',
    async (way) => {
      sequence += 1;
      const requestId = { client: 'sent-twice', sequence };
      const deleteKey = async (): Promise<unknown> => {
        if (way === 'in a batch') {
          return (await client.batch([{ type: 'delete', key: 'k', requestId }]))[0];
        }
        const deletion = client.delete('k', { requestId });
        // Issue concurrent operations to force use of the pipeline.
        if (way === 'in a pipeline')
          await Promise.all([deletion, client.find('a'), client.find('b')]);
        return deletion;
      };
      await client.set('k', 'first');
      const deleted = await deleteKey();
      expect(deleted).toMatchObject({ deleted: true });
      await client.set('k', 'second');
      expect(await deleteKey()).toEqual(deleted);
      expect(await client.text().get('k')).toBe('second');
    },
  );
});
