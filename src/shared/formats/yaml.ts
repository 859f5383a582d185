import {
  Composer,
  CST,
  type Document,
  type DocumentOptions,
  type ErrorCode,
  isAlias,
  isScalar,
  Lexer,
  type ParseOptions,
  Parser,
  type SchemaOptions,
  visit,
  type YAMLError,
  YAMLParseError,
} from 'yaml';
import { MokvError } from '../errors.ts';
import { invariant } from '../invariant.ts';
import { limits as sizes } from '../keys/size-limits.ts';
import { describeUnpairedSurrogate, positionAt, type TextPosition } from './text.ts';

export const limits = {
  /** Limits memory use: the syntax tree takes a few hundred bytes per token. */
  tokensMax: 20 * sizes.fileKeysMax,
  /** Maximum length of a YAML token. It fits a value of the maximum size even if every byte is escaped. */
  tokenCharsMax: 7 * sizes.valueBytesMax,
  /** Maximum nesting depth, because the YAML library parses recursively. */
  depthMax: 500,
} as const;

export interface ParsedYaml {
  readonly document: Document.Parsed;
  readonly positionOf: (offset: number | undefined) => TextPosition;
}

type YamlOptions = ParseOptions & DocumentOptions & SchemaOptions;
type ErrorFactory = (place: TextPosition, what: string) => MokvError;
type Fail = (offset: number | undefined, what: string) => MokvError;

/** Parses a single YAML or JSON document. Throws the first error, built by the given factory. */
export function parseYamlDocument(
  text: string,
  options: YamlOptions,
  createError: ErrorFactory,
): ParsedYaml {
  const [first, second] = parseYamlStream(text, options, createError);
  if (second === undefined) return first;
  throw createError(
    second.positionOf(second.document.range[0]),
    'expected a single document, found a second one',
  );
}

/** Parses all documents. Drops empty ones, e.g. after a trailing `---`, but always returns at least one. */
export function parseYamlStream(
  text: string,
  options: YamlOptions,
  createError: ErrorFactory,
): [ParsedYaml, ...ParsedYaml[]] {
  const positionOf = (offset: number | undefined): TextPosition => positionAt(text, offset ?? 0);
  const fail: Fail = (offset, what) => createError(positionOf(offset), what);
  checkSize(text, fail);
  const composer = new Composer({ ...options, uniqueKeys: false, logLevel: 'error' });
  const parsed: ParsedYaml[] = [];
  let empty: ParsedYaml | undefined;
  for (const document of composer.compose(parseTokens(text, fail), true, text.length)) {
    if (isEmpty(document)) {
      empty ??= { document, positionOf };
      continue;
    }
    if (options.uniqueKeys !== false) addDuplicateErrors(document);
    const isSuspect =
      document.errors.length > 0 || (parsed.length === 0 && isScalar(document.contents));
    const mistake =
      (isSuspect ? findSyntaxError(document, text) : undefined) ?? findScalarError(document);
    if (mistake !== undefined) throw fail(mistake.offset, mistake.what);
    parsed.push({ document, positionOf });
  }
  const [first = empty, ...others] = parsed;
  invariant(first !== undefined, 'the YAML composer must yield at least one document');
  return [first, ...others];
}

/** The parser leaves aliases unresolved, and the library's later error would quote the alias. */
export function checkAliases(
  { document, positionOf }: ParsedYaml,
  createError: ErrorFactory,
): void {
  const anchors = new Set<string | undefined>();
  visit(document, {
    Node(_, node) {
      if (!isAlias(node)) anchors.add(node.anchor);
      else if (!anchors.has(node.source))
        throw createError(positionOf(node.range?.[0]), 'undefined alias');
    },
  });
}

/** The library's own search for duplicate keys takes quadratic time. */
function addDuplicateErrors(document: Document.Parsed): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key) || seen.size < seen.add(key.value).size) continue;
        const [at = 0] = key.range ?? [];
        document.errors.push(
          new YAMLParseError([at, at + 1], 'DUPLICATE_KEY', 'Map keys must be unique'),
        );
      }
    },
  });
}

function isEmpty({ contents, errors }: Document.Parsed): boolean {
  if (errors.length > 0) return false;
  return contents === null || (isScalar(contents) && contents.range[0] === contents.range[1]);
}

/**
 * Enforces the size limits using only the lexer, so that oversized input is rejected before a syntax tree is allocated.
 */
function checkSize(text: string, fail: Fail): void {
  if (text.length <= sizes.fileKeysMax) return;
  let tokens = 0;
  let values = 0;
  let offset = 0;
  let previous: CST.TokenType | null = null;
  for (const token of new Lexer().lex(text)) {
    const type = CST.tokenType(token);
    tokens += 1;
    values += valuesAddedBy(type, previous);
    if (type !== 'space' && type !== 'newline') previous = type;
    const excess = exceededLimit(tokens, values - 1, token.length);
    if (excess !== undefined) {
      // Report the depth instead if that is what makes the input so long.
      Array.from(parseTokens(text.slice(0, sizes.fileKeysMax), fail));
      throw limitError(fail, offset, excess);
    }
    if (token !== CST.SCALAR && token !== CST.DOCUMENT) offset += token.length;
  }
}

