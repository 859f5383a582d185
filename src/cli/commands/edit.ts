import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isatty } from 'node:tty';
import type { Condition } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import { readSmallFile } from '../../shared/files/small-file.ts';
import { rethrowTemporaryError } from '../../shared/files/temporary-directory.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withCtrlCIntercepted } from '../../supervisor/process/intercept-signal.ts';
import { runChild } from '../../supervisor/process/run-child.ts';
import { valueDiff } from '../../terminal/value-diff.ts';
import { resolveValueFormat } from '../../terminal/value-lines.ts';
import { folderHint } from '../advice/folder-hint.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument } from '../framework/arguments/flags.ts';
import { noteFlag } from '../framework/arguments/write-options.ts';
import { type CommandContext, defineCommand, type Run } from '../framework/command-context.ts';
import {
  formatStderrMessage,
  formatWriteResult,
  isJson,
  printNote,
  printResult,
  printWarning,
  write,
} from '../framework/output/output.ts';
import { writeStyledLines } from '../framework/output/styled-output.ts';
import { checkSafety, isLiteral } from '../framework/safety.ts';

export const command = defineCommand({
  sentence: 'Edit a value in your editor, failing if it is modified concurrently.',
  examples: ['mokv edit cfg/a', 'EDITOR=nano mokv edit cfg/a'],
  exitCodes: [0, 1, 2, 4, 5, 6, 7],
  arguments: [argument('<key>', 'key to edit or create')],
  flags: [noteFlag],
  schema: ({ z, keySchema, revisionSchema }) =>
    z.object({
      key: keySchema,
      rev: revisionSchema,
      created: z.boolean().describe('whether the key was created'),
    }),
  action: (run, key: string) => editKey(run, checkKey(key)),
});

/** Opens a copy of the value in an editor and saves it with compare-and-swap. */
async function editKey(run: Run, key: string): Promise<void> {
  const before = await readOriginal(run, key);
  const directory = await mkdtemp(join(tmpdir(), 'mokv-edit-')).catch(
    rethrowTemporaryError(tmpdir()),
  );
  const path = join(directory, fileNameOf(key));
  let isKept = false;
  try {
    await writeFile(path, before.value, { mode: 0o600 }).catch(rethrowTemporaryError(path));
    await editFile(run, path);
    const { bytes: saved } = await readSmallFile(path).catch((error: unknown) => {
      isKept = !isMissingFile(error);
      throw error;
    });
    // Without a terminal, assume that the editor is a script and keep its output byte for byte.
    const value = run.stdin.isTTY ? stripAddedNewline(before.value, saved) : saved;
    if (Buffer.compare(value, before.value) === 0) {
      const isAbsent = before.condition.type === 'absent';
      const note = isAbsent ? `${quoted(key)} was not created` : 'the value was not changed';
      const hintRequest = { keys: isAbsent ? [key] : [], command: 'list' };
      const hint = await withClient(run, (client, call) =>
        folderHint(run, client, call, hintRequest),
      );
      return await printWarning(run, note, hint);
    }
    isKept = true;
    const { revision, created } = await withClient(run, (client, call) =>
      client.set(key, value, { ...call, condition: before.condition, keepTtl: true }),
    ).catch((error: unknown) => {
      throw toSaveError(error, key, path);
    });
    isKept = false;
    const record = { key, rev: revision, created };
    await printDiff(run, before, value);
    await printResult(run, { text: formatWriteResult(revision), record });
    if (created) await printNote(run, `created ${quoted(key)}`);
    if (looksLikeJson(before.value) && !looksLikeJson(value))
      await printNote(run, `${quoted(key)} is no longer valid JSON`);
  } catch (error) {
    if (run.signal.aborted && (await isChanged(path, before.value))) {
      isKept = true;
      await write(
        run.stderr,
        formatStderrMessage('interrupted', `your changes are saved in ${path}`),
      );
    }
    throw error;
  } finally {
    if (!isKept) await rm(directory, { recursive: true });
  }
}

