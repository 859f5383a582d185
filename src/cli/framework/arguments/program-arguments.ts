import { quoted } from '../../../shared/text/quoted.ts';
import { type LocalRun, withOptions } from '../command-context.ts';
import { isLiteral, warnOrRefuse } from '../safety.ts';
import { flag } from './flags.ts';

export function keepChildrenFlag() {
  return flag('--keep-children', 'stop only the program, not the processes that it started');
}

/**
 * Warns if mokv consumed a flag meant for the child process. The `--` before the child's command line is optional, but
 * without it mokv parses the -v in `grep -v` as its own flag.
 */
export function warnAboutConsumedFlags(run: LocalRun, words: readonly string[]): void {
  const [program] = words;
  if (program === undefined || isLiteral(run)) return;
  const start = run.argv.lastIndexOf(program);
  const consumed = run.argv.slice(start).find((word) => /^-./.test(word));
  if (consumed === undefined) return;
  const message = `${quoted(consumed)} was parsed as a mokv flag and is not passed to ${quoted(program)}`;
  const hint = "put mokv's flags first, then -- and the program";
  // The -q of `grep -q` must not silence the warning about itself.
  const quiet = run.argv.slice(0, start).some((word) => word === '-q' || word === '--quiet');
  warnOrRefuse(withOptions(run, { ...run.options, quiet }), {
    check: 'program-argument',
    message,
    hint,
  });
}
