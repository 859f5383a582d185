import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { saveOnceRecorded } from '../../support/processes/recorded-backups.ts';
import type { Outcome, Step, Store, StoredKey, Write } from './step.ts';

/** Where a script runs. It is the same for both builds. */
export interface Setting {
  /** Users need TLS, which makes each step slower. */
  readonly hasTls: boolean;
  readonly hasBackups: boolean;
  readonly isAtTerminal: boolean;
}

/** One build's command line, with a new node of the same build. */
export class Installation {
  readonly #setting: Setting;
  readonly #node: NodeProcess;
  readonly #client: KvClient;
  #scratchNode: NodeProcess | undefined;

  private constructor(setting: Setting, node: NodeProcess, client: KvClient) {
    this.#setting = setting;
    this.#node = node;
    this.#client = client;
  }

  static async start(program: string, setting: Setting): Promise<Installation> {
    const node = await startNode(program, setting);
    try {
      const pem = (name: string): string => join(node.home, `.mokv/${name}.pem`);
      const security = setting.hasTls
        ? { ca: pem('ca'), cert: pem('root-client'), key: pem('root-client-key') }
        : { tls: false as const };
      const client = await connect(node.endpoint, { ...security, timeoutMs: 60_000 });
      return new Installation(setting, node, client);
    } catch (error) {
      await removeNode(node);
      throw error;
    }
  }

  async run({ args, stdin, files = {}, isOnScratchNode }: Step): Promise<Outcome> {
    const { home, program } = this.#node;
    const node = isOnScratchNode ? await this.#startScratchNode() : this.#node;
    const cwd = join(home, 'work');
    await mkdir(cwd);
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(cwd, path)), { recursive: true });
      await writeFile(join(cwd, path), text);
    }
    // The default timeout is too short for a busy machine.
    const env = { MOKV_TIMEOUT: '60s', ...(!this.#setting.hasTls && { MOKV_INSECURE: 'true' }) };
    const input = stdin === undefined ? { isAtTerminal: this.#setting.isAtTerminal } : { stdin };
    const { code, stdout, stderr } = await node.run(args, { ...input, cwd, env, program });
    await rm(cwd, { recursive: true });
    const clean = (output: string): string =>
      Buffer.from(output, 'latin1')
        .toString()
        .replaceAll(home, '~')
        .replaceAll(node.endpoint, 'NODE');
    return { code, stdout: clean(stdout), stderr: clean(stderr), store: await this.read() };
  }

  async write(writes: readonly Write[]): Promise<void> {
    const success = writes.map(({ key, ...write }) =>
      write.op === 'set'
        ? { type: write.op, key, value: write.value, ttlMs: write.ttl && 3_600_000 }
        : { type: write.op, key },
    );
    await this.#client.txn({ success });
    if (this.#setting.hasBackups) await this.#waitForBackups();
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
    await removeNode(this.#node);
    if (this.#scratchNode) await removeNode(this.#scratchNode);
  }

  /** Brings the node to the state of one that has been saving backups for a while. */
  async #waitForBackups(): Promise<void> {
    const { backupCoverage } = await until('the first backup', async () => {
      const status = await this.#client.cluster.status();
      return status.backup?.lastSuccessMs ? status : undefined;
    });
    // 0.4 and earlier keep no record.
    if (backupCoverage) await saveOnceRecorded(this.#node, join(this.#node.home, 'probe.snap'));
  }

  async #startScratchNode(): Promise<NodeProcess> {
    const setting = { ...this.#setting, hasBackups: false };
    this.#scratchNode ??= await startNode(this.#node.program, setting);
    return this.#scratchNode;
  }
}

async function startNode(program: string, { hasTls, hasBackups }: Setting): Promise<NodeProcess> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-scripts-'));
  const node = await NodeProcess.create(home, [
    ...['--node-name', 'n1'],
    ...(hasTls ? [] : ['--insecure']),
    ...(hasBackups ? ['--backup-dir', join(home, 'backups')] : []),
  ]);
  node.program = program;
  try {
    await node.start();
    return node;
  } catch (error) {
    await removeNode(node);
    throw error;
  }
}

async function removeNode(node: NodeProcess): Promise<void> {
  await node.end('SIGKILL');
  await rm(node.home, { recursive: true });
}
