import type { Command } from 'commander';
import type { CallOptions, Compare } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/quantity.ts';
import { quoted } from '../../../shared/quoted.ts';
import {
  addConfirmOptions,
  type ConfirmOptions,
  confirm,
  requireAnswer,
} from '../../arguments/confirm.ts';
import { addTransferOptions, withTransferClient } from '../../arguments/connection-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printResult, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { createProgress } from '../../output/progress.ts';
import { samplesMax, samplesText } from '../key-selection.ts';
import {
  checkPrune,
  countsOf,
  type PlannedChange,
  type PlanOptions,
  plan,
  planHelp,
  planLine,
  summary,
  transactionsOf,
} from './apply-plan.ts';

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('apply')
    .argument('<path>', 'directory or file; -: YAML on stdin');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Make keys have the values of a file, unless somebody changes them meanwhile.',
    examples: [
      'mokv apply config.yaml --dry-run',
      'mokv apply config/ --prefix cfg/',
      'mokv apply config/ --prefix cfg/ --prune -y',
      'mokv diff config/ --prefix cfg/',
    ],
    exitCodes: [0, 2, 4, 5, 6, 7, 9],
  });
  command.option('--prefix <prefix>', 'put this before every key');
  command.option('--prune', 'delete the keys under --prefix that the file does not have');
  command.option('--dry-run', 'only print the plan');
  addConfirmOptions(command);
  command.addHelpText('after', `\n${planHelp}`);
  addOutputOptions(command);
  addTransferOptions(command);
  command.action((path: string, options: ApplyOptions) => apply(context, path, options));
}

export const schemas: SchemasOf = ({ z, keySchema, revisionSchema }) => {
  const action = z.enum(['create', 'update', 'delete']);

  return {
    apply: {
      json: z.object({
        changes: z.array(z.object({ action, key: keySchema })),
        created: z.number(),
        updated: z.number(),
        deleted: z.number(),
        unchanged: z.number(),
        rev: revisionSchema.optional(),
        dry_run: z.literal(true).optional().describe('nothing was changed'),
      }),
    },
  };
};

interface ApplyOptions extends PlanOptions, ConfirmOptions {
  readonly dryRun?: boolean;
}

async function apply(context: CommandContext, path: string, options: ApplyOptions): Promise<void> {
  checkPrune(options);
  if (options.prune && !options.dryRun) requireAnswer(context, options, '--prune');
  const { changes, unchanged } = await plan(context, path, options);
  const isQuiet = options.quiet || (options.output !== undefined && options.output !== 'plain');
  if (!isQuiet) {
    for (const change of changes) await write(context.stdout, `${planLine(change)}\n`);
  }
  const revision = options.dryRun ? 0 : await carryOut(context, changes, options);
  const counts = countsOf(changes);
  await printResult(context, options, {
    text: summary(changes, unchanged, { isDone: !options.dryRun, revision }),
    record: {
      changes: changes.map(({ action, key }) => ({ action, key })),
      ...counts,
      unchanged,
      ...(revision === 0 ? {} : { rev: revision }),
      ...(options.dryRun ? { dry_run: true } : {}),
    },
  });
}

/** Returns the last revision, 0 if there was nothing to do. */
async function carryOut(
  context: CommandContext,
  changes: readonly PlannedChange[],
  options: ApplyOptions,
): Promise<number> {
  if (changes.length === 0) return 0;
  const deletions = changes.filter(({ action }) => action === 'delete');
  if (deletions.length > 0) await confirm(context, options, questionOf(deletions));
  const task = { label: 'applying', unit: 'keys', total: changes.length } as const;
  const progress = createProgress(context, options, task);
  try {
    return await withTransferClient(context, options, (client, call) =>
      runTransactions(client, call, changes, (done) => progress.add(done)),
    );
  } finally {
    progress.end();
  }
}

async function runTransactions(
  client: KvClient,
  call: CallOptions,
  changes: readonly PlannedChange[],
  advance: (done: number) => void,
): Promise<number> {
  let done = 0;
  let last = 0;
  for (const transaction of transactionsOf(changes)) {
    const { succeeded, revision } = await client.txn(transaction, call);
    if (!succeeded) throw conflict(transaction.compares, done);
    done += transaction.success.length;
    last = revision;
    advance(transaction.success.length);
  }
  return last;
}

function conflict(compares: readonly Compare[], done: number): MokvError {
  const samples = compares.slice(0, samplesMax).map(({ key }) => quoted(key));
  const first = samples.join(', ');
  const which = compares.length > 1 ? `one of ${compares.length} keys (${first}, …)` : first;
  const before = done === 0 ? 'nothing was done' : `${count(done, 'change')} before it are done`;
  return new MokvError('CONDITION_FAILED', `${which} was changed meanwhile; ${before}`, {
    hint: 'run it again: it goes on from what there is now',
  });
}

function questionOf(deletions: readonly PlannedChange[]): string {
  const keys = deletions.map(({ key }) => key);
  return `Delete ${count(keys.length, 'key')} that are not in the file (${samplesText(keys, keys.length)})?`;
}
