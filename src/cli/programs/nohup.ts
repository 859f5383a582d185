import { fstatSync, readSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { readVariable } from '../../client/contexts/connection-environment.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { dispositionOf, findProcess } from '../../shared/processes/process-table.ts';

/**
 * Whether mokv was started with SIGHUP ignored. Node resets that before any of our code runs, so this looks for the
 * traces: bash and zsh put the command's path into `_`, GNU nohup replaces a terminal on stdin with an unreadable
 * /dev/null, and a script under nohup ignores SIGHUP itself.
 */
export function isUnderNohup(): boolean {
  if (isatty(1)) return false;
  return (
    /(^|\/)nohup$/.test(readVariable('_') ?? '') ||
    isStdinUnreadable() ||
    dispositionOf(findProcess(process.ppid), 'SIGHUP') === 'ignored'
  );
}

export function isStdinNull(): boolean {
  return fstatSync(0).rdev === statSync('/dev/null', { throwIfNoEntry: false })?.rdev;
}

function isStdinUnreadable(): boolean {
  try {
    if (isStdinNull()) readSync(0, new Uint8Array(1));
    return false;
  } catch (error) {
    return errnoCodeOf(error) === 'EBADF';
  }
}
