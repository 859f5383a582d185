import { printable, shortenMiddle } from './terminal-text.ts';

const limits = { labelColumns: 32 } as const;

/** The current folder as a prompt shows it. */
export function folderLabel(folder: string): string {
  return shortenMiddle(printable(folder, 'unicode'), limits.labelColumns, 'unicode');
}
