import {
  type Document,
  type DocumentOptions,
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
    ...{ lineCounter, prettyErrors: false, logLevel: 'error' },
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

/** What comes along with a text from a web page. The parser would blame something else, on another line. */
const pasted = [
  { pattern: /^```/m, what: '``` is the fence of Markdown, and no YAML' },
  { pattern: /\u00A0(?<=^[ -]*(?:[^\s#:]+:)?.)/m, what: noBreakSpace },
] as const;

function syntaxMistakeIn({ errors, contents }: Document.Parsed, text: string): Mistake | undefined {
  const [error] = errors;
  if (error === undefined && !isScalar(contents)) return undefined;
  for (const { pattern, what } of pasted) {
    const offset = text.search(pattern);
    if (offset !== -1) return { offset, what };
  }
  if (error === undefined) return undefined;
  const [message = ''] = error.message.split('\n', 1);
  const what = error.code === 'MULTIPLE_DOCS' ? 'a second document starts here' : message;
  return { offset: error.pos[0], what };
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