/**
 * Returns how a token changes the document's value count. Each scalar adds one, and a colon subtracts one because the
 * preceding scalar was a key. Empty collections and empty items also add one.
 */
function valuesAddedBy(type: CST.TokenType | null, previous: CST.TokenType | null): number {
  if (type === 'map-value-ind') return -1;
  if (type === 'comma') return Number(previous === 'comma');
  if (type === 'flow-seq-end') return Number(previous === 'flow-seq-start');
  if (type === 'flow-map-end') return Number(previous === 'flow-map-start');
  return type?.endsWith('scalar') ? 1 : 0;
}

function limitError(fail: Fail, offset: number, limit: string): MokvError {
  const { code, message } = fail(offset, `the input exceeds the limit of ${limit}`);
  return new MokvError(code, message, { hint: 'split the input into smaller parts' });
}

function exceededLimit(tokens: number, values: number, tokenChars: number): string | undefined {
  if (values > sizes.fileKeysMax) return `${sizes.fileKeysMax} keys`;
  if (tokens > limits.tokensMax) return `${limits.tokensMax} YAML tokens`;
  return tokenChars > limits.tokenCharsMax ? `${sizes.valueBytesMax} bytes per value` : undefined;
}

/** Like `Parser.parse`, but limits the depth and stops at the first error. */
function* parseTokens(text: string, fail: Fail): Generator<CST.Token, void, void> {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === 'error') return yield* parser.end();
    }
    if (parser.stack.length > limits.depthMax) {
      throw limitError(fail, parser.offset, `${limits.depthMax} levels of nesting`);
    }
  }
  yield* parser.end();
}

interface ParseProblem {
  readonly offset: number | undefined;
  readonly what: string;
}

const noBreakSpace = 'found a no-break space (U+00A0) where YAML requires a regular space';

/** Common mistakes from pasting web content or other formats, for which the parser's own error is misleading. */
const commonMistakes = [
  { pattern: /^```/m, what: 'unexpected Markdown code fence (```) in YAML' },
  { pattern: /\u00A0(?<=^[ -]*(?:[^\s#:]+:)?.)/m, what: noBreakSpace },
  {
    pattern: /^(export\s+)?[\w.-]+[ \t]*=\S*?(?<!:)(\s|$)/m,
    what: 'YAML uses NAME: value, not NAME=value',
  },
  { pattern: /^\[[\w.-]+\]\s*$/m, what: 'YAML does not support INI or TOML [section] headers' },
  { pattern: /^(\/[/*]|;)\s/m, what: 'YAML comments start with #' },
] as const;

/** Replacements for parser messages that quote the input or mention library options. */
const messageOverrides: Partial<Record<ErrorCode, string>> = {
  BAD_DIRECTIVE: 'invalid directive; put a string that begins with % in quotes',
  BAD_DQ_ESCAPE: 'invalid escape sequence; use single quotes to keep backslashes',
  BAD_SCALAR_START: 'a string that begins with this character must be in quotes',
  TAG_RESOLVE_FAILED: 'unsupported tag; put a string that begins with ! in quotes',
  UNEXPECTED_TOKEN: 'unexpected text; check the indentation and quotes',
  NON_STRING_KEY: 'keys must be strings; quote any key that starts with ! * [ or {',
};

function findSyntaxError({ errors }: Document.Parsed, text: string): ParseProblem | undefined {
  const [error] = errors;
  const [first] = commonMistakes
    .map(({ pattern, what }) => ({ offset: text.search(pattern), what }))
    .filter(({ offset }) => offset !== -1)
    .sort((a, b) => a.offset - b.offset);
  if (first !== undefined) return first;
  return error && { offset: error.pos[0], what: describeYamlError(error) };
}

export function describeYamlError({ code, message }: YAMLError): string {
  return messageOverrides[code] ?? message.replace(/\n.*/s, '');
}

function findScalarError(document: Document.Parsed): ParseProblem | undefined {
  let mistake: ParseProblem | undefined;
  visit(document, {
    Scalar: (role, { value, type, range }) => {
      if (typeof value !== 'string') return undefined;
      const isPadded = role === 'key' && type === 'PLAIN' && /^\u00A0|\u00A0$/.test(value);
      const what = isPadded ? noBreakSpace : describeUnpairedSurrogate(value);
      if (what === undefined) return undefined;
      mistake = { offset: range?.[0], what };
      return visit.BREAK;
    },
  });
  return mistake;
}
