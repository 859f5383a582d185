import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import type { Condition, SetResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { isMissingFile } from '../../../shared/file-error.ts';
import { quoted } from '../../../shared/quoted.ts';
import { readSmallFile } from '../../../shared/small-file.ts';
import { formatOf } from '../../../terminal/value-lines.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import { doneText } from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printNote, printResult, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { runEditor } from './run-editor.ts';

export function register(program: Command, context: CommandContext): void {
  const command = program.command('edit').argument('<key>', 'key to edit; it may be new');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Change a value in an editor; saved only when nobody else changed it meanwhile.',
    examples: ['mokv edit cfg/a', 'EDITOR=nano mokv edit cfg/a'],
    exitCodes: [0, 1, 2, 4, 5, 6, 7],
  });
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((key: string, options: ClientCommandOptions) =>
    editKey(context, checkKey(key), options),
  );
}

export const schemas: SchemasOf = ({ z, keySchema, revisionSchema }) => ({
  edit: {
    json: z.object({
      key: keySchema,
      rev: revisionSchema,
      created: z.boolean().describe('it did not exist before'),
    }),
  },
});

/** Opens a copy of the value in an editor, and writes it back if nobody else changed the key. */
async function editKey(
  context: CommandContext,
  key: string,
  options: ClientCommandOptions,
): Promise<void> {
  const before = await readBefore(context, key, options);
  const directory = await mkdtemp(join(tmpdir(), 'mokv-edit-'));
  const path = join(directory, fileNameOf(key));
  let isKept = false;
  try {
    await writeFile(path, before.value, { mode: 0o600 });
    await editFile(context, path);
    const { bytes: saved } = await readSmallFile(path).catch((error: unknown) => {
      isKept = !isMissingFile(error);
      throw error;
    });
    // Without a terminal the editor is a script, whose bytes are meant as they are.
    const value = context.stdin.isTTY ? withoutAddedLineEnd(before.value, saved) : saved;
    if (Buffer.compare(value, before.value) === 0) {
      const isAbsent = before.condition.type === 'absent';
      const note = isAbsent ? `${quoted(key)} was not created` : 'the value was not changed';
      if (!options.quiet) await write(context.stderr, `mokv: ${note}\n`);
      return;
    }
    isKept = true;
    const { revision, created } = await save(context, options, { key, value, path, before });
    isKept = false;
    const record = { key, rev: revision, created };
    await printResult(context, options, { text: doneText(revision), record });
    if (created) await printNote(context, options, `${quoted(key)} is new`);
    if (looksLikeJson(before.value) && !looksLikeJson(value))
      await printNote(context, options, `${quoted(key)} was JSON, and is not any more`);
  } catch (error) {
    if (context.signal.aborted && (await isChanged(path, before.value))) {
      isKept = true;
      await printNote(context, {}, 'interrupted', `what you wrote is in ${path}`);
    }
    throw error;
  } finally {
    if (!isKept) await rm(directory, { recursive: true });
  }
}

/** An editor shows the name, and colours the text by its ending. */
function fileNameOf(key: string): string {
  return /\w[\w.-]{0,63}$/.exec(key)?.[0] ?? 'value';
}

function looksLikeJson(value: Uint8Array): boolean {
  return formatOf({ head: value, sizeBytes: value.length }, 'auto') === 'json';
}

function isChanged(path: string, before: Uint8Array): Promise<boolean> {
  return readSmallFile(path).then(
    ({ bytes }) => !bytes.equals(before),
    (error: unknown) => !isMissingFile(error),
  );
}

/**
 * vim and nano end every file with a line end, which would turn the value `5` into `5\n`. It is taken off again if the
 * value had none, and from a new value of one line.
 */
export function withoutAddedLineEnd(before: Uint8Array, after: Uint8Array): Uint8Array {
  const lineEnd = 0x0a;
  if (after.at(-1) !== lineEnd || before.at(-1) === lineEnd) return after;
  const isNewText = before.length === 0 && after.indexOf(lineEnd) < after.length - 1;
  return isNewText ? after : after.subarray(0, -1);
}

interface Before {
  readonly value: Uint8Array;
  readonly condition: Condition;
}

function readBefore(
  context: CommandContext,
  key: string,
  options: ClientCommandOptions,
): Promise<Before> {
  return withClient(context, options, async (client, call) => {
    const item = await client.find(key, call);
    if (item === undefined) return { value: new Uint8Array(0), condition: { type: 'absent' } };
    return { value: item.value, condition: { type: 'revision', revision: item.modRevision } };
  });
}

async function editFile({ environment, signal }: CommandContext, path: string): Promise<void> {
  const editor = environment.visual ?? environment.editor ?? 'vi';
  const code = await runEditor(editor, path, signal);
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (code === 0) return;
  throw new MokvError('CANCELLED', `the editor ended with ${code}; nothing was changed`, {
    hint: `EDITOR or VISUAL names it: ${quoted(editor)}`,
  });
}

interface Edited {
  readonly key: string;
  readonly value: Uint8Array;
  readonly path: string;
  readonly before: Before;
}

async function save(
  context: CommandContext,
  options: ClientCommandOptions,
  { key, value, path, before: { condition } }: Edited,
): Promise<SetResult> {
  try {
    return await withClient(context, options, (client, call) =>
      client.set(key, value, { ...call, condition, keepTtl: true }),
    );
  } catch (error) {
    throw error instanceof MokvError ? unsaved(error, key, path) : error;
  }
}

function unsaved(cause: MokvError, key: string, path: string): MokvError {
  const { code, metadata } = cause;
  const isConflict = code === 'CONDITION_FAILED';
  const message = isConflict ? `${quoted(key)} was changed meanwhile` : cause.message;
  return new MokvError(code, message, { hint: `what you wrote is in ${path}`, metadata, cause });
}
