import { type AST, getStaticTOMLValue, ParseError, parseTOML } from 'toml-eslint-parser';
import { malformedInputError } from '../../shared/failures.ts';
import { type Input, readText } from '../../shared/files/input.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { foldersOf } from './empty-keys.ts';
import type { FileContent } from './file-content.ts';

export const limits = {
  /** Maximum file size in characters. It bounds memory use: the syntax tree needs up to 500 bytes per character. */
  charsMax: 1024 * 1024,
} as const;

type Path = readonly (string | number)[];

/** Reads TOML. Tables and arrays become folders. */
export async function readToml(input: Input, content: FileContent): Promise<void> {
  const text = await readText(input, { charsMax: limits.charsMax });
  // Reject huge arrays before parsing. Estimate the key count as half the number of commas, since some commas may be
  // inside strings.
  content.checkCount(text.split(',').length / 2);
  try {
    const [root] = parseTOML(text.replaceAll('\r\n', '\n'), { tomlVersion: '1.1' }).body;
    for (const node of root.body) {
      if (node.type === 'TOMLKeyValue') addPairs(content, [], [node]);
      else addTable(content, node);
    }
    noteEmptyTables(content, root);
  } catch (error) {
    if (error instanceof ParseError) {
      const where = `invalid TOML at line ${error.lineNumber}, column ${error.column + 1}`;
      const hint = 'if the input is not TOML, select its format with --format';
      throw malformedInputError(where, error, hint);
    }
    if (!(error instanceof RangeError)) throw error;
    // Deep nesting and very long strings both overflow the parser's stack.
    throw malformedInputError(
      'the TOML is nested too deeply, or has a string of over 100000 characters',
      error,
      "store a large value with 'mokv set KEY @file'",
    );
  }
}

function addTable(content: FileContent, { kind, resolvedKey, body }: AST.TOMLTable): void {
  checkKey(`${resolvedKey.join('/')}/`);
  if (kind === 'array') content.addList(`${resolvedKey.slice(0, -1).join('/')}/`);
  addPairs(content, resolvedKey, body);
}

/** Warns about tables that have neither key-value pairs nor subtables. */
function noteEmptyTables(content: FileContent, root: AST.TOMLTopLevelTable): void {
  const tables = root.body.filter((node) => node.type === 'TOMLTable');
  const parents = new Set(tables.flatMap(({ resolvedKey }) => foldersOf(resolvedKey.join('/'))));
  for (const { resolvedKey, body } of tables) {
    if (body.length === 0 && !parents.has(`${resolvedKey.join('/')}/`))
      content.addEmptyCollection(resolvedKey);
  }
}

function addPairs(content: FileContent, path: Path, pairs: readonly AST.TOMLKeyValue[]): void {
  for (const { key, value } of pairs)
    addNode(content, [...path, ...getStaticTOMLValue(key)], value);
}

function addNode(content: FileContent, path: Path, node: AST.TOMLContentNode): void {
  if (node.type === 'TOMLValue') {
    content.setScalar(content.addLeaf(path), formatValue(node), node.kind !== 'string');
  } else if (node.type === 'TOMLInlineTable') {
    if (node.body.length === 0) content.addEmptyCollection(path);
    addPairs(content, path, node.body);
  } else {
    content.addList(checkKey(`${path.join('/')}/`));
    if (node.elements.length === 0) content.addEmptyCollection(path);
    for (const [index, element] of node.elements.entries())
      addNode(content, [...path, index], element);
  }
}

/** Floats and dates keep their source text: JavaScript would turn 1.0 into 1, and drop offsets and microseconds. */
function formatValue(node: AST.TOMLValue): string {
  if (node.kind === 'integer') return String(node.bigint);
  if (node.kind === 'float') return node.number;
  return 'datetime' in node ? node.datetime : String(node.value);
}
