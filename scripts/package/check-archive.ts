import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePorts } from '../../test/support/free-port.ts';
import { until } from '../../test/support/poll.ts';

/** Unpacks an archive into the empty directory `scratch`, starts its node, and writes and reads a key. */
export async function checkArchiveServes(archive: string, scratch: string): Promise<void> {
  execFileSync('tar', ['-xzf', archive, '-C', scratch, '--strip-components=1', '--no-same-owner']);
  const program = join(scratch, 'bin/mokv');
  const [rpc, gossip] = await freePorts(2);
  const env = { HOME: scratch, MOKV_ENDPOINTS: `127.0.0.1:${rpc}`, MOKV_TIMEOUT: '60s' };
  const ports = [`--rpc-port=${rpc}`, `--bind-addr=127.0.0.1:${gossip}`, '--metrics-port=0'];
  const node = spawn(program, ['serve', ...ports], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(node, 'close');
  let log = '';
  node.stderr.on('data', (chunk: Buffer) => {
    log += chunk;
  });
  try {
    await until('the node to lead', () => {
      if (node.exitCode !== null || node.signalCode !== null) throw new Error('the node exited');
      return log.includes('"leader changed"') || undefined;
    });
    execFileSync(program, ['set', 'greeting', 'hello'], { env });
    const value = execFileSync(program, ['get', 'greeting'], { env, encoding: 'utf8' });
    if (value !== 'hello') throw new Error(`wrote "hello", but read "${value}"`);
  } catch (cause) {
    throw new Error(`${archive} does not serve. The node's log:\n${log}`, { cause });
  } finally {
    node.kill('SIGKILL');
    await closed;
  }
}
