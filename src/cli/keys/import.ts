import type { Command } from 'commander';
import * as z from 'zod';
import type { ImportedItem, ImportResult } from '../../client/kv-api.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { parseJson } from '../../shared/json.ts';
import { quoted } from '../../shared/quoted.ts';
import { limits } from '../../shared/size-limits.ts';
import {
  addTransferOptions,
  type ClientCommandOptions,
  withTransferClient,
} from '../arguments/connection-options.ts';
import { checkKey } from '../arguments/key-argument.ts';
import { type InputLine, readLines } from '../arguments/read-input.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { addHelp } from '../help/command-help.ts';
import { count } from '../output/format-quantity.ts';
import { printResult } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { createProgress, type Progress } from '../output/progress.ts';

interface ImportOptions extends ClientCommandOptions {
  readonly prefix?: string;
  readonly ifAbsent?: boolean;
  readonly dryRun?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('import').argument('<file>', 'what export printed; -: stdin');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Set the keys of an export; when it breaks off, what was set stays.',
    examples: [
      'mokv import app.ndjson',
      'mokv import app.ndjson --prefix copy/ --dry-run',
      'mokv -c old export app/ | mokv -c new import - --if-absent',
    ],
    exitCodes: [0, 2, 5, 6, 7],
  });
  command.option('--prefix <prefix>', 'put this before every key');
  command.option('--if-absent', 'leave keys that exist as they are');
  command.option('--dry-run', 'check the file and say what would be written');
  addOutputOptions(command);
  addTransferOptions(command);
  command.action((file: string, options: ImportOptions) => importKeys(context, file, options));
}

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
  try {
    const result = await withTransferClient(context, options, (client, call) =>
      client.import(source.items(file), { ...call, ifAbsent, dryRun }),
    );
    progress.end();
    await print(context, options, result, source.leased);
  } catch (error) {
    throw source.failure ?? error;
  } finally {
    progress.end();
  }
}

/** Reads the items of an export file. */
class ImportSource {
  /** How many keys were skipped because they belong to a lease. */
  leased = 0;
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
      for await (const line of readLines(this.#context, file)) {
        const item = parseExported(line);
        if (item === undefined) {
          this.leased += 1;
          continue;
        }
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

/** Other fields of an export describe the old cluster. Tools that write JSON put null for what is absent. */
const exported = z.object({
  key: z.string(),
  value: z.string().nullish(),
  value_b64: z.base64().nullish(),
  ttl_ms: z.int().min(1).nullish(),
  lease_id: z.string().nullish(),
});

/**
 * Parses a line of an export. Returns undefined for a key that belongs to a lease. Throws USAGE with the number of
 * the line.
 */
export function parseExported({ number, text }: InputLine): ImportedItem | undefined {
  try {
    const { key, value, value_b64, ttl_ms, lease_id } = exported.parse(fieldsIn(text));
    if (typeof lease_id === 'string') return undefined;
    return {
      key: checkKey(key),
      value: bytesOf(value ?? undefined, value_b64 ?? undefined),
      ...(ttl_ms ? { ttlMs: ttl_ms } : {}),
    };
  } catch (error) {
    throw malformed(number, error);
  }
}

function fieldsIn(text: string): unknown {
  if (text.startsWith('mokv snapshot ')) {
    throw new MokvError('USAGE', 'this is a snapshot, not an export', {
      hint: "'mokv snapshot restore' takes it",
    });
  }
  if (/^\s*(\[|\{\s*$)/.test(text)) {
    throw new MokvError('USAGE', 'each key must be one JSON object on one line', {
      hint: "jq -c '.[]' makes such lines of an array, and jq -c . of objects",
    });
  }
  const fields = parseJson(text);
  // To skip it as one of the other fields would make the key last for ever.
  const names = Object.keys(fields ?? {});
  const ttl = names.find((name) => /^\s*ttl/i.test(name));
  if (ttl === undefined || names.includes('ttl_ms')) return fields;
  throw new MokvError('USAGE', `${quoted(ttl)} is not known: the time to live is ttl_ms`);
}

function bytesOf(text: string | undefined, base64: string | undefined): Buffer {
  if ((text === undefined) === (base64 === undefined)) {
    throw new MokvError('USAGE', 'there must be a value or a value_b64');
  }
  const bytes = base64 === undefined ? Buffer.from(text ?? '') : Buffer.from(base64, 'base64');
  if (bytes.length <= limits.valueBytesMax) return bytes;
  throw new MokvError('USAGE', `the value has ${bytes.length} bytes`, {
    hint: `a value has at most ${limits.valueBytesMax} bytes`,
  });
}

function malformed(number: number, cause: unknown): MokvError {
  const hint = cause instanceof MokvError ? cause.hint : undefined;
  return new MokvError('USAGE', `line ${number}: ${whyWrong(cause)}`, {
    hint: hint ?? "'mokv export' prints lines as they must be",
    cause,
  });
}

function whyWrong(error: unknown): string {
  if (!(error instanceof z.ZodError)) return messageOf(error);
  const [issue] = error.issues;
  return [...(issue?.path ?? []), issue?.message].join(': ');
}
