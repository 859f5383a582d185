import { readFileSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { cpus, release, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';

const stolenAtStartMs = stolenMs();

/** Describes the hardware, with the date and the CPU steal time since this process started. */
export function describeMachine(): string {
  const processors = cpus();
  const memory = `${Math.round(totalmem() / 1024 ** 3)} GiB`;
  const date = new Date().toISOString().slice(0, 10);
  const machine = `${date}, ${processors.length} cores of ${processors[0]?.model.trim()}, ${memory}, Linux ${release()}`;
  const percent = Math.floor(
    (100 * (stolenMs() - stolenAtStartMs)) / (performance.now() * processors.length),
  );
  return percent > 0 ? `${machine}, with ${percent} % of steal time` : machine;
}

/** Total steal time of all cores: the eighth number in /proc/stat, in hundredths of a second. */
function stolenMs(): number {
  if (process.platform !== 'linux') return 0;
  return 10 * Number(readFileSync('/proc/stat', 'latin1').split(/\s+/)[8]);
}

/** Creates a temporary directory that is removed on exit, even after a signal. */
export async function scratchDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-bench-'));
  process.once('exit', () => rmSync(directory, { recursive: true, maxRetries: 5 }));
  // Not `once`: npm forwards Ctrl-C, and without a listener that second signal would interrupt the cleanup.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
  return directory;
}
