import { TextDecoder } from 'node:util';
import { MokvError } from '../errors.ts';
import { decodeLines, encodingOf, rejectEtcdDatabase, withLineFeeds } from '../formats/text.ts';

/** Maximum length of a document that is parsed in one piece. */
export const documentCharsMax = 32 * 1024 * 1024;

/** A file or a stream that can be read once. */
export interface Input {
  /** Identifies the input in messages. */
  readonly name: string;
  /** Undefined for a stream. */
  readonly path?: string | undefined;
  /** What to do if it is too long. */
  readonly sizeHint?: string;
  readonly chunks: AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>;
}

export interface InputLine {
  /** The 1-based line number. */
  readonly number: number;
  readonly text: string;
}

/** Decodes the input and yields the complete lines in each chunk, including line terminators. */
export function readLineBatches(
  { name, chunks }: Input,
  how: { readonly isInPieces?: boolean; readonly isVerbatim?: boolean } = {},
): AsyncIterable<readonly string[]> {
  return decodeLines(chunks, { name, code: 'USAGE', ...how });
}

export async function readText(
  input: Input,
  { isVerbatim = true, charsMax = documentCharsMax } = {},
): Promise<string> {
  const whole = { ...input, chunks: await readChunks(input, charsMax) };
  let text = '';
  for await (const lines of readLineBatches(whole, { isVerbatim })) text += lines.join('');
  return withLineFeeds(text);
}

/** Reads the whole input without splitting it into lines, so that input beyond `charsMax` fails quickly. */
export async function readChunks(input: Input, charsMax: number): Promise<Uint8Array[]> {
  const { name, sizeHint: hint } = input;
  const chunks: Uint8Array[] = [];
  let decoder: TextDecoder | undefined;
  let chars = 0;
  for await (const chunk of input.chunks) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    if (decoder === undefined) rejectEtcdDatabase(bytes, { name, code: 'USAGE' });
    decoder ??= new TextDecoder(encodingOf(bytes));
    chars += decoder.decode(bytes, { stream: true }).length;
    if (chars > charsMax)
      throw new MokvError('USAGE', `${name} is longer than ${charsMax} characters`, { hint });
    chunks.push(bytes);
  }
  return chunks;
}
