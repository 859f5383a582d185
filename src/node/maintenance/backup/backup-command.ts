import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { within } from '../../../shared/async/within.ts';
import { childEnvironment } from '../../../shared/child-environment.ts';
import { messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import {
  markEnvironment,
  ProcessTree,
  type TreeMark,
} from '../../../shared/process/process-tree.ts';

const limits = {
  /** Number of trailing output characters included in a failure message. */
  outputCharacters: 400,
  /** How long to wait for remaining output after exit. A background child process may keep the pipes open. */
  outputMs: 200,
} as const;

const shell = '/bin/sh';
const fileVariable = 'MOKV_BACKUP_FILE';

/**
 * Runs backup-command on a file. Aborting `signal` kills the whole process tree. On failure, the error includes the
 * exit status and the tail of the output.
 */
export async function runBackupCommand(
  command: string,
  file: string,
  signal: AbortSignal,
): Promise<void> {
  const [program = '', ...words] = existsSync(shell)
    ? [shell, '-c', command]
    : splitCommand(command, file);
  const { env, mark } = markEnvironment(childEnvironment({ [fileVariable]: file }));
  const child = spawn(program, words, { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-limits.outputCharacters);
    });
  }
  const failure = await waitForFailure(child, mark, signal);
  if (failure === undefined) return;
  const printed = output.trim().replaceAll(/\s+/g, ' ');
  throw new Error(`backup-command ${failure}${printed && `: ${printed}`}`);
}

/** Resolves to a description of the failure, or undefined on success. */
async function waitForFailure(
  child: ChildProcess,
  mark: TreeMark,
  signal: AbortSignal,
): Promise<string | undefined> {
  const closed = new Promise((resolve) => child.once('close', resolve));
  try {
    const [code, killedBy] = await once(child, 'exit', { signal });
    if (code === 0) return undefined;
    await within(limits.outputMs, closed);
    return code === null ? `was killed by ${killedBy}` : `exited with code ${code}`;
  } catch (error) {
    if (child.pid === undefined) {
      const why = errnoCodeOf(error) === 'ENOENT' ? 'command not found' : messageOf(error);
      return `cannot run ${child.spawnfile}: ${why}`;
    }
    const root = { pid: child.pid, isGroupLeader: true, ...mark };
    const tree = new ProcessTree(root, () => child.exitCode === null && child.signalCode === null);
    await tree.terminate({ graceMs: 0 });
    return `was killed because ${messageOf(signal.reason)}`;
  } finally {
    child.stdout?.destroy();
    child.stderr?.destroy();
  }
}

/** Splits the command into a program and arguments on systems with no shell. Only $MOKV_BACKUP_FILE is expanded. */
export function splitCommand(command: string, file: string): string[] {
  const variable = new RegExp(`("?)\\$(?:${fileVariable}\\b|\\{${fileVariable}\\})\\1`, 'g');
  const [syntax] = /[|&;<>$`'"\\]/.exec(command.replaceAll(variable, '')) ?? [];
  if (syntax !== undefined) {
    throw new Error(
      `backup-command contains shell syntax (${syntax}), but ${shell} does not exist: use only a program and its arguments`,
    );
  }
  return command
    .trim()
    .split(/\s+/)
    .map((word) => word.replaceAll(variable, () => file));
}
