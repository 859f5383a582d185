import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Runs a code block from the docs and resolves with its stdout. Rejects as soon as a command fails. */
export type PageShell = (block: string | undefined) => Promise<string>;

/** `functions` defines shell functions that shadow programs of the same name. */
export function pageShell(functions: string, cwd: string, env: NodeJS.ProcessEnv): PageShell {
  return async (block) => {
    if (block === undefined) throw new Error('the page has fewer blocks than the test runs');
    // Without --norc, bash mistakes the socket on stdin for a remote login and reads its startup files.
    const words = ['--norc', '-euo', 'pipefail', '-c', `${functions}\n${block}`];
    return (await promisify(execFile)('bash', words, { cwd, env })).stdout;
  };
}
