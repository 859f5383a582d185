import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Runs a block of a page and resolves with its stdout. Rejects as soon as one of its commands fails. */
export type PageShell = (block: string | undefined) => Promise<string>;

/** `functions` are shell functions that stand in for programs of the same name. */
export function pageShell(functions: string, cwd: string, env: NodeJS.ProcessEnv): PageShell {
  return async (block) => {
    if (block === undefined) throw new Error('the page has fewer blocks than the test runs');
    // bash would read its startup files, because it takes the socket on its stdin for a remote login.
    const words = ['--norc', '-euo', 'pipefail', '-c', `${functions}\n${block}`];
    return (await promisify(execFile)('bash', words, { cwd, env })).stdout;
  };
}
