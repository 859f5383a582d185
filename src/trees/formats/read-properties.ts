import { isUtf8 } from 'node:buffer';
import { parseLines } from 'dot-properties';
import { malformedInputError } from '../../shared/failures.ts';
import { type Input, readChunks, readText } from '../../shared/files/input.ts';
import { describeUnpairedSurrogate, encodingOf, positionAt } from '../../shared/formats/text.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { FileContent } from './file-content.ts';
import { type FileOptions, selectDocuments } from './file-format.ts';

export const limits = {
  /** Maximum file size in characters. It bounds memory use, since the parser doesn't stream. */
  charsMax: 4 * 1024 * 1024,
} as const;

type Properties = Map<string, string>;

/**
 * Reads a Java .properties file. Dots in names are not converted to slashes: files often set both `log.level` and
 * `log.level.web`, which would make `log/level` both a key and a folder.
 */
export async function readProperties(
  input: Input,
  options: FileOptions,
  content: FileContent,
): Promise<void> {
  const bytes = Buffer.concat(await readChunks(input, limits.charsMax));
  // Fall back to ISO-8859-1, as Java resource bundles do, unless a BOM names the encoding.
  const hasBom = encodingOf(bytes) !== 'utf-8' || bytes.toString('utf8', 0, 3) === '\uFEFF';
  const isLatin1 = !hasBom && !isUtf8(bytes) && !bytes.includes(0);
  if (isLatin1) content.notes.push('the file is not valid UTF-8, so it is read as ISO-8859-1');
  const chunks = [isLatin1 ? Buffer.from(bytes.toString('latin1')) : bytes];
  const text = await readText({ ...input, chunks });
  const documents = parseDocuments(text.replaceAll('\r\n', '\n'), content);
  for (const [name, value] of merge(selectDocuments(documents, options))) {
    const defect = describeUnpairedSurrogate(`${name}=${value}`);
    if (defect !== undefined) throw malformedInputError(quoted(name), defect);
    if (value === '') content.setBlank(name);
    else content.set(name, value);
    for (const { index } of name.matchAll(/\[0\]/g)) content.addList(name.slice(0, index + 1));
  }
}

/** Spring separates documents with `#---` or `!---`. */
function parseDocuments(text: string, content: FileContent): Properties[] {
  checkEscapes(text);
  const documents: Properties[] = [];
  let current: Properties = new Map();
  let keys = 0;
  for (const line of parseLines(text)) {
    if (typeof line === 'string') {
      if (/^[#!]---\s*$/.test(line)) current = new Map();
      continue;
    }
    const [name = '', value = ''] = line;
    if (current.size === 0) documents.push(current);
    if (current.has(name)) content.noteRepeated(name);
    else keys += 1;
    content.checkCount(keys);
    current.set(name, value);
  }
  return documents;
}

/** Rejects invalid Unicode escapes such as `C:\users`, as Java does. The parser would silently drop the backslash. */
function checkEscapes(text: string): void {
  for (const { 1: invalid, index } of text.matchAll(
    /^[ \t\f]*[#!].*|(\\u(?![\da-fA-F]{4}))|\\[\\\n]/gm,
  )) {
    if (invalid === undefined) continue;
    throw malformedInputError(
      `line ${positionAt(text, index).line}`,
      '\\u needs four hex digits',
      'escape a literal backslash as \\\\',
    );
  }
}

/** Merges documents as Spring does: a list in a later document replaces the entire earlier list. */
function merge(documents: readonly Properties[]): [name: string, value: string][] {
  const rootOf = (name: string): string => name.replace(/\[\d+\].*/s, '');
  const owners = new Map<string, Properties>();
  for (const document of documents)
    for (const name of document.keys()) owners.set(rootOf(name), document);
  return documents.flatMap((document) =>
    [...document].filter(([name]) => owners.get(rootOf(name)) === document),
  );
}
