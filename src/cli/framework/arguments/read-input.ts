import { createReadStream } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { onAbort } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { shownSecretPath, toReadError } from '../../../shared/files/file-error.ts';
import {
  documentCharsMax,
  type Input,
  type InputLine,
  readLineBatches,
  readText,
} from '../../../shared/files/input.ts';
import {
  createTemporaryDirectory,
  rethrowTemporaryError,
} from '../../../shared/files/temporary-directory.ts';
import { decodeText } from '../../../shared/formats/text.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { checkText } from '../../../shared/keys/check-key.ts';
import { limits as storeLimits } from '../../../shared/keys/size-limits.ts';
import { argument } from './flags.ts';

const limits = {
  /** Enough bytes to detect a file's format. */
  headBytes: 64,
} as const;

export interface InputContext {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly signal: AbortSignal;
}

/**
 * Reads lines from a file, or from stdin if the file is `-` or undefined. Skips blank lines and comments. A bare CR
 * also ends a line, unless `openQuote` reports that it is inside quotes.
 */
export async function* readLines(
  context: InputContext,
  file: string | undefined,
  openQuote: (text: string) => string | undefined = () => undefined,
): AsyncGenerator<InputLine, void, void> {
  let number = 1;
  let parts = 0;
  let quote: string | undefined;
  let text = '';
  for await (const lines of readLineBatches(openInput(context, file))) {
    for (const line of lines) {
      text += line;
      parts += 1;
      checkMultilineCommand(text.length, parts);
      quote = line.endsWith('\r') ? openQuote(`${quote ?? ''}${line}`) : undefined;
      if (quote !== undefined) continue;
      if (isContent(text)) yield { number, text: text.replace(/\r?\n$|\r$/, '') };
      number += 1;
      text = '';
      parts = 0;
    }
  }
  if (text !== '') yield { number, text };
}

/** Limits the size of a batch or script command that spans several lines because of an open quote or a backslash. */
export function checkMultilineCommand(chars: number, lines: number): void {
  if (chars <= documentCharsMax && lines <= storeLimits.recordPartsMax) return;
  throw new MokvError(
    'USAGE',
    `unterminated quote: the command exceeds ${documentCharsMax} characters or ${storeLimits.recordPartsMax} lines`,
  );
}

/** Reads a whole file, or stdin if the file is `-` or undefined. */
export function readDocument(
  context: InputContext,
  file: string | undefined,
  { isVerbatim } = { isVerbatim: true },
): Promise<string> {
  return readText(openInput(context, file), { isVerbatim });
}

