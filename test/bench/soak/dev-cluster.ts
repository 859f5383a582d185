import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import * as z from 'zod';
import { mokvBinary } from '../systems/mokv-system.ts';

/** The schema of the `mokv dev -j` output. */
const devRecord = z.object({
  endpoints: z.string(),
  cacert: z.string(),
  cert: z.string(),
  key: z.string(),
  nodes: z.array(z.object({ name: z.string(), pid: z.int() })),
});

/** A three-node `mokv dev` cluster run from the built binary. */
export class DevCluster {
  readonly record: z.infer<typeof devRecord>;
  readonly #child: ChildProcess;

  private constructor(record: z.infer<typeof devRecord>, child: ChildProcess) {
    this.record = record;
    this.#child = child;
  }

  /** Resolves when the cluster is ready. */
  static async start(): Promise<DevCluster> {
    const child = spawn(process.execPath, [mokvBinary, 'dev', '-j'], {
      env: { PATH: process.env.PATH },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    for await (const line of createInterface({ input: child.stdout })) {
      return new DevCluster(devRecord.parse(JSON.parse(line)), child);
    }
    throw new Error('mokv dev exited before it was ready');
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null) return;
    const closed = once(this.#child, 'close');
    this.#child.kill('SIGTERM');
    await closed;
  }
}
