import type { Command } from 'commander';
import type { ImportedItem, ImportResult } from '../../../client/kv-api.ts';
import { count } from '../../../shared/quantity.ts';
import {
  addTransferOptions,
  type ClientCommandOptions,
  withTransferClient,
} from '../../arguments/connection-options.ts';
import { readJsonRecords } from '../../arguments/json-records.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printResult, printWarnings } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { createProgress, type Progress } from '../../output/progress.ts';
import { ExportReader } from './read-export.ts';

interface ImportOptions extends ClientCommandOptions {
  readonly prefix?: string;
  readonly ifAbsent?: boolean;
  readonly dryRun?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('import')
    .argument('<file>', 'an export of mokv, Consul or etcd; -: stdin');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Set the keys of an export; when it breaks off, what was set stays.',
    examples: [
      'mokv import app.ndjson',
      'mokv import app.ndjson --prefix copy/ --dry-run',
      'mokv -c old export app/ | mokv -c new import - --if-absent',
      'consul kv export app/ | mokv import -',
      "etcdctl get '' --prefix -w json | mokv import -",
    ],
    exitCodes: [0, 2, 5, 6, 7],
  });
  command.option('--prefix <prefix>', 'put this before every key');
  command.option('--if-absent', 'leave keys that exist as they are');
  command.option('--dry-run', 'check the file and say what would be written');
  command.addHelpText('after', `\n${formatHelp}`);
  addOutputOptions(command);
  addTransferOptions(command);
  command.action((file: string, options: ImportOptions) => importKeys(context, file, options));
}

const formatHelp = `The JSON may be indented, in an array, or one key on each line. Stderr names what is left out:
keys of leases, the flags of Consul, and keys that are not UTF-8, for which the exit code is 2.`;

export const schemas: SchemasOf = ({ z, revisionSchema }) => ({
  import: {
    json: z.object({
      written: z.number(),
      skipped: z.number().describe('left as they were, under --if-absent'),
      leased: z.number().describe('left out, because they belong to a lease'),
      rev: revisionSchema,
      dry_run: z.literal(true).optional().describe('nothing was written'),
    }),
  },
});

async function importKeys(
  context: CommandContext,
  file: string,
  options: ImportOptions,
): Promise<void> {
  const { ifAbsent, dryRun = false } = options;
  const progress = createProgress(context, options, { label: 'importing', unit: 'keys' });
  const source = new ImportSource(context, options.prefix ?? '', progress);
  const { reader } = source;
  try {
    const result = await withTransferClient(context, options, (client, call) =>
      client.import(source.items(file), { ...call, ifAbsent, dryRun }),
    );
    progress.end();
    await print(context, options, result, reader.leased.count);
  } catch (error) {
    throw source.failure ?? error;
  } finally {
    progress.end();
  }
  await printWarnings(context, options, reader.notes());
  reader.refuseBinaryKeys();
}

/** Reads the items of an export file. */
class ImportSource {
  readonly reader = new ExportReader();
  /** Why reading the file failed. The call then fails as well, with a less useful error. */
  failure: unknown;
  readonly #context: CommandContext;
  readonly #prefix: string;
  readonly #progress: Progress;

  constructor(context: CommandContext, prefix: string, progress: Progress) {
    this.#context = context;
    this.#prefix = prefix;
    this.#progress = progress;
  }

  async *items(file: string): AsyncGenerator<ImportedItem, void, void> {
    try {
      for await (const item of this.reader.items(readJsonRecords(this.#context, file))) {
        yield { ...item, key: checkKey(`${this.#prefix}${item.key}`) };
        this.#progress.add(1);
      }
    } catch (error) {
      this.failure = error;
      throw error;
    }
  }
}

async function print(
  context: CommandContext,
  options: ImportOptions,
  { written, skipped, revision }: ImportResult,
  leased: number,
): Promise<void> {
  const { dryRun } = options;
  const parts = [
    ...(skipped === 0 ? [] : [`${skipped} left as they were`]),
    ...(leased === 0 ? [] : [`${leased} of leases left out`]),
    ...(dryRun ? [] : [`rev ${revision}`]),
  ];
  const done = `${dryRun ? 'would write' : 'OK'} ${count(written, 'key')}`;
  await printResult(context, options, {
    text: [done, ...parts].join(', '),
    record: { written, skipped, leased, rev: revision, ...(dryRun ? { dry_run: true } : {}) },
  });
}
