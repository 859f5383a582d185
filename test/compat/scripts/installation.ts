import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import type { Outcome, Step, Store, StoredKey, Write } from './step.ts';

/** One build's command line, with a new node of the same build. */
export class Installation {
  readonly #node: NodeProcess;
  readonly #client: KvClient;

  private constructor(node: NodeProcess, client: KvClient) {
    this.#node = node;
    this.#client = client;
  }

  static async start(program: string): Promise<Installation> {
    const home = await mkdtemp(join(tmpdir(), 'mokv-scripts-'));
    const node = await NodeProcess.create(home, ['--insecure']);
    node.program = program;
    try {
      await node.start();
      const client = await connect(node.endpoint, { tls: false, timeoutMs: 60_000 });
      return new Installation(node, client);
    } catch (error) {
      await node.end('SIGKILL');
      throw error;
    }
  }

  async run({ args, stdin = '', files = {} }: Step): Promise<Outcome> {
    const { home, program, endpoint } = this.#node;
    const cwd = join(home, 'work');
    await mkdir(cwd);
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(cwd, path)), { recursive: true });
      await writeFile(join(cwd, path), text);
    }
    // The default timeout is too short for a busy machine.
    const env = { MOKV_INSECURE: 'true', MOKV_TIMEOUT: '60s' };
    const { code, stdout, stderr } = await this.#node.run(args, { stdin, cwd, env, program });
    await rm(cwd, { recursive: true });
    const clean = (output: string): string =>
      Buffer.from(output, 'latin1').toString().replaceAll(home, '~').replaceAll(endpoint, 'NODE');
    return { code, stdout: clean(stdout), stderr: clean(stderr), store: await this.read() };
  }

  async write(writes: readonly Write[]): Promise<void> {
    const success = writes.map(({ key, ...write }) =>
      write.op === 'set'
        ? { type: write.op, key, value: write.value, ttlMs: write.ttl && 3_600_000 }
        : { type: write.op, key },
    );
    await this.#client.txn({ success });
  }

  async read(): Promise<Store> {
    const { entries, revision } = await this.#client.range({ prefix: '' });
    const keys = new Map<string, StoredKey>();
    for (const entry of entries) {
      if (entry.type !== 'item') continue;
      keys.set(entry.key, {
        value: Buffer.from(entry.value).toString(),
        expires: entry.expiresAtMs !== undefined,
        version: entry.version,
        revision: entry.modRevision,
      });
    }
    return { revision, keys };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client.close();
    await this.#node.end('SIGKILL');
    await rm(this.#node.home, { recursive: true });
  }
}
