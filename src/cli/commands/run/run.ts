import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { CacheFile } from '../../../client/keys/cache-file.ts';
import { describeRisk, type Risk } from '../../../shared/safety-checks.ts';
import { readTemplates } from '../../../supervisor/delivery/read-templates.ts';
import { supervise } from '../../../supervisor/supervise.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { rejectConsumedFlags } from '../../framework/arguments/program-arguments.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { exitCodeOfSignal, ReportedExit } from '../../framework/exit-codes.ts';
import { noteWriter, write } from '../../framework/output/output.ts';
import { warnOrRefuse } from '../../framework/safety.ts';
import { connectionListeners } from '../shared/keys/connection-listeners.ts';
import {
  checkOptions,
  parseTemplateFlag,
  type RunOptions,
  runFlags,
  toSupervisorOptions,
} from './run-options.ts';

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
A list in a later --prefix replaces the whole list of an earlier one.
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
  const { options: flags, signal, stdout, stderr } = run;
  rejectConsumedFlags(run, words);
  checkOptions(flags, words);
  const note = noteWriter(run);
  let isStarted = false;
  // Refusing an update would also hold back every later one, such as a new password.
  const warn = (risk: Risk): void =>
    isStarted ? note(describeRisk(risk), risk.hint) : warnOrRefuse(run, risk);
  const onStarted = (): void => {
    isStarted = true;
  };
  const templates = await readTemplates(parseTemplateFlag(flags), flags.cache);
  const cache = flags.cache ? await openCache(run, flags.cache) : undefined;
  const options = { ...toSupervisorOptions(flags), words, templates, cache };
  const print = (output: Buffer): Promise<void> => write(stdout, output);
  const reporter = {
    note,
    warn,
    onStarted,
    print,
    validateOutput: stderr,
    ...connectionListeners(run),
  };
  const outcome = await withClient(run, (client) =>
    supervise({ client, options, signal, reporter }),
  );
  if (outcome === 'interrupted') throw new ReportedExit(exitCodeOfSignal(signal.reason));
  if (outcome !== 'delivered' && outcome !== 0) throw new ReportedExit(outcome);
}

async function openCache(
  { environment, options }: Run<RunOptions>,
  path: string,
): Promise<CacheFile> {
  const { clusterId, endpoints } = await resolveConnection(environment, options);
  const cluster = clusterId ?? endpoints.value.toSorted();
  const { prefixes, lists } = toSupervisorOptions(options);
  return CacheFile.open(path, { cluster, prefixes, lists });
}
