import { createReadStream, createWriteStream } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { MokvError } from '../../shared/errors.ts';
import { fileErrorOf } from '../../shared/file-error.ts';
import { limits as storeLimits } from '../../shared/size-limits.ts';
import { decodeLines, decodeText, withLineFeeds } from '../../shared/text.ts';
import type { CommandContext } from '../command-context.ts';
import { checkText } from './key-argument.ts';

const limits = {
  /** The length of a document that is parsed as a whole. */
  documentCharsMax: 32 * 1024 * 1024,
  /** Enough to tell the format of a file. */
  headBytes: 64,
} as const;

export type InputContext = Pick<CommandContext, 'stdin' | 'signal'>;

export interface InputLine {
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

/**
 * Reads the lines of a file, or of stdin if the file is `-` or undefined. Skips blank lines and comments. A CR ends a
 * line, too, unless `isInQuotes` says so of the text before it.
 */
export async function* readLines(
  context: InputContext,
  file: string | undefined,
  isInQuotes: (text: string) => boolean = () => false,
): AsyncGenerator<InputLine, void, void> {
  let number = 1;
  let text = '';
  for await (const lines of linesOf(context, file)) {
    for (const line of lines) {
      text += line;
      if (line.endsWith('\r') && isInQuotes(text)) continue;
      if (isContent(text)) yield { number, text: text.replace(/\r?\n$|\r$/, '') };
      number += 1;
      text = '';
    }
  }
  if (text !== '') yield { number, text };
}

/** Decodes a file or stdin. Yields the lines that each chunk completes, with their ends. */
export function linesOf(
  context: InputContext,
  file: string | undefined,
  how: { readonly isInPieces?: boolean; readonly isVerbatim?: boolean } = {},
): AsyncIterable<readonly string[]> {
  return decodeLines(bytesOf(context, file), { name: nameOf(file), code: 'USAGE', ...how });
}

/** Reads a whole file, or stdin if the file is `-` or undefined. */
export async function readDocument(
  context: InputContext,
  file: string | undefined,
  { isVerbatim } = { isVerbatim: true },
): Promise<string> {
  let text = '';
  const name = nameOf(file);
  for await (const lines of linesOf(context, file, { isVerbatim })) {
    text += lines.join('');
    if (text.length > limits.documentCharsMax) {
      throw new MokvError('USAGE', `${name} is longer than ${limits.documentCharsMax} characters`);
    }
  }
  return withLineFeeds(text);
}

function nameOf(file: string | undefined): string {
  return file === undefined || file === '-' ? 'stdin' : file;
}

function isContent(line: string): boolean {
  return !/^\s*(#|$)/.test(line);
}

async function* bytesOf(
  context: InputContext,
  file: string | undefined,
): AsyncGenerator<string | Uint8Array, void, void> {
  const stream =
    file === undefined || file === '-' ? stdinOf(context, file) : createReadStream(file);
  try {
    yield* chunksOf(stream, context.signal);
  } catch (error) {
    throw error instanceof MokvError ? error : fileErrorOf(error, 'read', nameOf(file));
  }
}

/** Yields the chunks of a stream. Throws CANCELLED when the command is interrupted. */
async function* chunksOf(
  stream: Readable,
  signal: AbortSignal,
): AsyncGenerator<string | Uint8Array, void, void> {
  const stop = (): unknown => stream.destroy(new MokvError('CANCELLED', 'interrupted'));
  signal.addEventListener('abort', stop, { once: true });
  try {
    yield* stream;
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

function stdinOf({ stdin }: InputContext, file: string | undefined): Readable {
  if (file === undefined && stdin.isTTY) {
    throw new MokvError('USAGE', 'there is no input, and stdin is a terminal', {
      hint: 'name a file, or give - to type it here',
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

/**
 * Reads the value to write. `-` or no argument means stdin, `@file` a file, `@@x` the text `@x`; any other argument,
 * and any argument after `--`, is the value itself.
 */
export async function readValue(source: InputContext, input: ValueInput): Promise<Uint8Array> {
  const bytes = await rawValue(source, input);
  const value = input.isBase64 ? decodeBase64(bytes) : bytes;
  if (value.length > storeLimits.valueBytesMax) throw valueTooLong();
  return value;
}

async function rawValue(
  source: InputContext,
  { argument, isLiteral }: ValueInput,
): Promise<Buffer> {
  if (argument === undefined || (argument === '-' && !isLiteral)) return readStdin(source);
  if (isLiteral || !argument.startsWith('@')) return Buffer.from(checkText('the value', argument));
  if (argument.startsWith('@@')) return Buffer.from(checkText('the value', argument.slice(1)));
  return readFileValue(argument.slice(1), source.signal);
}

async function readStdin({ stdin, signal }: InputContext): Promise<Buffer> {
  if (stdin.isTTY) {
    throw new MokvError('USAGE', 'there is no value, and stdin is a terminal', {
      hint: 'give it as in: mokv set KEY VALUE, mokv set KEY @file, or mokv set KEY < file',
    });
  }
  return collect(stdin, signal);
}

async function readFileValue(file: string, signal: AbortSignal): Promise<Buffer> {
  try {
    return await collect(createReadStream(file), signal);
  } catch (error) {
    if (error instanceof MokvError) throw error;
    throw unreadable(file, error);
  }
}

function unreadable(file: string, error: unknown): MokvError {
  const { message } = fileErrorOf(error, 'read', file);
  return new MokvError('USAGE', message, {
    hint: `a value that starts with @ names a file; for the text itself write @@${file}`,
    cause: error,
  });
}

/** Reads the whole stream. Throws if it is longer than the longest value in Base64. */
async function collect(stream: Readable, signal: AbortSignal): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of chunksOf(stream, signal)) {
    const bytes = Buffer.from(chunk);
    sizeBytes += bytes.length;
    if (sizeBytes > 2 * storeLimits.valueBytesMax) throw valueTooLong();
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

function decodeBase64(bytes: Buffer): Buffer {
  const compact = textOf(bytes).replace(/\s/g, '');
  if (/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/.test(compact)) {
    return Buffer.from(compact, 'base64');
  }
  throw new MokvError('USAGE', 'the value is not Base64', {
    hint: 'leave out --base64 for plain text',
  });
}

/** For bytes that are not text, returns a character that Base64 does not have. */
function textOf(bytes: Buffer): string {
  try {
    return decodeText(bytes, 'the value');
  } catch {
    return '\uFFFD';
  }
}

function valueTooLong(): MokvError {
  return new MokvError('USAGE', 'the value is too long', {
    hint: `a value has at most ${storeLimits.valueBytesMax} bytes`,
  });
}

/**
 * Copies stdin to a temporary file that only this user can read, and passes its path to `use`. `checkHead` sees the
 * first bytes, so that an endless stream of something else does not fill the disk.
 */
export async function withSpooledStdin<Result>(
  { stdin, signal }: CommandContext,
  checkHead: (head: Buffer) => void,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  if (stdin.isTTY) {
    throw new MokvError('USAGE', 'there is nothing to read, stdin is a terminal', {
      hint: 'name a file, or pipe one in',
    });
  }
  const directory = await mkdtemp(join(tmpdir(), 'mokv-stdin-'));
  const path = join(directory, 'data');
  try {
    const file = createWriteStream(path, { mode: 0o600 });
    await pipeline(stdin, (chunks) => withHeadChecked(chunks, checkHead), file, { signal }).catch(
      (error) => {
        throw error instanceof MokvError ? error : fileErrorOf(error, 'write', path);
      },
    );
    return await use(path);
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function* withHeadChecked(
  chunks: AsyncIterable<string | Uint8Array>,
  check: (head: Buffer) => void,
) {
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
