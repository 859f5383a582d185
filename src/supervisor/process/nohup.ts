import { fstatSync, readSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { readVariable } from '../../client/contexts/connection-environment.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { dispositionOf, findProcess } from '../../shared/process/process-table.ts';

/**
 * Detects whether mokv was started with SIGHUP ignored. Node resets the disposition at startup, so this relies on
 * indirect signs: bash and zsh set `_` to the command's path, GNU nohup replaces a terminal stdin with an unreadable
 * /dev/null, and a parent script under nohup ignores SIGHUP itself.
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
