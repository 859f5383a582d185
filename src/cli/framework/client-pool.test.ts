import { expect, it } from 'vitest';
import type { KvClient } from '../../client/kv-client.ts';
import { ClientPool } from './client-pool.ts';

it('closes the least recently used client when it has too many', async () => {
  const pool = new ClientPool();
  const closed: string[] = [];
  const open = (name: string) =>
    pool.open(name, async () => ({ close: async () => void closed.push(name) }) as KvClient);
  const usual = await open('usual');
  for (let count = 0; count < 17; count += 1) {
    await open(`other-${count}`);
    expect(await open('usual')).toBe(usual);
  }
  expect(closed).toEqual(['other-0', 'other-1']);
  await pool.close();
  expect(closed).toHaveLength(18);
});
