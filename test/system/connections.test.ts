import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasProgram } from '../support/prerequisites.ts';
import { NodeProcess } from '../support/processes/mokv-process.ts';

it('takes from one address the 1,000 clients of etcdctl check perf', async () => {
  expect(await acceptedOf(1000, await startNode([]))).toBe(1000);
});

it.runIf(hasProgram('prlimit', 'tests with few open files', '--version'))(
  'leaves open files for its disk, and says so',
  async () => {
    const node = await startNode(['prlimit', '--nofile=256:256']);
    expect(await acceptedOf(300, node)).toBe(96);
    await node.logged('too few open files for connections-max');
    expect(await node.isReady()).toBe(true);
  },
);

async function startNode(prefix: readonly string[]): Promise<NodeProcess> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-connections-'));
  const node = await NodeProcess.create(home, ['--insecure']);
  onTestFinished(async () => {
    await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });
  node.prefix = prefix;
  await node.start();
  return node;
}

/** Opens so many connections, one after the other, and counts those that are open in the end. */
async function acceptedOf(count: number, node: NodeProcess): Promise<number> {
  const sessions = [];
  while (sessions.length < count) {
    const session = connect(`http://${node.endpoint}`);
    onTestFinished(() => session.destroy());
    sessions.push(session);
    await new Promise((settle) => {
      for (const event of ['remoteSettings', 'error', 'close']) session.on(event, settle);
    });
  }
  return sessions.filter(({ destroyed }) => !destroyed).length;
}
