import { spawnSync } from 'node:child_process';
import { isatty } from 'node:tty';
import { findProcess } from '../../shared/processes/process-table.ts';

/**
 * Returns a function that restores the terminal's current modes, as a shell does after a killed program has left echo
 * off. It does nothing unless mokv has the terminal to itself: in the background, stty would suspend the job.
 */
export function saveTerminalModes(): () => void {
  const saved = stty('-g');
  return () => {
    if (saved) stty(saved);
  };
}

function stty(argument: string): string | undefined {
  if (!isatty(0) || !isatty(1) || !findProcess(process.pid)?.isForeground) return undefined;
  const stdio = ['inherit', 'pipe', 'ignore'] as const;
  return spawnSync('stty', [argument], { stdio: [...stdio], encoding: 'utf8' }).stdout?.trim();
}
