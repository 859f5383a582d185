import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

const MiB = 2 ** 20;
/** These limits assume the 512 MiB that V8 reserves for code on x64. */
const isX64 = process.arch === 'x64';

describe.runIf(isX64 && hasProgram('prlimit', 'tests with a ulimit', '--version'))('a node', () => {
  it.for([`--data=${1024 * MiB}`, `--as=${1792 * MiB}`])(
    'hashes a password and refuses writes when it is full under prlimit %s',
    async (limit) => {
      const node = await createNode(limit);
      await node.start();
      const file = (name: string) => join(node.home, '.mokv', `${name}.pem`);
      const files = { ca: file('ca'), cert: file('root-client'), key: file('root-client-key') };
      await using client = await connect(node.endpoint, { ...files, timeoutMs: 30_000 });
      await client.access.changeSubject({ name: 'app', add: true, password: 'correct horse' });
      const value = randomBytes(MiB);
      const fill = async () => {
        for (let count = 0; count < 200; count += 1) await client.set(`key/${count}`, value);
      };
      await expect(fill()).rejects.toMatchObject({ metadata: { reason: 'store-full' } });
      expect(await node.isReady()).toBe(true);
    },
  );

  it('refuses to start under a limit that leaves it too little', async () => {
    const node = await createNode(`--data=${740 * MiB}`);
    await expect(node.start()).rejects.toThrow('the node ended');
    await node.logged(/ulimit -d or -v is .* too low.*\n.*LimitDATA/);
  });
});

async function createNode(limit: string): Promise<NodeProcess> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-ulimit-'));
  const node = await NodeProcess.create(home);
  onTestFinished(async () => {
    await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });
  // The number of threads, and with it what they reserve, follows the number of cores.
  node.prefix = ['taskset', '--cpu-list', '0', 'prlimit', '--core=0', limit];
  return node;
}
