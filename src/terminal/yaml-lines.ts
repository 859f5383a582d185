import { type Line, plain } from './styled-text.ts';

/** Splits any line into its indentation (including list dashes), field name, and remainder. */
const parts = /^( *(?:-(?: +|$))*)(?:([\w$./@<][\w$./@<:-]*|"[^"]*"|'[^']*'):(?= |$))?(.*)$/s;
const literal = /^(?:[-+]?\d[\d_]*(?:\.\d+)?(?:e[-+]?\d+)?|true|false|null|~)$/i;

/**
 * Highlights a YAML document without reformatting it. Nearly any text parses as YAML, so this uses a stricter
 * heuristic: the text must have at least two entries (fields or list items), at least one of them a field, and no
 * unindented plain text.
 * @returns undefined if the text does not look like YAML.
 */
export function yamlLines(texts: readonly string[]): readonly Line[] | undefined {
  const lines: Line[] = [];
  let entries = 0;
  // Lines indented deeper than this continue a block scalar.
  let stringIndent = Number.POSITIVE_INFINITY;
  for (const text of texts) {
    const [, lead = '', name, rest = ''] = parts.exec(text) ?? [];
    const indent = text.search(/\S/);
    if (indent < 0 || indent > stringIndent) lines.push(plain(text, 'string'));
    else if (/^(?:\s*#|---(?: |$)|\.\.\.$)/.test(text)) lines.push(plain(text, 'dim'));
    else if (name === undefined && lead === '') return undefined;
    else {
      entries += Number(name !== undefined || lead.includes('-'));
      stringIndent = blockIndent(lead, name, rest);
      lines.push(entryLine(lead, name, rest));
    }
  }
  return entries > 1 && lines.some((line) => line[1]?.tone === 'name') ? lines : undefined;
}

function blockIndent(lead: string, name: string | undefined, rest: string): number {
  if (!/^ *[|>][-+\d]*(?: |$)/.test(rest)) return Number.POSITIVE_INFINITY;
  return name === undefined ? lead.lastIndexOf('-') : lead.length;
}

function entryLine(lead: string, name: string | undefined, rest: string): Line {
  const quoted = /^ *(?:"(?:[^"\\]|\\.)*"|(?:'[^']*')+)/.exec(rest)?.[0] ?? '';
  const comment = rest.indexOf(' #', quoted.length);
  const value = comment < 0 ? rest : rest.slice(0, comment);
  const tone = literal.test(value.trim()) ? 'literal' : 'string';
  return [
    ...plain(lead),
    ...(name === undefined ? [] : [...plain(name, 'name'), ...plain(':')]),
    ...plain(value, /^ *[[{|>&*]/.test(value) ? 'normal' : tone),
    ...plain(rest.slice(value.length), 'dim'),
  ];
}
