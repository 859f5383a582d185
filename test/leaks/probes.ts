import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Usage } from './growth.ts';

/** The connection to probe.cjs in one process. */
interface ProbeSocket {
  /** A command prefix that loads the probe into the process. */
  readonly prefix: readonly string[];
  read(): Promise<Omit<Usage, 'series' | 'journalEvents'>>;
}

export type CreateProbe = () => ProbeSocket;

/** Compiles the probes' addon into `directory`, which also holds their sockets. */
export function compileProbes(directory: string): CreateProbe {
  const addon = join(directory, 'malloc-usage.node');
  execFileSync('gcc', [
    '-shared',
    '-fPIC',
    '-o',
    addon,
    join(import.meta.dirname, 'malloc-usage.c'),
  ]);
  const preload = `NODE_OPTIONS=--require "${join(import.meta.dirname, 'probe.cjs')}"`;
  let count = 0;
  return () => {
    count += 1;
    const socket = join(directory, `${count}.probe`);
    return {
      prefix: ['env', preload, `LEAK_PROBE=${socket}`],
      read: () => json(connect(socket)) as ReturnType<ProbeSocket['read']>,
    };
  };
}
