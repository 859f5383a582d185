import {
  type Document,
  type DocumentOptions,
  type ErrorCode,
  isScalar,
  LineCounter,
  type ParseOptions,
  parseDocument,
  type SchemaOptions,
  visit,
} from 'yaml';
import type { MokvError } from './errors.ts';
import { halfCharacterIn } from './text.ts';

/** Both from 1. */
export interface TextPlace {
  readonly line: number;
  readonly col: number;
}

export interface ParsedYaml {
  readonly document: Document.Parsed;
  readonly placeOf: (offset: number | undefined) => TextPlace;
}

/** Parses one document of YAML or JSON. Throws what `wrong` makes of the first mistake. */
export function parseYamlDocument(
  text: string,
  options: ParseOptions & DocumentOptions & SchemaOptions,
  wrong: (place: TextPlace, what: string) => MokvError,
): ParsedYaml {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, {
    ...options,
    lineCounter,
    prettyErrors: false,
    logLevel: 'error',
  });
  const placeOf = (offset: number | undefined) => lineCounter.linePos(offset ?? 0);
  const mistake = syntaxMistakeIn(document, text) ?? scalarMistakeIn(document);
  if (mistake !== undefined) throw wrong(placeOf(mistake.offset), mistake.what);
  return { document, placeOf };
}

interface Mistake {
  readonly offset: number | undefined;
  readonly what: string;
}

const noBreakSpace = 'a no-break space (U+00A0) stands where YAML needs a plain one';

/** What comes from a web page, or from another format. The parser would blame something else, on another line. */
const pasted = [
  { pattern: /^```/m, what: '``` is the fence of Markdown, and no YAML' },
  { pattern: /\u00A0(?<=^[ -]*(?:[^\s#:]+:)?.)/m, what: noBreakSpace },
  {
    pattern: /^(export\s+)?[\w.-]+[ \t]*=\S*?(?<!:)(\s|$)/m,
    what: 'YAML has NAME: value, and not NAME=value',
  },
  { pattern: /^\[[\w.-]+\]\s*$/m, what: 'YAML has no [section], as INI and TOML have' },
  { pattern: /^(\/[/*]|;)\s/m, what: 'a comment of YAML begins with #' },
] as const;

/** In place of messages that speak of the options of the library. */
const ownWords: Partial<Record<ErrorCode, string>> = {
  MULTIPLE_DOCS: 'a second document starts here',
  NON_STRING_KEY:
    'this is no text, as a key must be; put one that begins with ! * [ or { in quotes',
};

function syntaxMistakeIn({ errors, contents }: Document.Parsed, text: string): Mistake | undefined {
  const [error] = errors;
  if (error === undefined && !isScalar(contents)) return undefined;
  const [first] = pasted
    .map(({ pattern, what }) => ({ offset: text.search(pattern), what }))
    .filter(({ offset }) => offset !== -1)
    .sort((a, b) => a.offset - b.offset);
  if (first !== undefined) return first;
  if (error === undefined) return undefined;
  const [message = ''] = error.message.split('\n', 1);
  return { offset: error.pos[0], what: ownWords[error.code] ?? message };
}

function scalarMistakeIn(document: Document.Parsed): Mistake | undefined {
  let mistake: Mistake | undefined;
  visit(document, {
    Scalar: (role, { value, type, range }) => {
      if (typeof value !== 'string') return undefined;
      const isPadded = role === 'key' && type === 'PLAIN' && /^\u00A0|\u00A0$/.test(value);
      const what = isPadded ? noBreakSpace : halfCharacterIn(value);
      if (what === undefined) return undefined;
      mistake = { offset: range?.[0], what };
      return visit.BREAK;
    },
  });
  return mistake;
}