function isContent(line: string): boolean {
  return !/^\s*(#|$)/.test(line);
}

/** Returns a file, or stdin if the file is `-` or undefined. Nothing is opened until the input is read. */
export function openInput(context: InputContext, file: string | undefined): Input {
  const path = file === '-' ? undefined : file;
  const name = path ?? 'stdin';
  async function* chunks() {
    const stream = path === undefined ? stdinOf(context, file) : createReadStream(path);
    try {
      yield* streamChunks(stream, context.signal);
    } catch (error) {
      throw toReadError(error, name);
    }
  }
  return { name, path, chunks: chunks() };
}

/** Yields the chunks of a stream. Throws CANCELLED when the command is interrupted. */
async function* streamChunks(
  stream: Readable,
  signal: AbortSignal,
): AsyncGenerator<string | Uint8Array, void, void> {
  // The error ends the iteration, which destroys the stream. `destroy` alone would wait for a blocked read of a pipe.
  using _ = onAbort(signal, () => stream.emit('error', new MokvError('CANCELLED', 'interrupted')));
  yield* stream;
}

function stdinOf({ stdin }: InputContext, file: string | undefined): Readable {
  if (file === undefined && stdin.isTTY) {
    throw new MokvError('USAGE', 'no input given, and stdin is a terminal', {
      hint: 'specify a file, or pass - to read from the terminal',
    });
  }
  return stdin;
}

export interface ValueInput {
  /** The VALUE argument, if given. */
  readonly argument: string | undefined;
  /** Whether the argument came after `--`. */
  readonly isLiteral: boolean;
  /** Whether the input is Base64 text. */
  readonly isBase64: boolean;
}

/** The argument that `readValue` reads. The REPL completes file names after its `@`. */
export const valueArgument = argument(
  '[value]',
  'value to write, or @file; reads stdin if omitted or -; use @@x for a literal @x',
);

/**
 * Reads the value to write. `-` or no argument means stdin, `@file` a file, `@@x` the text `@x`; any other argument,
 * and any argument after `--`, is the value itself.
 */
export async function readValue(source: InputContext, input: ValueInput): Promise<Uint8Array> {
  const bytes = await rawValue(source, input);
  const value = input.isBase64 ? decodeBase64(bytes) : bytes;
  if (value.length > storeLimits.valueBytesMax) throw valueTooLongError();
  return value;
}

/** Whether the argument holds the value, instead of naming stdin or a file. */
export function isInline({ argument, isLiteral }: ValueInput): boolean {
  return argument !== undefined && (isLiteral || !/^(-$|@(?!@))/.test(argument));
}

async function rawValue(source: InputContext, input: ValueInput): Promise<Buffer> {
  const { argument = '-', isLiteral } = input;
  if (isInline(input))
    return Buffer.from(checkText('the value', isLiteral ? argument : argument.replace(/^@/, '')));
  return argument === '-' ? readStdin(source) : readFileValue(argument.slice(1), source.signal);
}

async function readStdin({ stdin, signal }: InputContext): Promise<Buffer> {
  if (stdin.isTTY) {
    throw new MokvError('USAGE', 'no value given, and stdin is a terminal', {
      hint: "use 'mokv set KEY VALUE' or 'mokv set KEY @FILE'",
    });
  }
  return collect(stdin, signal);
}

async function readFileValue(file: string, signal: AbortSignal): Promise<Buffer> {
  try {
    return await collect(createReadStream(file), signal);
  } catch (error) {
    if (error instanceof MokvError) throw error;
    throw valueFileError(error, file);
  }
}

function valueFileError(error: unknown, file: string): MokvError {
  const cause = toReadError(error, file, true);
  const hint = `a value that starts with @ is read from a file; for literal text, use @@${shownSecretPath(file) === file ? file : 'TEXT'}`;
  return new MokvError('USAGE', cause.message, { hint, cause });
}

/** Reads the whole stream. Throws once it is too long to be a valid value, even allowing for Base64 encoding. */
async function collect(stream: Readable, signal: AbortSignal): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of streamChunks(stream, signal)) {
    const bytes = Buffer.from(chunk);
    sizeBytes += bytes.length;
    if (sizeBytes > 2 * storeLimits.valueBytesMax) throw valueTooLongError();
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

function decodeBase64(bytes: Buffer): Buffer {
  try {
    return bufferOf(Uint8Array.fromBase64(decodeText(bytes, 'the value')));
  } catch (cause) {
    const hint = 'omit --base64 for plain text';
    throw new MokvError('USAGE', 'the value is not valid Base64', { hint, cause });
  }
}

function valueTooLongError(): MokvError {
  return new MokvError('USAGE', 'the value is too long', {
    hint: `values are limited to ${storeLimits.valueBytesMax} bytes`,
  });
}

/**
 * Copies a stream, or stdin for `-`, to a temporary file that only this user can read, and passes its path to `use`.
 * `checkHead` validates the first bytes, so that an endless stream in the wrong format can't fill the disk.
 */
export async function withSpooledInput<Result>(
  context: InputContext,
  file: string,
  checkHead: (head: Buffer) => void,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  if (file === '-' && context.stdin.isTTY) {
    throw new MokvError('USAGE', 'no input given, and stdin is a terminal', {
      hint: 'specify a file, or pipe one to stdin from your shell',
    });
  }
  const directory = await createTemporaryDirectory('mokv-stdin-');
  const path = join(directory, 'data');
  try {
    const chunks = withHeadChecked(openInput(context, file).chunks, checkHead);
    await writeFile(path, chunks, { mode: 0o600 }).catch(rethrowTemporaryError(path));
    return await use(path);
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function* withHeadChecked(chunks: Input['chunks'], check: (head: Buffer) => void) {
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of chunks) {
    head &&= Buffer.concat([head, Buffer.from(chunk)]);
    if (head !== undefined && head.length >= limits.headBytes) {
      check(head);
      head = undefined;
    }
    yield chunk;
  }
  if (head !== undefined) check(head);
}
