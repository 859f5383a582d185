import { type AST, getStaticTOMLValue, ParseError, parseTOML } from 'toml-eslint-parser';
import { isStackOverflow, MokvError } from '../../shared/errors.ts';
import { malformedInputError } from '../../shared/failures.ts';
import { type Input, readText } from '../../shared/files/input.ts';
import type { DocumentPath, FileContent } from './file-content.ts';

export const limits = {
  /** Maximum file size in characters. It bounds memory use: the syntax tree needs up to 500 bytes per character. */
  charsMax: 1024 * 1024,
} as const;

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
    content.addMarkers();
  } catch (error) {
    if (error instanceof ParseError) {
      const where = `invalid TOML at line ${error.lineNumber}, column ${error.column + 1}`;
      const hint = 'if the input is not TOML, select its format with --format';
      throw malformedInputError(where, error, hint);
    }
    if (!isStackOverflow(error)) throw error;
    const what = 'the TOML is nested too deeply, or has a string of over 100000 characters';
    const hint = "store a large value with 'mokv set KEY @file'";
    throw new MokvError('USAGE', what, { hint, cause: error });
  }
}

function addTable(content: FileContent, { resolvedKey, body }: AST.TOMLTable): void {
  content.addFolder(resolvedKey, 'map');
  addPairs(content, resolvedKey, body);
}

function addPairs(
  content: FileContent,
  path: DocumentPath,
  pairs: readonly AST.TOMLKeyValue[],
): void {
  for (const { key, value } of pairs)
    addNode(content, [...path, ...getStaticTOMLValue(key)], value);
}

function addNode(content: FileContent, path: DocumentPath, node: AST.TOMLContentNode): void {
  if (node.type === 'TOMLValue') {
    // YAML has no time of day, and version 1.1 would read 17:30:00 as a number.
    const isLiteral = node.kind !== 'string' && node.kind !== 'local-time';
    content.setScalar(content.addLeaf(path), formatValue(node), isLiteral);
  } else if (node.type === 'TOMLInlineTable') {
    content.addFolder(path, 'map');
    addPairs(content, path, node.body);
  } else {
    content.addFolder(path, 'list');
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
