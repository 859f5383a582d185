import { isatty } from 'node:tty';
import { runChild, takingCtrlC } from '../../run-child.ts';

/**
 * Has the user edit a file, and returns the exit code of the editor. A shell runs it, because EDITOR and VISUAL may
 * contain flags.
 *
 * Ctrl-C reaches every process of a terminal. While the editor has it, it is meant for the editor or for what that
 * runs, so neither mokv nor the shell may end. They also wait for the editor after a SIGTERM, or it would stay behind
 * on the terminal. Without a terminal the editor is a script, and is interrupted like any other.
 */
export async function runEditor(
  editor: string,
  path: string,
  interruption: AbortSignal,
): Promise<number> {
  const run = (script: string): Promise<number> =>
    runChild({ words: ['/bin/sh', '-c', script, 'sh', path], variables: {}, interruption });
  if (!isatty(0)) return run(`${editor} "$1"`);
  return takingCtrlC(
    () => undefined,
    () => run(`trap : INT TERM; ${editor} "$1"`),
  );
}
