import { printable, shortenMiddle } from './terminal-text.ts';

const limits = { labelColumns: 32 } as const;

/** Formats the current folder for a prompt. */
export function folderLabel(folder: string): string {
  return shortenMiddle(printable(folder, 'unicode'), limits.labelColumns, 'unicode');
}
