import { quoted } from '../../../shared/text/quoted.ts';
import type { LocalRun } from '../command-context.ts';
import { printNote } from '../output/output.ts';

/**
 * Warns if mokv consumed a flag meant for the child process. The `--` before the child's command line is optional, but
 * without it mokv parses the -v in `grep -v` as its own flag.
 */
export async function warnAboutConsumedFlags(
  run: LocalRun,
  words: readonly string[],
): Promise<void> {
  const [program] = words;
  if (program === undefined || run.parsed?.literals !== undefined) return;
  const consumed = run.argv.slice(run.argv.lastIndexOf(program)).find((word) => /^-./.test(word));
  if (consumed === undefined) return;
  const message = `${quoted(consumed)} was parsed as a mokv flag and is not passed to ${quoted(program)}`;
  await printNote(run, message, 'put -- before the program');
}
