import { quoteOrPlaceholder } from '../../../shared/text/shell-word.ts';
import { pathTo } from '../../../terminal/key-path.ts';
import type { CommandContext } from '../command-context.ts';

/** The current REPL folder, if any. Keys in hints are shown relative to it. */
export type FolderContext = Pick<CommandContext, 'folder'>;

/** Returns a key, prefix or pattern relative to the current REPL folder, unquoted. */
export function relativeKeyPath({ folder }: FolderContext, key: string): string {
  return folder === undefined ? key : pathTo(folder.prefix, key);
}

/** Like `relativeKeyPath`, but shell-quoted for a hint that suggests only this word. */
export function keyToPaste(place: FolderContext, key: string): string {
  return quoteOrPlaceholder(relativeKeyPath(place, key), 'NAME');
}

/**
 * Wraps a suggested command in `cd` commands so that it runs at the root of the keyspace. Otherwise the REPL would
 * limit it to the current folder.
 */
export function commandAtRoot({ folder }: FolderContext, command: string): string {
  return folder?.prefix ? `cd; ${command}; cd -` : command;
}
