import { expect, it, onTestFinished, vi } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import { afterTarget } from '../../../test/support/cli/command-run.ts';

const cluster = commandsForEachTest();

it("every command computes TTLs from the cluster's clock", async () => {
  await cluster.run('set a 1 --ttl 10m');
  const expiresAtMs = cluster.store.items.get('a')?.expiresAtMs ?? 0;
  const clock = vi.spyOn(cluster.store, 'timeMs', 'get').mockReturnValue(expiresAtMs - 42_000);
  onTestFinished(() => clock.mockRestore());
  const printed = {
    'ttl a': '42\n',
    'get a --meta': 'in 42.0s\n',
    'list --meta': 'in 42.0s\n',
    export: '"ttl_ms":42000}',
    'watch --initial --count 1 -j': '"ttl_ms":42000',
  };
  for (const [line, text] of Object.entries(printed)) {
    expect((await cluster.run(line)).stdout, line).toContain(text);
  }
});

it('changes the keys under a prefix after confirmation', async () => {
  cluster.setKeys({ 'a/1': '', 'a/2': '', b: '' });
  expect(await cluster.run('ttl --prefix a/ --set 90s', { typed: 'y\n' })).toEqual({
    exit: 0,
    stdout: 'OK 2 keys changed, rev 4\n',
    stderr: afterTarget('Set 2 keys under "a/" ("a/1", "a/2") to expire in 1m30s? [y/N] '),
  });
  const expiring = [...cluster.store.items].filter(([, item]) => item.expiresAtMs !== 0);
  expect(expiring.map(([key]) => key)).toEqual(['a/1', 'a/2']);
});