async function printDiff(run: Run, before: OriginalValue, after: Uint8Array): Promise<void> {
  if (!run.stdout.isTTY || run.options.quiet || isJson(run.options.output)) return;
  const old = before.condition.type === 'absent' ? undefined : before.value;
  await writeStyledLines(run, valueDiff(old, after));
}

/** Names the temp file after the key, since editors show the name and choose syntax highlighting by extension. */
function fileNameOf(key: string): string {
  return /\w[\w.-]{0,63}$/.exec(key)?.[0] ?? 'value';
}

function looksLikeJson(value: Uint8Array): boolean {
  return resolveValueFormat({ head: value, sizeBytes: value.length }, 'auto') === 'json';
}

function isChanged(path: string, before: Uint8Array): Promise<boolean> {
  return readSmallFile(path).then(
    ({ bytes }) => !bytes.equals(before),
    (error: unknown) => !isMissingFile(error),
  );
}

/**
 * Strips the trailing newline that vim and nano add, which would turn `5` into `5\n`. Keeps it if the old value had
 * one, or if the value is new and has multiple lines.
 */
export function stripAddedNewline(before: Uint8Array, after: Uint8Array): Uint8Array {
  const newline = 0x0a;
  if (after.at(-1) !== newline || before.at(-1) === newline) return after;
  const isNewText = before.length === 0 && after.indexOf(newline) < after.length - 1;
  return isNewText ? after : after.subarray(0, -1);
}

interface OriginalValue {
  readonly value: Uint8Array;
  readonly condition: Condition;
}

async function readOriginal(run: Run, key: string): Promise<OriginalValue> {
  const item = await withClient(run, (client, call) => client.find(key, call));
  if (item)
    return { value: item.value, condition: { type: 'revision', revision: item.modRevision } };
  await checkSafety(run, await folderRisk(run, key));
  return { value: new Uint8Array(0), condition: { type: 'absent' } };
}

/** An empty editor would hide that the user has named a folder. */
async function folderRisk(run: Run, key: string): Promise<Risk | undefined> {
  if (!key.endsWith('/') || isLiteral(run)) return undefined;
  const request = { keys: [key], command: 'list' };
  const found = await withClient(run, (client, call) => folderHint(run, client, call, request));
  if (found === undefined) return undefined;
  const hint = `if you mean it, put -- before the key; ${found}`;
  return { check: 'folder-as-key', message: `this creates a key named ${quoted(key)}`, hint };
}

/**
 * Opens a file in the user's editor. The editor runs through a shell, because EDITOR and VISUAL may contain flags.
 *
 * Ctrl-C is sent to all foreground processes but is meant for the editor, so mokv and the shell ignore it. Both also
 * wait for the editor after SIGTERM, so it isn't left attached to the terminal. Without a terminal, the editor is a
 * script and is interrupted normally.
 */
async function editFile({ environment, signal }: CommandContext, path: string): Promise<void> {
  const editor = environment.visual ?? environment.editor ?? 'vi';
  const sh = (script: string): Promise<number> =>
    runChild({ words: ['/bin/sh', '-c', script, 'sh', path] }, signal);
  const code = isatty(0)
    ? await withCtrlCIntercepted(() => sh(`trap : INT TERM; ${editor} "$1"`))
    : await sh(`${editor} "$1"`);
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (code === 0) return;
  throw new MokvError('CANCELLED', `the editor exited with code ${code}; nothing was changed`, {
    hint: `the editor was ${quoted(editor)}; set EDITOR or VISUAL to change it`,
  });
}

function toSaveError(error: unknown, key: string, path: string): unknown {
  if (!(error instanceof MokvError)) return error;
  const isConflict = error.code === 'CONDITION_FAILED';
  const message = isConflict ? `${quoted(key)} was modified concurrently` : error.message;
  return wrapError(error, { message, hint: `your changes are saved in ${path}` });
}
