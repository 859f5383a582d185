import { stripVTControlCharacters } from 'node:util';
import { withCtrlCIntercepted } from '../../../supervisor/process/intercept-signal.ts';
import { runChild } from '../../../supervisor/process/run-child.ts';
import { expandTabs, widthOf } from '../../../terminal/terminal-text.ts';
import type { CommandContext, OutputStream } from '../../framework/command-context.ts';

/** Whether the text fits in the window with one row left for the prompt. */
export function fitsWindow(text: Buffer, { rows, columns }: OutputStream): boolean {
  if (!rows || !columns) return true;
  const heights = text
    .toString()
    .replace(/\n$/, '')
    .split('\n', rows)
    .map((line) => stripVTControlCharacters(line).slice(0, rows * columns))
    .map((line) => Math.ceil(widthOf(expandTabs(line)) / columns) || 1);
  return heights.reduce((sum, height) => sum + height) < rows;
}

/**
 * Shows the text in $PAGER, falling back to less.
 * @returns false if the pager cannot be run.
 */
export async function runPager(
  { environment, signal }: Pick<CommandContext, 'environment' | 'signal'>,
  input: Uint8Array,
): Promise<boolean> {
  const pager = environment.pager ?? 'command -v less >/dev/null || exit 127; exec less';
  // Configure less as git does: show colors (R) and leave the last page on the screen (X).
  const script = `trap : INT; export LESS="-R \${LESS--FX}"; ${pager}`;
  const exit = await withCtrlCIntercepted(() =>
    runChild({ words: ['/bin/sh', '-c', script], input }, signal),
  );
  return exit !== 126 && exit !== 127;
}
