import { isUtf8 } from 'node:buffer';
import { parseDocument } from 'yaml';
import { ignoreMokvError, MokvError } from '../errors.ts';
import { bufferOf } from '../keys/byte-string.ts';
import { type Hint, sh } from '../text/hint.ts';
import { nearestName } from '../text/nearest-name.ts';
import { quoted } from '../text/quoted.ts';
import { formatFieldPath } from './field-path.ts';
import {
  endOfLine,
  type Field,
  isSameField,
  parseJsonFields,
  parseYamlFields,
} from './field-tree.ts';
import { isJson } from './json.ts';
import { formatString, implicitTypes, quoteString } from './yaml-scalars.ts';

/** A new value for a field, and the ways to write it, best first. */
interface Replacement {
  readonly wanted: Field;
  readonly spellings: readonly string[];
}

/** One field of a stored JSON or YAML value, which may not exist yet. */
export class DocumentField {
  readonly field: Field | undefined;
  /** The map or list that has or would have the field. */
  readonly parent: Field | undefined;
  readonly #key: string;
  readonly #path: readonly string[];
  readonly #editHint: Hint | undefined;
  readonly #bom: string;
  readonly #text: string;
  readonly #isJson: boolean;
  /** The root, and the fields that exist along the path. */
  readonly #chain: [Field, ...Field[]];

