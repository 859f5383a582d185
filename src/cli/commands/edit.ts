import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { isatty } from 'node:tty';
import type { Condition } from '../../client/kv-api.ts';
import { hintOf, MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import { checkPrivateDirectory } from '../../shared/files/private-mode.ts';
import { readSmallFile } from '../../shared/files/small-file.ts';
import { rethrowTemporaryError } from '../../shared/files/temporary-directory.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withCtrlCIntercepted } from '../../supervisor/process/intercept-signal.ts';
import { runChild } from '../../supervisor/process/run-child.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { valueDiff } from '../../terminal/value-diff.ts';
import { findJsonDefect } from '../../terminal/value-lines.ts';
import { findGuardError } from '../../trees/plan/check-guards.ts';
import { checkNewKey, folderHint } from '../advice/folder-hint.ts';
import { offer } from '../framework/arguments/confirm.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import { revealFlag } from '../framework/arguments/reveal-flag.ts';
import { noteFlag } from '../framework/arguments/write-options.ts';
import { type CommandContext, defineCommand, type Run } from '../framework/command-context.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { maskerOf } from '../framework/output/masking.ts';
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
import { asMokvError } from '../framework/report-error.ts';
import { canAsk, checkSafety } from '../framework/safety.ts';
import { withTreeContext } from './shared/trees/tree-context.ts';

const flags = [
  flag('--allow-empty', 'save an emptied value'),
  flag('--no-validate', 'save a JSON or YAML document even if it is no longer valid'),
  noteFlag,
  revealFlag,
];

export const command = defineCommand({
  sentence: 'Edit a value in your editor, failing if it is modified concurrently.',
  examples: ['mokv edit cfg/a', 'EDITOR=nano mokv edit cfg/a'],
  exitCodes: [0, 1, 2, 4, 5, 6, 7, 9],
  notes:
    'If your changes cannot be saved, they are kept in a private file, and its path is printed.',
  arguments: [argument('<key>', 'key to edit or create')],
  flags,
  traits: { shows: 'listing' },
  schema: ({ z, keySchema, revisionSchema }) =>
    z.object({
      key: keySchema,
      rev: revisionSchema,
      created: z.boolean().describe('whether the key was created'),
    }),
  action: (run, key: string) => editKey(run, checkKey(key)),
});

const suggest = (folder: string) => sh`mokv list ${folder}`;

/** Opens a copy of the value in an editor and saves it with compare-and-swap. */
async function editKey(run: Run<typeof flags>, key: string): Promise<void> {
  const before = await readOriginal(run, key);
  const saved = await withCopy(run, key, before.value, async (path) => {
    const value = await editValue(run, key, before, path);
    if (Buffer.compare(value, before.value) === 0) return undefined;
    const result = await withClient(run, (client, call) =>
      client.set(key, value, { ...call, condition: before.condition, keepTtl: true }),
    ).catch((error: unknown) => {
      const cause = asMokvError(error);
      const isConflict = cause.code === 'CONDITION_FAILED';
      const message = isConflict ? `${quoted(key)} was modified concurrently` : cause.message;
      // The path of the file is the only hint.
      throw wrapError(cause, { message, hint: '' });
    });
    return { ...result, value };
  });
  if (saved === undefined) {
    const isAbsent = before.condition.type === 'absent';
    const note = isAbsent ? `${quoted(key)} was not created` : 'the value was not changed';
    const hintRequest = { keys: isAbsent ? [key] : [], suggest };
    const hint = await withClient(run, (client, call) =>
      folderHint(run, client, call, hintRequest),
    );
    return printWarning(run, note, hint);
  }
  const { revision, created, value } = saved;
  await printDiff(run, key, before, value);
  await printResult(run, {
    text: formatWriteResult(revision),
    record: { key, rev: revision, created },
  });
  if (created) await printNote(run, `created ${quoted(key)}`);
}

/** Runs `use` on a private temporary file. If that fails after the file has changed, keeps it and reports its path. */
async function withCopy<Result>(
  run: Run,
  key: string,
  value: Uint8Array,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  await checkPrivateDirectory(tmpdir());
  const directory = await mkdtemp(join(tmpdir(), 'mokv-edit-')).catch(
    rethrowTemporaryError(tmpdir()),
  );
  const path = join(directory, fileNameOf(key));
  let [isCopied, isKept] = [false, false];
  try {
    await writeFile(path, value, { mode: 0o600 }).catch(rethrowTemporaryError(path));
    isCopied = true;
    return await use(path);
  } catch (error) {
    const hint = isCopied ? await locateChanges(path, value) : undefined;
    if (hint === undefined) throw error;
    isKept = true;
    const cause = asMokvError(error);
    // The error report omits an interruption, and replaces the hint of a write whose outcome is unknown.
    if (run.signal.aborted || cause.requestId) {
      const note = run.signal.aborted ? 'interrupted' : 'the value may not have been saved';
      await write(run.stderr, formatStderrMessage(note, hint));
      throw error;
    }
    throw wrapError(cause, { hint: cause.hint ? advice`${hintOf(cause)}; ${hint}` : hint });
  } finally {
    if (!isKept) await rm(directory, { recursive: true, force: true });
  }
}

/** Runs the editor until the value is safe to save, or the user accepts it as it is. */
async function editValue(
  run: Run<typeof flags>,
  key: string,
  original: OriginalValue,
  path: string,
): Promise<Uint8Array> {
  const before = original.value;
  const stored = original.condition.type === 'absent' ? undefined : original;
  for (;;) {
    await editFile(run, path);
    const { bytes } = await readSmallFile(path);
    // Without a terminal, assume that the editor is a script and keep its output byte for byte.
    const value = run.stdin.isTTY ? stripAddedNewline(before, bytes) : bytes;
    if (Buffer.compare(before, value) === 0) return value;
    const risk = await editRisk(run, key, before, value);
    const change = { key, before: stored, after: value };
    const refusal = await withTreeContext(run, (context) => findGuardError(context, [[change]]));
    const { message } = refusal ?? risk ?? {};
    if (message && canAsk(run) && (await offer(run, `${escapeLine(message)}\nEdit again?`))) {
      if (isBlank(value)) await writeFile(path, before).catch(rethrowTemporaryError(path));
      continue;
    }
    if (refusal) throw refusal;
    await checkSafety(run, risk);
    return value;
  }
}

const isBlank = (value: Uint8Array): boolean => /^\s*$/.test(Buffer.from(value).toString());

async function editRisk(
  { options }: Run<typeof flags>,
  key: string,
  before: Uint8Array,
  after: Uint8Array,
): Promise<Risk | undefined> {
  if (isBlank(before)) return undefined;
  if (isBlank(after)) {
    const message = `this erases the value of ${quoted(key)}`;
    const hint = 'if you mean it, add --allow-empty';
    return options.allowEmpty ? undefined : { check: 'empty-input', message, hint };
  }
  const defect = options.validate ? await findDefect(key, before, after) : undefined;
  if (defect === undefined) return undefined;
  const message = `${quoted(key)} is no longer valid ${defect}`;
  return { check: 'broken-json', message, hint: 'if you mean it, add --no-validate' };
}

/** Returns the format and the syntax error if the edit breaks a document. */
async function findDefect(
  key: string,
  before: Uint8Array,
  after: Uint8Array,
): Promise<string | undefined> {
  const isNamedYaml = /\.ya?ml$/i.test(key);
  const json = isNamedYaml ? undefined : findJsonDefect(before, after);
  if (json !== undefined) return `JSON: ${json}`;
  if (/\.(json|txt|md|ini|env|properties|toml)$/i.test(key)) return undefined;
  const { findYamlDefect } = await import('../../shared/formats/yaml-edit.ts');
  const yaml = findYamlDefect(`${Buffer.from(before)}`, `${Buffer.from(after)}`, isNamedYaml);
  return yaml && `YAML: ${yaml}`;
}

async function printDiff(
  run: Run<typeof flags>,
  key: string,
  before: OriginalValue,
  after: Uint8Array,
): Promise<void> {
  if (!run.stdout.isTTY || run.options.quiet || isJson(run.options.output)) return;
  const old = before.condition.type === 'absent' ? undefined : before.value;
  const shown = (await maskerOf(run, 'listing')?.change(key, old, after)) ?? [old, after];
  await writeStyledLines(run, valueDiff(shown[0], shown[1]));
}

/** Names the temp file after the key, since editors show the name and choose syntax highlighting by extension. */
function fileNameOf(key: string): string {
  return /\w[\w.-]{0,63}$/.exec(key)?.[0] ?? 'value';
}

/** Returns a hint that says where the changes to a copy of `before` are, or undefined if there are none. */
async function locateChanges(path: string, before: Uint8Array): Promise<string | undefined> {
  const isChanged = await readSmallFile(path).then(
    ({ bytes }) => !bytes.equals(before),
    (error: unknown) => !isMissingFile(error),
  );
  if (isChanged) return `your changes are saved in ${path}`;
  // An editor that was killed may have left them in a file of its own, such as vim's swap file.
  const names = await readdir(dirname(path)).catch(() => []);
  const hasOthers = names.some((name) => name !== basename(path));
  return hasOthers ? `the editor's recovery files are in ${dirname(path)}` : undefined;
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
  // An empty editor would hide that the user has named a folder.
  await checkNewKey(run, key, advice`to see its keys: ${suggest(relativeKeyPath(run, key))}`);
  return { value: new Uint8Array(0), condition: { type: 'absent' } };
}

/**
 * Opens a file in the user's editor. The editor runs through a shell, because EDITOR and VISUAL may contain flags.
 *
 * Ctrl-C is sent to all foreground processes but is meant for the editor, so mokv and the shell ignore it. Both also
 * wait for the editor after SIGTERM, so it isn't left attached to the terminal. Without a terminal, the editor is a
 * script and is interrupted normally.
 */
async function editFile(
  { environment, signal, host }: CommandContext,
  path: string,
): Promise<void> {
  const editor = environment.visual ?? environment.editor ?? 'vi';
  const sh = (script: string): Promise<number> =>
    runChild({ words: ['/bin/sh', '-c', script, 'sh', path] }, signal);
  const edit = (): Promise<number> =>
    isatty(0)
      ? withCtrlCIntercepted(() => sh(`trap : INT TERM; ${editor} "$1"`))
      : sh(`${editor} "$1"`);
  const code = await (host.name !== 'shell' && host.lend ? host.lend(edit) : edit());
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (code === 0) return;
  throw new MokvError('CANCELLED', `the editor exited with code ${code}; nothing was changed`, {
    hint: `the editor was ${quoted(editor)}; set EDITOR or VISUAL to change it`,
  });
}
