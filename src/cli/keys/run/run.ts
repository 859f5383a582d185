import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { messageLines } from '../../output/output.ts';
import { CacheFile } from './cache-file.ts';
import { Delivery } from './delivery.ts';
import { checkOptions, type RunOptions, runFlags } from './run-options.ts';
import { Supervisor } from './supervisor.ts';
import { readTemplates } from './template-files.ts';

export const command: Declaration = {
  sentence: 'Give a program its keys as variables or files, and keep them current.',
  examples: [
    'mokv run --prefix config/api/ -- ./app',
    'mokv run --prefix config/api/ --dir /run/api --signal HUP -- ./app',
    "mokv run --prefix web/ --template web.in:web.conf --reload 'nginx -s reload'",
    'mokv run --prefix web/ --template web.in --once',
    'mokv run --register web/a --value 10.0.0.5:80 --check ./healthy -- ./app',
  ],
  exitCodes: [0, 1, 2, 3, 5, 6, 8],
  notes: `The key db/host under the prefix is the variable DB_HOST, the file db/host, and
{{ key["db/host"] }} in a template. A list is
{% for one in folder["web"].keys %}{{ one.name }} {{ one.value }}{% endfor %}.
A change restarts the program. When it ends, mokv ends with its exit code.
Whoever may write under the prefix steers the program.`,
  arguments: [argument('[words...]', 'the program to run, after --')],
  flags: runFlags,
  formats: [],
  connection: 'transfer',
  timeout: '5s',
  action: runWithKeys,
};

async function runWithKeys(run: Run<RunOptions>, words: string[]): Promise<void> {
  const { options } = run;
  checkOptions(options, words);
  const templates = await readTemplates(options, (message, hint) => {
    run.stderr.write(messageLines(message, hint));
  });
  const delivery = new Delivery(run, templates);
  const cache = options.cache ? await CacheFile.open(run, options.cache) : undefined;
  const exit = await withClient(run, (client) =>
    new Supervisor(run, client, { words, delivery, cache }).run(),
  );
  if (exit !== 0) throw new ReportedExit(exit);
}
