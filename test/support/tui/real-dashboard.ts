import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import headless from '@xterm/headless';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { currentProgram, type NodeProcess } from '../processes/mokv-process.ts';
import { createGossipCluster, untilReady, untilVoters } from '../processes/node-clusters.ts';
import { spawnInTerminal } from '../processes/pseudo-terminal.ts';

const limits = { waitMs: 60_000 } as const;

export interface RealCluster extends AsyncDisposable {
  readonly home: string;
  readonly nodes: readonly [NodeProcess, ...NodeProcess[]];
  readonly client: KvClient;
  /** Opens another client, which the Clients view lists under this name. */
  connect(program: string): Promise<KvClient>;
}

/** Starts three nodes from the built binary and adds a `demo` context for them. */
export async function startRealCluster(): Promise<RealCluster> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-top-'));
  const nodes = await createGossipCluster(home);
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(nodes[0], ['n1', 'n2', 'n3']);
  const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
  await nodes[0].run(['context', 'add', 'demo', '-e', endpoints]);
  const pem = (name: string) => readFile(join(home, '.mokv', `${name}.pem`));
  const tls = {
    ca: await pem('ca'),
    cert: await pem('root-client'),
    key: await pem('root-client-key'),
  };
  const client = await connect(endpoints, tls);
  const end = async (): Promise<void> => {
    client.close();
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  };
  const another = (program: string) => connect(endpoints, { ...tls, program });
  return { home, nodes, client, connect: another, [Symbol.asyncDispose]: end };
}

/**
 * Runs `mokv top` on a pseudo-terminal from script(1) and emulates the screen in-process. Unlike with tmux, screen
 * changes are detected immediately, without polling.
 */
export class RealDashboard implements AsyncDisposable {
  readonly screen: InstanceType<typeof headless.Terminal>;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #pidFile: string;

  constructor(
    { home }: RealCluster,
    { columns, rows }: { readonly columns: number; readonly rows: number },
  ) {
    this.screen = new headless.Terminal({ cols: columns, rows, allowProposedApi: true });
    this.#pidFile = join(home, 'top.pid');
    const command = 'echo $$ > "$PID_FILE"; exec "$NODE" "$MOKV" top';
    const env = {
      ...{ PATH: process.env.PATH, HOME: home },
      ...{ PID_FILE: this.#pidFile, NODE: process.execPath, MOKV: currentProgram },
    };
    this.#child = spawnInTerminal(command, { columns, rows, env });
    this.#child.stdout.on('data', (chunk: Buffer) => this.screen.write(chunk));
  }

  async pid(): Promise<number> {
    const pid = Number(await readFile(this.#pidFile, 'utf8'));
    if (pid > 1) return pid;
    throw new Error('the dashboard has not written its PID yet');
  }

  text(): string {
    const { active } = this.screen.buffer;
    return Array.from({ length: this.screen.rows }, (_, row) =>
      active.getLine(row)?.translateToString(true),
    ).join('\n');
  }

  /** Types keys. @returns the milliseconds until the screen matches. */
  async press(keys: string, wanted: RegExp): Promise<number> {
    const shown = Promise.withResolvers<void>();
    const look = (): void => void (wanted.test(this.text()) && shown.resolve());
    const listener = this.screen.onWriteParsed(look);
    const timer = setTimeout(
      () => shown.reject(new Error(`${wanted} is not in\n${this.text()}`)),
      limits.waitMs,
    );
    const startedMs = performance.now();
    this.#child.stdin.write(keys);
    if (keys === '') look();
    try {
      await shown.promise;
      return performance.now() - startedMs;
    } finally {
      clearTimeout(timer);
      listener.dispose();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = once(this.#child, 'exit');
    process.kill(await this.pid(), 'SIGTERM');
    await ended;
  }
}
