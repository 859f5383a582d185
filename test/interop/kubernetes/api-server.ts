import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { until } from '../../support/poll.ts';
import { ProgramProcess } from '../../support/processes/program-process.ts';
import type { Cluster } from '../etcd/clusters.ts';

const limits = { startMs: 180_000 } as const;

/** A kube-apiserver backed by a TLS cluster, with an admin client. */
export class ApiServer extends ProgramProcess {
  /** Path of the admin kubeconfig used by kubectl, helm and the controllers. */
  readonly kubeconfig: string;
  readonly #port: number;
  readonly #token: string;
  readonly #agent: Agent;

  constructor(command: string, { home, nodes }: Cluster, port: number) {
    const pem = (name: string): string => join(home, '.mokv', `${name}.pem`);
    const token = randomUUID();
    const tokenFile = join(home, 'tokens.csv');
    writeFileSync(tokenFile, `${token},admin,admin,system:masters\n`);
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(pem('accounts'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
    const flags = {
      'etcd-servers': nodes.map(({ url }) => url).join(),
      'etcd-cafile': pem('ca'),
      'etcd-certfile': pem('root-client'),
      'etcd-keyfile': pem('root-client-key'),
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      // The endpoint reconciler refuses to publish a loopback address.
      'endpoint-reconciler-type': 'none',
      'secure-port': port,
      'tls-cert-file': pem('server'),
      'tls-private-key-file': pem('server-key'),
      'token-auth-file': tokenFile,
      'authorization-mode': 'RBAC',
      'service-cluster-ip-range': '10.0.0.0/24',
      'service-account-issuer': `https://127.0.0.1:${port}`,
      'service-account-key-file': pem('accounts'),
      'service-account-signing-key-file': pem('accounts'),
    };
    super({ command, args: Object.entries(flags).map(([name, value]) => `--${name}=${value}`) });
    this.kubeconfig = join(home, 'kubeconfig');
    const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': pem('ca') };
    const config = {
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'admin', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
      'current-context': 'test',
    };
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 });
    this.#port = port;
    this.#token = token;
    this.#agent = new Agent({ keepAlive: true, ca: readFileSync(pem('ca')) });
  }

  async start(flags: readonly string[]): Promise<void> {
    this.spawn(flags);
    await this.ready();
  }

  async ready(): Promise<void> {
    const isReady = async () => {
      if (!this.isRunning) throw new Error(`kube-apiserver exited: ${this.log.slice(-4000)}`);
      const answer = await this.call('GET', '/readyz').catch(() => undefined);
      return answer?.status === 200 || undefined;
    };
    await until('kube-apiserver to be ready', isReady, limits.startMs);
  }

  async call(method: string, path: string, body?: object) {
    const response = await this.open(method, path, body);
    return { status: response.statusCode ?? 0, text: await text(response) };
  }

  /** Returns the parsed response body. Throws if the call fails. */
  async json<Answer>(method: string, path: string, body?: object): Promise<Answer> {
    const answer = await this.call(method, path, body);
    if (answer.status >= 300) throw new Error(`${method} ${path}: ${answer.text}`);
    return JSON.parse(answer.text);
  }

  open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const json = JSON.stringify(body) ?? '';
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(json),
    };
    const target = { host: '127.0.0.1', port: this.#port, agent: this.#agent };
    return new Promise((resolve, reject) => {
      request({ ...target, method, path, headers }, resolve)
        .on('error', reject)
        .end(json);
    });
  }
}
