import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { type Cluster, type ClusterNode, clientFlags } from './clusters.ts';

/** etcdctl for one node of a cluster. A command line is split at its spaces. */
export class Etcdctl {
  readonly cluster: Cluster;
  readonly node: ClusterNode;
  readonly #program: string;

  constructor(program: string, cluster: Cluster, node: ClusterNode) {
    this.#program = program;
    this.cluster = cluster;
    this.node = node;
  }

  at(node: ClusterNode): Etcdctl {
    return new Etcdctl(this.#program, this.cluster, node);
  }

  run(line: string, stdin: string | Buffer = ''): Promise<string> {
    const command = this.start(line);
    command.stdin.end(stdin);
    return command.end();
  }

  async json(line: string) {
    return JSON.parse(await this.run(`${line} -w json`));
  }

  /** In hexadecimal, as the commands take it. */
  async memberId(name: string): Promise<string> {
    const members: { name: string; ID: string }[] = (await this.json('member list --hex')).members;
    return `${members.find((member) => member.name === name)?.ID}`;
  }

  start(line: string) {
    const { home, tls } = this.cluster;
    const patience = ['--dial-timeout=30s', '--command-timeout=30s'];
    const words = [...clientFlags(this.cluster, [this.node]), ...patience, ...line.split(' ')];
    // `check datascale` trusts only the CAs of the system.
    const env = { PATH: process.env.PATH, SSL_CERT_FILE: tls?.ca };
    const child = spawn(this.#program, words, { cwd: home, env });
    onTestFinished(() => void child.kill('SIGKILL'));
    const closed = once(child, 'close');
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].on('data', (chunk: Buffer) => {
        output[name] += chunk.toString('latin1');
      });
    }
    return {
      stdin: child.stdin.on('error', () => {}), // it may end before it has read everything
      printed: (text: string) =>
        until(`"${text}" from etcdctl ${line}`, () => output.stdout.includes(text) || undefined),
      /** Gives stdout, then stderr without the log of the client library, then the exit code unless it is 0. */
      end: async (signal?: NodeJS.Signals): Promise<string> => {
        if (signal !== undefined) child.kill(signal);
        const [code] = await closed;
        const errors = output.stderr.replaceAll(/^\{"level".*\n/gm, '');
        return `${output.stdout}${errors}${code ? `exit ${code}\n` : ''}`;
      },
    };
  }
}

/** Takes out what differs between two clusters of etcd, too. */
export function withoutIdsAndTimes(output: string): string {
  return output
    .replaceAll(/("(?:cluster_?id|member_?id|raft_?term|lease|id)" ?: ?)[1-9]\d*/gi, '$1ID')
    .replaceAll(/ *\b[\da-f]{12,16}\b/g, ' ID')
    .replaceAll(/(?<=127\.0\.0\.1:)\d+/g, 'PORT')
    .replaceAll(/(?<=took |remaining\().*?s/g, 'TIME');
}
