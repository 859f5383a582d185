import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { type Cluster, type ClusterNode, clientFlags } from './clusters.ts';

/** Runs etcdctl against one node. Command lines are split on spaces. */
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

  /** Returns the ID in hexadecimal, as etcdctl commands expect. */
  async memberId(name: string): Promise<string> {
    const members: { name: string; ID: string }[] = (await this.json('member list --hex')).members;
    return `${members.find((member) => member.name === name)?.ID}`;
  }

  start(line: string) {
    const { home, tls } = this.cluster;
    const timeouts = ['--dial-timeout=30s', '--command-timeout=30s'];
    const words = [...clientFlags(this.cluster, [this.node]), ...timeouts, ...line.split(' ')];
    // `check datascale` trusts only the system CAs.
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
      stdin: child.stdin.on('error', () => {}), // etcdctl may exit before reading all input
      printed: (text: string) =>
        until(`"${text}" from etcdctl ${line}`, () => output.stdout.includes(text) || undefined),
      /** Returns stdout, then stderr without the client library's log, then the exit code if non-zero. */
      end: async (signal?: NodeJS.Signals): Promise<string> => {
        if (signal !== undefined) child.kill(signal);
        const [code] = await closed;
        const errors = output.stderr.replaceAll(/^\{"level".*\n/gm, '');
        return `${output.stdout}${errors}${code ? `exit ${code}\n` : ''}`;
      },
    };
  }
}

/** Strips output that would differ even between two etcd clusters. */
export function withoutIdsAndTimes(output: string): string {
  return output
    .replaceAll(/("(?:cluster_?id|member_?id|raft_?term|lease|id)" ?: ?)[1-9]\d*/gi, '$1ID')
    .replaceAll(/ *\b[\da-f]{12,16}\b/g, ' ID')
    .replaceAll(/(?<=127\.0\.0\.1:)\d+/g, 'PORT')
    .replaceAll(/(?<=took |remaining\().*?s/g, 'TIME');
}
