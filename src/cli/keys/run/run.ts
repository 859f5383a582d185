import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import { warnAboutConsumedFlags } from '../../arguments/program-arguments.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { formatStderrMessage } from '../../output/output.ts';
import { Launcher } from '../../programs/launcher.ts';
import { Delivery } from './delivery.ts';
import { CacheFile } from './files/cache-file.ts';
import { checkOptions, type RunOptions, runFlags } from './run-options.ts';
import { Supervisor } from './supervisor.ts';
import { readTemplates } from './templates/template-files.ts';

export const command = defineCommand({
  sentence: 'Run a program with keys as environment variables or files, kept up to date.',
  examples: [
    'mokv run --prefix config/api/ -- ./app',
    'mokv run --prefix config/api/ --dir /run/api --signal HUP -- ./app',
    "mokv run --prefix web/ --template web.in:web.conf --reload 'nginx -s reload'",
    'mokv run --prefix web/ --template web.in --once',
    'mokv run --register web/a --value 10.0.0.5:80 --check ./healthy -- ./app',
    'mokv run --prefix config/api/ --rolling rollout/api --check ./healthy -- ./app',
  ],
  exitCodes: [0, 1, 2, 3, 5, 6, 8],
  notes: `The key db/host under the prefix maps to the variable DB_HOST, the file db/host, and
{{ data.db.host }} in templates (key["db/host"] for the raw text). To loop over keys:
{% for one in folder["web"].keys %}{{ one.name }} {{ one.value }}{% endfor %}.
A change restarts the program. When the program exits, mokv exits with its code.
With --rolling, instances restart one at a time. A change that fails on one instance
is rolled back and not applied to the rest; the key NAME/status records the reason.
Anyone with write access to the prefix controls the program.`,
  arguments: [argument('[words...]', 'the program to run, after --')],
  flags: runFlags,
  formats: [],
  connection: 'transfer',
  timeout: '5s',
  action: runWithKeys,
});

async function runWithKeys(run: Run<RunOptions>, words: string[]): Promise<void> {
  const { options } = run;
  checkOptions(options, words);
  await warnAboutConsumedFlags(run, words);
  const templates = await readTemplates(options, (message, hint) => {
    run.stderr.write(formatStderrMessage(message, hint));
  });
  const cache = options.cache ? await CacheFile.open(run, options.cache) : undefined;
  await using launcher = await Launcher.open(run);
  const delivery = new Delivery(run, launcher, templates);
  const exit = await withClient(run, (client) =>
    new Supervisor(run, client, { words, launcher, delivery, cache }).run(),
  );
  if (exit !== 0) throw new ReportedExit(exit);
}
