import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { MokvError } from '../../../shared/errors.ts';

const cluster = commandsForEachTest();
const behind = new MokvError('UNAVAILABLE', 'n1 is behind', { metadata: { reason: 'behind' } });

it('a terminal gets no control characters, a pipe the exact bytes', async () => {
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

it('ends when it was interrupted, with the exit code of the signal', async () => {
  const interruption = new AbortController();
  const running = cluster.run('watch w/', { signal: interruption.signal });
  await expect.poll(() => cluster.calls).toContain('watch');
  interruption.abort('SIGTERM');
  expect(await running).toMatchObject({ exit: 143, stdout: '' });
});

it('tells a revision that is forgotten', async () => {
  cluster.setKeys({ a: '', b: '' });
  cluster.store.compactedRevision = 2;
  expect(await cluster.run('watch --from-rev 1')).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('mokv: revision 1 is no longer known'),
  });
});

it('says on stderr when it is out of touch and when it is back, also beside JSON', async () => {
  let stderr = (): string => '';
  cluster.server.fate = (method) => (method === 'watch' ? behind : 'answer');
  const running = cluster.run('watch w/ --from-rev 1 --count 1 -q -j', {
    started: (output) => {
      stderr = () => output.stderr.text;
    },
  });
  await expect.poll(() => stderr(), { timeout: 10_000 }).not.toBe('');
  cluster.setKeys({ 'w/a': '1' });
  cluster.server.fate = () => 'answer';
  expect(await running).toMatchObject({
    exit: 0,
    stdout: expect.stringMatching(/^{.*"key":"w\/a".*}\n$/),
    stderr:
      'mokv: out of touch with the cluster, trying again: n1 is behind\n' +
      'mokv: in touch with the cluster again\n',
  });
});

describe('--idle', () => {
  it('ends when the watch has come as far as the cluster, without a change', async () => {
    const running = cluster.run('watch w/ --idle 300ms');
    await expect.poll(() => cluster.calls).toContain('watch');
    cluster.setKeys({ other: '' });
    expect(await running).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining('nothing has changed for'),
    });
  });

  it('waits for a change that was made while the watch had no node', async () => {
    const reads = () => cluster.calls.filter((method) => method === 'range').length;
    cluster.setKeys({ 'w/a': '1' });
    // The watch gets through when the time is over, and the command has asked for the revision.
    cluster.server.fate = (method) => (method === 'watch' && reads() < 2 ? behind : 'answer');
    expect(await cluster.run('watch w/ --from-rev 1 --idle 100ms')).toMatchObject({
      exit: 0,
      stdout: '1\tset\tw/a\t1\n',
    });
  });

  it('fails when the cluster cannot say whether something has changed', async () => {
    cluster.server.fate = (method) =>
      method === 'range' && cluster.calls.includes('watch')
        ? new MokvError('NO_LEADER', 'no leader is known')
        : 'answer';
    const { exit, stderr } = await cluster.run('watch w/ --idle 100ms --timeout 1s');
    expect(stderr).toContain('mokv: cannot tell whether something has changed: no leader is known');
    expect(exit).toBe(6);
  });
});
