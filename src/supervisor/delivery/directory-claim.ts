import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readdir, readFile, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { findProcess } from '../../shared/process/process-table.ts';
import { type Risk, refusal } from '../../shared/safety-checks.ts';
import { sha256Of } from '../../shared/sha256.ts';
import type { SupervisorContext } from '../supervisor-context.ts';

/** A claim is an empty directory that is named like a version of the keys, so programs that skip those skip it too. */
export const claimPrefix = '..mokv-owner-';

/** Marks an output directory as in use, and detects a running supervisor that delivers other prefixes to it. */
export class DirectoryClaim {
  readonly #context: SupervisorContext;
  #path: string | undefined;

  constructor(context: SupervisorContext) {
    this.#context = context;
  }

  /** Only the first call has an effect. A read-only directory stays unmarked. */
  async take(directory: string, mode: number): Promise<void> {
    if (this.#path !== undefined) return;
    const { options } = this.#context;
    const digest = sha256Of(JSON.stringify(options.prefixes)).slice(0, 16);
    const own = `${await claimOf(process.pid)}${randomBytes(4).toString('hex')}+${digest}`;
    const path = join(directory, own);
    this.#path = path;
    // Mark first, so that one of two simultaneous starts sees the other. A single delivery leaves no mark, which would
    // wake programs that watch the directory.
    if (!options.once || options.words.length > 0) {
      await mkdir(path)
        .then(() => chmod(path, mode))
        .catch(() => undefined);
    }
    for (const name of await readdir(directory)) {
      if (!name.startsWith(claimPrefix) || name === own) continue;
      const pid = Number.parseInt(name.slice(claimPrefix.length), 10);
      const isLive = name.startsWith(await claimOf(pid));
      // The claims of 0.6.0 don't record the prefixes.
      const [, theirs = digest] = name.split('+');
      if (!isLive) await rmdir(join(directory, name)).catch(() => undefined);
      else if (theirs !== digest && !options.shareDir) throw refusal(inUseRisk(directory, pid));
    }
  }

  async release(): Promise<void> {
    if (this.#path !== undefined) await rmdir(this.#path).catch(() => undefined);
  }
}

/** Returns how the claims of the process start. The start time and boot ID tell it from others with the same PID. */
async function claimOf(pid: number): Promise<string> {
  const found = findProcess(pid);
  const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '');
  // A process that has exited or cannot be inspected matches no claim.
  const start = found && found.state !== 'zombie' ? found.startTime : Math.random();
  return `${claimPrefix}${pid}-${sha256Of(`${boot} ${start}`).slice(0, 16)}-`;
}

function inUseRisk(directory: string, pid: number): Risk {
  return {
    check: 'dir-in-use',
    message: `another mokv run (pid ${pid}) delivers other prefixes to ${directory}, so each would replace the other's files`,
    hint: 'use a different --dir, or add --share-dir',
  };
}
