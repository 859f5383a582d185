import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../../support/free-port.ts';
import { NodeProgram } from './node-program.ts';
import {
  type Contender,
  onLoopback,
  type System,
  type SystemRequest,
  untilFound,
} from './system.ts';

const program = 'redis-server';
const floorProcess = fileURLToPath(new URL('../floor-process.ts', import.meta.url));

export async function redisContender(): Promise<Contender> {
  const version = /v=(\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[1];
  return {
    name: 'Redis',
    description:
      `${version}, with \`appendfsync always\`. Three nodes are a primary and two replicas, and a set counts when ` +
      '`WAITAOF 1 1`, after a `WAIT`, confirms that two nodes have synced it; sets sent together share one wait. ' +
      'There is no consensus or automatic failover, and reads can return unreplicated writes.',
    start: startRedis,
  };
}

async function startRedis({ nodes, directory }: SystemRequest): Promise<System> {
  const ports = await freePorts(nodes);
  const [primary = 0] = ports;
  const programs: NodeProgram[] = [];
  for (const port of ports) {
    const data = join(directory, `${port}`);
    await mkdir(data, { recursive: true });
    const args = [
      ...['--bind', '127.0.0.1', '--port', `${port}`, '--dir', data, '--save', ''],
      ...['--appendonly', 'yes', '--appendfsync', 'always', '--repl-diskless-sync-delay', '0'],
      ...(port === primary ? [] : ['--replicaof', '127.0.0.1', `${primary}`]),
    ];
    programs.push(new NodeProgram(program, args, join(directory, `${port}.log`)));
  }
  const isOnline = async () =>
    (await ask(primary, 'INFO replication')).split('state=online').length === nodes || undefined;
  await untilFound(programs, 'the replicas of Redis', isOnline);
  const leader = async () => onLoopback(primary);
  return { name: 'Redis', nodes, security: 'plain', programs, ports, leader };
}

/** The baseline server speaks the Redis protocol, so it shares the Redis client. */
export const floorContender: Contender = {
  name: 'floor',
  description:
    'A minimal Node.js loop that reads a request, appends it to a file, syncs the file and responds.',
  start: async ({ directory }) => {
    await mkdir(directory, { recursive: true });
    const [port = 0] = await freePorts(1);
    const args = [floorProcess, `${port}`, join(directory, 'appended')];
    const programs = [new NodeProgram(process.execPath, args, join(directory, 'floor.log'))];
    await untilFound(programs, 'the bare loop', () => ask(port, 'PING'));
    const leader = async () => onLoopback(port);
    return { name: 'floor', nodes: 1, security: 'plain', programs, ports: [port], leader };
  },
};

async function ask(port: number, command: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.write(`${command}\r\n`);
  const answer = once(socket, 'data', { signal: AbortSignal.timeout(2000) });
  return `${await answer.finally(() => socket.destroy())}`;
}