  /** `editHint` is the hint of errors that only an editor can get around. */
  constructor(key: string, value: Uint8Array, path: readonly string[], editHint?: Hint) {
    [this.#key, this.#path, this.#editHint] = [key, path, editHint];
    const whole = isUtf8(value) ? `${bufferOf(value)}` : '';
    this.#bom = whole.startsWith('\uFEFF') ? '\uFEFF' : '';
    this.#text = whole.slice(this.#bom.length);
    const json = parseJsonFields(this.#text);
    this.#isJson = json !== undefined;
    this.#chain = [json ?? this.#parseRoot()];
    if (!this.#chain[0].fields) throw this.#invalid('a JSON or YAML map or list', 'omit --field');
    for (const name of path) {
      const next = this.#chain.at(-1)?.fields?.get(name);
      if (next === undefined) break;
      if (next.kind === 'duplicate')
        throw this.#refusal('is ambiguous, because a name is repeated');
      this.#chain.push(next);
    }
    this.field = this.#chain[path.length];
    const parent = this.#chain[path.length - 1];
    const isOpen = parent?.kind === 'map' || path.at(-1) === `${parent?.fields?.size}`;
    this.parent = this.field || isOpen ? parent : undefined;
  }

  get name(): string {
    return `field ${quoted(formatFieldPath(this.#path))} of ${quoted(this.#key)}`;
  }

  get isBlank(): boolean {
    const { field } = this;
    return !field || field.kind === 'null' || (!field.fields && field.text.trim() === '');
  }

  notFound(advice?: string): MokvError {
    const depth = this.#chain.length - 1;
    const { kind, fields } = this.#chain[depth] ?? {};
    const names = kind === 'map' && fields ? [...fields.keys()] : [];
    const near = names.length > 0 ? nearestName(this.#path[depth] ?? '', names) : undefined;
    const dotted = this.#path.slice(depth).join('.');
    const meant = fields?.has(dotted)
      ? [...this.#path.slice(0, depth), dotted]
      : near && this.#path.with(depth, near);
    const guess = meant && `did you mean ${sh`--field ${formatFieldPath(meant)}`}?`;
    const hint = [guess, advice].filter(Boolean).join(' ') || undefined;
    return new MokvError('NOT_FOUND', `${this.name} not found`, { hint });
  }

  /** Returns a scalar without quotes, or a map or list as a document of its own. */
  read(): Buffer | undefined {
    const { field } = this;
    if (field?.fields === undefined) return field && Buffer.from(field.text);
    const text = extract(this.#text, field) + (field.isBlock ? this.#newline : '');
    if (this.#isJson || isSameField(field, this.#parse(text))) return Buffer.from(text);
    throw this.#refusal('depends on YAML outside of it, such as an anchor');
  }

  /** Returns the whole value with the field replaced or added. Parses it again to verify that nothing else changed. */
  write(input: string): Buffer {
    const { field, parent } = this;
    if (parent === undefined) throw this.notFound();
    if (field?.kind !== 'string' && isJson(input) && !parseJsonFields(input))
      throw this.#refusal('cannot take the new value, which is nested too deeply');
    const { wanted, spellings } =
      field && field.kind !== 'null' ? this.#typedLike(field, input) : this.#untyped(input);
    const expected = this.#path.reduceRight((child: Field, name, depth): Field => {
      const container = this.#chain[depth] ?? parent;
      return { ...container, fields: new Map(container.fields).set(name, child) };
    }, wanted);
    for (const spelling of spellings) {
      const text = field ? this.#replace(field, spelling) : this.#add(parent, spelling);
      if (isSameField(expected, this.#parse(text))) return Buffer.from(this.#bom + text);
    }
    throw this.#refusal('cannot be changed on its own; a YAML alias or tag may apply to it');
  }

  #parseRoot(): Field {
    // YAML would accept some broken JSON, and read a NaN in it as a string.
    if (/^[\s[]*\{\s*"/.test(this.#text) && !isJson(this.#text))
      throw this.#invalid('valid JSON', this.#editHint);
    try {
      return parseYamlFields(this.#text);
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      throw this.#invalid(`one JSON or YAML document: ${error.message}`, this.#editHint);
    }
  }

  #untyped(input: string): Replacement {
    // Readers would drop the last digit of a version such as 3.10.
    if (/^\d+\.\d*[1-9]0+$/.test(input)) {
      const hint = `write a string as JSON, such as '"3.10"', and a number without trailing zeros`;
      throw new MokvError(
        'USAGE',
        `${this.name} has no type yet, and the value could be a number or a string`,
        { hint },
      );
    }
    const wanted = isJson(input) ? parseJsonFields(input) : undefined;
    if (wanted && wanted.kind !== 'string') return { wanted, spellings: [extract(input, wanted)] };
    return this.#string(wanted?.text ?? input, '');
  }

  #typedLike(old: Field, input: string): Replacement {
    const source = this.#text.slice(old.start, old.end);
    // YAML 1.1 reads a bare `yes` as a boolean, which a quoted `no` would turn into a string.
    const types = old.kind === 'string' && old.text === source ? implicitTypes(source) : [];
    const isLiteral = implicitTypes(input).some((type) => types.includes(type));
    if (old.kind === 'string' && !isLiteral) return this.#string(input, source);
    const wanted = this.#parse(input);
    const isWhole = wanted?.fields || wanted?.text === input.trim();
    if (wanted && isWhole && (isLiteral || wanted.kind === old.kind))
      return { wanted, spellings: restyle(extract(input, wanted), wanted, old) };
    throw this.#refusal(
      `is a ${this.#isJson ? 'JSON' : 'YAML'} ${old.kind}, but the new value is not`,
    );
  }

  #string(text: string, source: string): Replacement {
    const wanted = { kind: 'string', text, start: 0, end: 0 } as const;
    if (this.#isJson) return { wanted, spellings: [JSON.stringify(text)] };
    const dedented = source.replaceAll(`\n${this.#indent}`, '\n');
    return { wanted, spellings: spellYamlString(text, dedented, !this.parent?.isBlock) };
  }

  #replace({ start, end }: Field, spelling: string): string {
    const [before, after] = [this.#text.slice(0, start), this.#text.slice(end)];
    // An empty YAML value may touch its colon and its comment.
    const lead = start === end && !before.endsWith(' ') ? ' ' : '';
    const trail = start === end && after.startsWith('#') ? ' ' : '';
    return before + lead + this.#indented(spelling, this.#indent) + trail + after;
  }

  #add(parent: Field, spelling: string): string {
    const text = this.#text;
    const name = (this.#isJson ? JSON.stringify : formatString)(this.#path.at(-1) ?? '');
    const space = this.#isJson && !/":\s/.test(text) ? '' : ' ';
    const head = parent.kind === 'map' ? `${name}:${space}` : parent.isBlock ? '- ' : '';
    const entry = head + (this.#isJson ? spelling : spelling.replaceAll('\n', '\n  '));
    const [start, end] = parent.last ?? [parent.start + 1, parent.start + 1];
    const insert = (at: number, added: string, indent = indentAt(text, start)): string =>
      text.slice(0, at) + this.#indented(added, indent) + text.slice(at);
    if (parent.isBlock) return insert(parent.end, `\n${entry}`, indentOf(text, parent));
    if (parent.last === undefined) return insert(end, entry);
    if (!text.slice(parent.start, start).includes('\n')) return insert(end, `,${space}${entry}`);
    // A comment stays with the entry on its line.
    const rest = text.slice(end, endOfLine(text, end));
    const [comment = '', comma] = /^\s*(,\s*)?(?:\/\/|#).*/.exec(rest) ?? [];
    const added = insert(end + comment.length, `\n${entry}${comma ? ',' : ''}`);
    return comma ? added : `${added.slice(0, end)},${added.slice(end)}`;
  }

  get #indent(): string {
    return this.field ? indentOf(this.#text, this.field) : '';
  }

  get #newline(): string {
    return /\r?\n/.exec(this.#text)?.[0] ?? '\n';
  }

  #indented(text: string, indent: string): string {
    const lines = text.split(/\r?\n/);
    return lines.map((line, at) => (at > 0 && line ? indent : '') + line).join(this.#newline);
  }

  #parse(text: string): Field | undefined {
    try {
      return this.#isJson ? parseJsonFields(text) : parseYamlFields(text);
    } catch (error) {
      return ignoreMokvError(error);
    }
  }

  #invalid(expected: string, hint: Hint | string | undefined): MokvError {
    return new MokvError('USAGE', `the value of ${quoted(this.#key)} is not ${expected}`, { hint });
  }

  #refusal(problem: string): MokvError {
    return new MokvError('USAGE', `${this.name} ${problem}`, { hint: this.#editHint });
  }
}

/** Tries the style of `source`, the old string, and then double quotes, which can express any string. */
function spellYamlString(text: string, source: string, isInBrackets: boolean): string[] {
  const [, style, comment = ''] = /^([|>])[\d+-]*(.*)/.exec(source) ?? [];
  const inQuotes = quoteString(text) + comment;
  if (source.startsWith('"') || /^$|(?![\n ])[\p{C}\p{Z}]/u.test(text)) return [inQuotes];
  if (source.startsWith("'")) return [`'${text.replaceAll("'", "''")}'`, inQuotes];
  if (style === undefined) {
    // YAML 1.1 also reserves a lone =, and ? and a leading : within brackets.
    const isReserved = text === '=' || (isInBrackets && /\?|^:/.test(text));
    return isReserved || implicitTypes(text).length > 0 ? [inQuotes] : [text, inQuotes];
  }
  const body = text.replace(/\n$/, '');
  const header = `${body.includes('\n') ? '|' : style}${body === text ? '-' : ''}${comment}`;
  const indent = /\n( +)\S/.exec(source)?.[1] ?? '  ';
  return [`${header}\n${body.replaceAll(/^(?=.)/gm, indent)}`, inQuotes];
}

/** Writes a YAML map or list with brackets only if the old one has them. */
function restyle(text: string, given: Field, old: Field): string[] {
  if (!given.isBlock === !old.isBlock) return [text];
  // The failsafe schema leaves numbers as they are written.
  const document = parseDocument(text, { schema: 'failsafe', uniqueKeys: false });
  const collectionStyle = old.isBlock ? 'block' : 'flow';
  // An empty list needs brackets, which must be indented further than their name.
  return [document.toString({ collectionStyle, lineWidth: 0 }).trimEnd(), `  ${text}`];
}

function indentAt(text: string, offset: number): string {
  return /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', offset) + 1, offset))?.[0] ?? '';
}

/** A block may start after a dash, and its other lines align with it. */
function indentOf(text: string, { start, isBlock }: Field): string {
  return isBlock ? ' '.repeat(start - text.lastIndexOf('\n', start) - 1) : indentAt(text, start);
}

/** Returns the text of a field without the indentation of its surroundings. */
function extract(text: string, field: Field): string {
  return text.slice(field.start, field.end).replaceAll(`\n${indentOf(text, field)}`, '\n');
}
