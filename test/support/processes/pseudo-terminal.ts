import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';

interface PseudoTerminalOptions {
  readonly columns: number;
  readonly rows: number;
  readonly env: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

/** Runs a shell command on a pseudo-terminal from script(1). The child's stdin is the keyboard. */
export function spawnInTerminal(
  command: string,
  { columns, rows, env, cwd }: PseudoTerminalOptions,
): ChildProcessWithoutNullStreams {
  return spawn('script', ['-qefc', `stty cols ${columns} rows ${rows}; ${command}`, '/dev/null'], {
    env: { LANG: 'C.UTF-8', TERM: 'xterm-256color', ...env },
    cwd,
  });
}
