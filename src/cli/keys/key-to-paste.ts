import { wordToPaste } from '../../shared/text/shell-word.ts';
import { pathTo } from '../../terminal/key-path.ts';
import type { CommandContext } from '../command-context.ts';

/** Where the user would type a hint: in a folder of the REPL, or anywhere else. */
export type Place = Pick<CommandContext, 'folder'>;

/** A key, a prefix or a pattern as the user would type it here, without quotes. */
export function pathHere({ folder }: Place, key: string): string {
  return folder === undefined ? key : pathTo(folder.prefix, key);
}

/** The same as one word of a command in a hint. */
export function keyToPaste(place: Place, key: string, placeholder = 'NAME'): string {
  return wordToPaste(pathHere(place, key), placeholder);
}

/** A line that runs a command on all keys, which in a folder would cover only that folder. */
export function lineAtRoot({ folder }: Place, command: string): string {
  return folder?.prefix ? `cd; ${command}; cd -` : command;
}
