import { MokvError } from '../../shared/errors.ts';
import { type Input, type InputLine, readLineBatches } from '../../shared/files/input.ts';
import { JsonScanner } from '../../shared/formats/json-scanner.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';

const limits = { recordCharsMax: 32 * 1024 * 1024 } as const;

const content = /[^\s,]/g;
const marks = /["{}[]/g;

/**
 * The last line of a failed export. Its first fields make `apply` recognize an export even if it is the only line, and
 * every release rejects a record without a value. The key keeps a `jq` filter from failing before it passes the record on.
 */
export const failedExportRecord =
  '{"key":"","rev":0,"create_rev":0,"error":"this export is incomplete"}';

export interface JsonRecord extends InputLine {
  readonly isInArray: boolean;
}

/** Records come in batches, because an `await` for each would cost more than parsing it. */
export type RecordBatches = AsyncIterable<Iterable<JsonRecord>>;

/**
 * Streams the objects in a JSON file with their starting line numbers. Objects may be one per line, pretty-printed, or
 * in an array. Only one object is buffered at a time, so the file size is unlimited. Any other text is yielded
 * unchanged for the parser to reject. Each batch is split as it is read, so that errors come in the order of the file.
 */
export async function* readJsonRecords(input: Input): RecordBatches {
  const splitter = new RecordSplitter();
  for await (const pieces of readLineBatches(input, { isInPieces: true }))
    yield pieces.values().flatMap((piece) => splitter.push(piece));
  splitter.finish();
}

/** Throws at `failedExportRecord`, even if a script has reformatted it. Quotes in a value are escaped, so none matches. */
export function rejectFailedExport({ number, text }: JsonRecord): void {
  if (!/"error":\s*"this export is incomplete"/.test(text)) return;
  throw new MokvError('USAGE', `line ${number}: the export failed here, so it is incomplete`, {
    hint: 'fix the error that the export reported, and run it again; to use only the keys before this line, delete it',
  });
}

export function* splitJsonRecords(text: string): Generator<JsonRecord, void, void> {
  const splitter = new RecordSplitter();
  for (const [line] of text.matchAll(/[^\n]*\n|[^\n]+/g)) yield* splitter.push(line);
  splitter.finish();
}

interface OpenRecord {
  readonly number: number;
  text: string;
  depth: number;
  /** The number of lines, strings and brackets read in this record. Used to reject a record that is never closed. */
  parts: number;
}

/**
 * Splits JSON text into records. If the text is an etcd range response, yields each element of its `kvs` array as a
 * record, and then the rest of the response with an empty `kvs`.
 */
class RecordSplitter {
  #number = 1;
  #record: OpenRecord | undefined;
  #list: { readonly number: number; readonly enclosing: OpenRecord | undefined } | undefined;
  /** An incomplete string literal that continues in the next chunk of input. */
  #rest = '';

  /** Consumes a line, or one piece of a long line. */
  *push(piece: string): Generator<JsonRecord, void, void> {
    const text = this.#rest + piece;
    const endsLine = /[\r\n]/.test(text.slice(-1));
    this.#rest = '';
    for (let at = 0; at < text.length;) {
      at = this.#record ? this.#readWithin(this.#record, text, at) : this.#readBetween(text, at);
      const record = this.#record;
      if (record?.depth === 0) {
        this.#record = undefined;
        yield { number: record.number, text: record.text, isInArray: this.#list !== undefined };
      }
    }
    if (endsLine && this.#rest !== '') throw lineError(this.#number, 'unterminated string');
    if ((this.#record?.text.length ?? 0) + this.#rest.length > limits.recordCharsMax) {
      throw this.#unclosedError(`within ${limits.recordCharsMax} characters`);
    }
    if (endsLine) this.#number += 1;
  }

  finish(): void {
    if (this.#record ?? this.#list)
      throw this.#unclosedError('before the end of the file, which may be truncated');
  }

  /** Consumes the next token between records and returns the offset after it. */
  #readBetween(text: string, from: number): number {
    content.lastIndex = from;
    const at = content.test(text) ? content.lastIndex - 1 : text.length;
    const character = text.charAt(at);
    if (character === '' || character === '#' || text.startsWith('//', at)) return text.length;
    if (character === '[' && this.#list === undefined) {
      this.#list = { number: this.#number, enclosing: undefined };
      return at + 1;
    }
    if (character === ']' && this.#list !== undefined) {
      this.#record = this.#list.enclosing;
      this.#list = undefined;
      return this.#record ? at : at + 1;
    }
    const isOpen = character === '{' && !isWholeObject(text);
    const end = isOpen ? at + 1 : text.length;
    this.#record = {
      number: this.#number,
      text: text.slice(at, end).trimEnd(),
      depth: isOpen ? 1 : 0,
      parts: 0,
    };
    return end;
  }

  /** Reads until the record ends, the text ends, or etcd's `kvs` array starts. Returns the offset reached. */
  #readWithin(record: OpenRecord, text: string, from: number): number {
    const scanner = new JsonScanner(text, marks, from);
    do {
      this.#countPart(record);
      if (!scanner.next() || scanner.openString) {
        if (scanner.openString) this.#rest = scanner.token;
        record.text += text.slice(from, text.length - this.#rest.length);
        return text.length;
      }
      const { mark, end } = scanner;
      if (mark === '{') record.depth += 1;
      else if (mark === '}') record.depth -= 1;
      else if (mark === '[' && this.#opensList(record, text.slice(from, end))) break;
    } while (record.depth > 0);
    record.text += text.slice(from, scanner.end);
    return scanner.end;
  }

  #countPart(record: OpenRecord): void {
    record.parts += 1;
    if (record.parts > sizes.recordPartsMax)
      throw this.#unclosedError(`within ${sizes.recordPartsMax} lines and tokens`);
  }

  #opensList(record: OpenRecord, latest: string): boolean {
    if (this.#list !== undefined || record.depth !== 1) return false;
    if (!/"kvs"\s*:\s*\[$/.test(record.text.slice(-100) + latest.slice(-100))) return false;
    if (/"key"\s*:/.test(record.text + latest)) return false;
    this.#list = { number: this.#number, enclosing: record };
    this.#record = undefined;
    return true;
  }

  #unclosedError(where: string): MokvError {
    const number = (this.#record ?? this.#list)?.number ?? this.#number;
    return lineError(
      number,
      `the ${this.#record ? 'object' : 'array'} that starts here is not closed ${where}`,
    );
  }
}

/** Fast path for the common case: a line with one flat object and no escapes doesn't need to be scanned. */
function isWholeObject(line: string): boolean {
  return /^\{[^"{}[]*(?:"[^"\\]*"[^"{}[]*){0,100}\}\r?\n$/.test(line);
}

function lineError(number: number, what: string): MokvError {
  return new MokvError('USAGE', `line ${number}: ${what}`);
}
