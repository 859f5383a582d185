import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls, type SecureVersion } from 'node:tls';
import { expect, vi } from 'vitest';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { NodeProcess, portFlags } from '../processes/mokv-process.ts';

/**
 * A cluster formed with `mokv init` and invitations, where each node has its own home directory. Nodes get their flags
 * only from `mokv init`, so they depend on their remembered settings at every start.
 */
export class ManagedCluster implements AsyncDisposable {
  readonly nodes: NodeProcess[] = [];
  readonly #directory = mkdtempSync(join(tmpdir(), 'mokv-managed-'));
  /** Path to the mokv.js that runs commands and new nodes. */
  #program: string;
  /** Variables for the nodes, but not for commands. */
  #env: NodeProcess['env'] = {};

  constructor(program: string) {
    this.#program = program;
  }

  /** Sets up the next node with these flags, and starts it. */
  async init(flags: readonly string[]): Promise<NodeProcess> {
    const name = `n${this.nodes.length + 1}`;
    const home = join(this.#directory, name);
    await mkdir(home);
    const node = (await NodeProcess.create(home)).withOnly();
    Object.assign(node, { program: this.#program, env: this.#env });
    this.nodes.push(node);
    const own = ['--node-name', name, '--data-dir', join(home, 'data'), ...portFlags(node.ports)];
    await this.run(node, ['init', ...own, ...flags]);
    await node.start();
    return node;
  }

  async invite(via: NodeProcess): Promise<string> {
    return (await this.run(via, ['invite', '-q', '--address', via.endpoint])).trim();
  }

  join(invitation: string): Promise<NodeProcess> {
    return this.init(['--join', invitation]);
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(node: NodeProcess, args: readonly string[], stdin = ''): Promise<string> {
    const options = { program: this.#program, stdin, env: { MOKV_TIMEOUT: '60s' } };
    const { code, stdout, stderr } = await node.run(args, options);
    expect(code, `mokv ${args[0]}: ${stderr}`).toBe(0);
    return stdout;
  }

  /** Restarts the nodes one at a time with another build. The first node usually leads, so it goes last. */
  async install(program: string, env: NodeProcess['env'] = {}): Promise<void> {
    this.#program = program;
    this.#env = env;
    for (const node of this.nodes.toReversed()) {
      expect(await node.end('SIGTERM')).toBe(0);
      Object.assign(node, { program, env });
      await node.start();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.end('SIGKILL')));
    await rm(this.#directory, { recursive: true });
  }
}

/** Connects with the access file in `MOKV_ACCESS`, to the given node or else to the file's own endpoints. */
export async function connectWithAccess(access: string, node?: NodeProcess): Promise<KvClient> {
  const options = { timeoutMs: 30_000 };
  vi.stubEnv('MOKV_ACCESS', access);
  try {
    if (node === undefined) return await connect(options);
    return await connect(node.endpoint, { ...options, home: parseEndpoint(node.endpoint) });
  } finally {
    vi.unstubAllEnvs();
  }
}

/** Rejects unless the node accepts a TLS connection with this version or an older one. */
export async function handshake(
  { home, endpoint }: NodeProcess,
  maxVersion: SecureVersion,
): Promise<void> {
  const pem = (name: string): Promise<Buffer> => readFile(join(home, '.mokv', `${name}.pem`));
  const socket = connectTls({
    ...parseEndpoint(endpoint),
    ca: await pem('ca'),
    cert: await pem('root-client'),
    key: await pem('root-client-key'),
    maxVersion,
  });
  await once(socket, 'secureConnect').finally(() => socket.destroy());
}
