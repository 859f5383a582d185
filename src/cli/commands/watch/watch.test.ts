import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { MokvError } from '../../../shared/errors.ts';

const cluster = commandsForEachTest();
const behind = new MokvError('UNAVAILABLE', 'n1 is behind', { metadata: { reason: 'behind' } });

it('escapes control characters on a terminal, but not in a pipe', async () => {
  cluster.setKeys({ 'w/a\x1b': '\x1b[2J' });
  const shown = await cluster.run('watch w/ --from-rev 1 --count 1 -q --color never', {
    isTerminal: true,
  });
  expect(shown.stdout).toBe(
    'rev 1  no author: written by an older release, or copied from etcd\n  set  w/a\\x1b\t\\x1b[2J\n',
  );
  const exact = await cluster.run('watch w/ --from-rev 1 --count 1 -q -0');
  expect(exact.stdout).toBe('1\tset\tw/a\x1b\t\x1b[2J\0');
});

it("exits with the signal's exit code when interrupted", async () => {
  const interruption = new AbortController();
  const running = cluster.run('watch w/', { signal: interruption.signal });
  await expect.poll(() => cluster.calls).toContain('watch');
  interruption.abort('SIGTERM');
  expect(await running).toMatchObject({ exit: 143, stdout: '' });
});

it('reports a compacted revision', async () => {
  cluster.setKeys({ a: '', b: '' });
  cluster.store.compactedRevision = 2;
  expect(await cluster.run('watch --from-rev 1')).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('mokv: revision 1 has been compacted'),
  });
});

it('reports disconnects and reconnects on stderr, even with JSON output', async () => {
  let stderr = (): string => '';
  cluster.server.behavior = (method) => (method === 'watch' ? behind : 'respond');
  const running = cluster.run('watch w/ --from-rev 1 --count 1 -q -j', {
    started: (output) => {
      stderr = () => output.stderr.text;
    },
  });
  await expect.poll(() => stderr()).not.toBe('');
  cluster.setKeys({ 'w/a': '1' });
  cluster.server.behavior = () => 'respond';
  expect(await running).toMatchObject({
    exit: 0,
    stdout: expect.stringMatching(/^{.*"key":"w\/a".*}\n$/),
    stderr:
      'mokv: disconnected from the cluster, retrying: n1 is behind\n' +
      'mokv: reconnected to the cluster\n',
  });
});

describe('--idle', () => {
  it('exits once the watch has caught up without seeing a change', async () => {
    const running = cluster.run('watch w/ --idle 300ms');
    await expect.poll(() => cluster.calls).toContain('watch');
    cluster.setKeys({ other: '' });
    expect(await running).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining('no changes for'),
    });
  });

  it('waits for a change made while the watch was disconnected', async () => {
    const reads = () => cluster.calls.filter((method) => method === 'range').length;
    cluster.setKeys({ 'w/a': '1' });
    // Let the watch connect only after the idle timeout has fired and the command has read the revision.
    cluster.server.behavior = (method) => (method === 'watch' && reads() < 2 ? behind : 'respond');
    expect(await cluster.run('watch w/ --from-rev 1 --idle 100ms')).toMatchObject({
      exit: 0,
      stdout: '1\tset\tw/a\t1\n',
    });
  });

  it('fails if the cluster revision cannot be read', async () => {
    cluster.server.behavior = (method) =>
      method === 'range' && cluster.calls.includes('watch')
        ? new MokvError('NO_LEADER', 'no leader is known')
        : 'respond';
    const { exit, stderr } = await cluster.run('watch w/ --idle 100ms --timeout 1s');
    expect(stderr).toContain('mokv: cannot check for changes: no leader is known');
    expect(exit).toBe(6);
  });
});

it('announces the revision that --from-rev names', async () => {
  await cluster.run('set w/a 1');
  const { stderr } = await cluster.run('watch w/ --from-rev 1 --count 1');
  expect(stderr).toBe('watching "w/" from revision 1\n');
});
