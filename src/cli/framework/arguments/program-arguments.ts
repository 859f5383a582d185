import { isDeepStrictEqual } from 'node:util';
import { refusal } from '../../../shared/safety-checks.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { CommandContext } from '../command-context.ts';
import { flag } from './flags.ts';

export function keepChildrenFlag() {
  return flag('--keep-children', 'stop only the program, not the processes that it started');
}

/**
 * The `--` before a program is optional, but without it mokv consumes the -v of `grep -v` and the `--` of `rm -- -f`.
 * Nothing was consumed if the program's words are the end of the command line.
 */
export function rejectConsumedFlags({ argv }: CommandContext, words: readonly string[]): void {
  const [program] = words;
  if (program === undefined || isDeepStrictEqual(argv.slice(-words.length), words)) return;
  throw refusal({
    check: 'program-argument',
    message: `a flag or -- after ${quoted(program)} could be meant for mokv or for the program`,
    hint: "put mokv's flags first, then -- and the program",
  });
}

/** In `mokv lock $UNSET -- bash job.sh`, the program would become the name. Only a name that starts with - needs `--`. */
export function rejectProgramAsName({ parsed }: CommandContext, name: string): void {
  if (name.startsWith('-') || parsed?.literals?.length !== parsed?.operands.length) return;
  throw refusal({
    check: 'program-argument',
    message: `no name precedes --, so ${quoted(name)} could be the name or the program`,
    hint: 'put the name before --',
  });
}
