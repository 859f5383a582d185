import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { cpus, release, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';

/** With the date. */
export function describeMachine(): string {
  const processors = cpus();
  const memory = `${Math.round(totalmem() / 1024 ** 3)} GiB`;
  const date = new Date().toISOString().slice(0, 10);
  return `${date}, ${processors.length} cores of ${processors[0]?.model.trim()}, ${memory}, Linux ${release()}`;
}

/** A directory that goes with this process, also when that is interrupted. */
export async function scratchDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-bench-'));
  process.once('exit', () => rmSync(directory, { recursive: true, maxRetries: 5 }));
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
  return directory;
}
