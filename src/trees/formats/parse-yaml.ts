import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type ParsedNode,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { MokvError } from '../../shared/errors.ts';
import { withoutJsonComments } from '../../shared/formats/json.ts';
import type { TextPosition } from '../../shared/formats/text.ts';
import { type ParsedYaml, parseYamlDocument, parseYamlStream } from '../../shared/formats/yaml.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';

const limits = {
  /** Maximum total length of a document's strings after alias expansion. */
  charsMax: 256 * 1024 * 1024,
  /** Maximum number of nodes after alias expansion. */
  nodesMax: 1_000_000,
} as const;

export interface YamlContent {
  /**
   * Scalars are kept as strings, so 007 and true are preserved verbatim. `!!binary` yields a Buffer, and a missing
   * value, as in `a:`, yields null.
   */
  readonly value: unknown;
  readonly risks: readonly Risk[];
}

/** A YAML scalar's value and the style in which it was written. */
export class YamlScalar {
  readonly value: string | Uint8Array;
  /**
   * The scalar's source form. `blank` is a missing value, as in `a:`. With `commented` and `emptyBlock`, YAML parsed
   * the text as syntax and left the value empty, as in `a: ##` and `a: >`, but the user may have meant it as text.
   */
  readonly style: 'plain' | 'string' | 'null' | 'blank' | 'commented' | 'emptyBlock';

  constructor(value: YamlScalar['value'], style: YamlScalar['style']) {
    this.value = value;
    this.style = style;
  }
}

// The yaml package finds duplicate keys and resolves aliases with slow linear scans, so NodeReader does both itself
// using maps.
const options = { schema: 'failsafe', stringKeys: true, uniqueKeys: false } as const;

/**
 * Parses YAML or JSON and rejects constructs that are almost certainly mistakes. `what` identifies the document in
 * errors.
 */
export function parseYaml(input: string, what: string): YamlContent {
  const text = withoutJsonComments(input);
  const createError = errorFactory(what);
  const { document, positionOf } = parseYamlDocument(text, options, createError);
  const reader = new NodeReader(text, positionOf, createError, ({ value, style }, offset) => {
    if (style !== 'null') return style === 'plain' || style === 'string' ? value : null;
    throw createError(
      positionOf(offset),
      `${value} is not a valid value here; omit it, or quote it to use it as a string`,
    );
  });
  return { value: reader.read(document.contents), risks: reader.finish() };
}

/** Like `parseYaml` for the documents that `select` picks, but every scalar is a `YamlScalar`. */
export function parseYamlDocuments(
  input: string,
  select: (all: readonly ParsedYaml[]) => readonly ParsedYaml[],
): { readonly documents: readonly unknown[]; readonly risks: readonly Risk[] } {
  const text = withoutJsonComments(input);
  const createError = errorFactory('the document');
  const all = parseYamlStream(text, options, createError);
  const reader = new NodeReader(text, all[0].positionOf, createError, (scalar) => scalar);
  const documents = select(all).map(({ document }) => reader.read(document.contents));
  return { documents, risks: reader.finish() };
}

function errorFactory(what: string): (place: TextPosition, why: string) => MokvError {
  return ({ line, col }, why) =>
    new MokvError('USAGE', `${what} is malformed at line ${line}, column ${col}: ${why}`);
}

export function isYamlMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return value instanceof Object && Object.getPrototypeOf(value) === Object.prototype;
}

type ScalarConverter = (scalar: YamlScalar, offset: number) => unknown;

interface Anchored {
  readonly node: ParsedNode;
  readonly value: unknown;
  readonly chars: number;
  readonly nodes: number;
}

class NodeReader {
  readonly #text: string;
  readonly #placeOf: ParsedYaml['positionOf'];
  readonly #createError: (place: TextPosition, why: string) => MokvError;
  readonly #anchors = new Map<string, Anchored>();
  readonly #unused = new Set<Anchored>();
  readonly #convert: ScalarConverter;
  #comment: Risk | undefined;
  #chars = 0;
  #nodes = 0;

  constructor(
    text: string,
    placeOf: ParsedYaml['positionOf'],
    createError: (place: TextPosition, why: string) => MokvError,
    convert: ScalarConverter,
  ) {
    this.#convert = convert;
    this.#text = text;
    this.#placeOf = placeOf;
    this.#createError = createError;
  }

  read(node: ParsedNode | null): unknown {
    if (node === null) return null;
    const [chars, nodes] = [this.#chars, this.#nodes];
    this.#nodes += 1;
    const value = this.#valueOf(node);
    if (node.anchor === undefined) return value;
    const anchored = { node, value, chars: this.#chars - chars, nodes: this.#nodes - nodes };
    this.#anchors.set(node.anchor, anchored);
    if (isScalar(node)) this.#unused.add(anchored);
    return value;
  }

  /** Reports comments and unused anchors that may really be unquoted strings, such as passwords that start with &. */
  finish(): readonly Risk[] {
    for (const { node } of this.#unused) {
      if (!/^([|>][+-]?\s*)?$/.test(this.#sourceOf(node)) && /^[\w.-]+$/.test(node.anchor ?? ''))
        continue;
      this.#reject(node, 'a leading & defines an anchor; put the string in quotes');
    }
    if (this.#comment) return [this.#comment];
    const [first] = this.#unused;
    if (first === undefined) return [];
    const { line } = this.#placeOf(first.node.range[0]);
    const others = this.#unused.size > 1 ? ` and ${this.#unused.size - 1} more` : '';
    const message = `line ${line}${others}: the word starting with & would be dropped as an unused anchor`;
    const hint = 'quote the value to keep the word as text, or remove the anchor';
    return [{ check: 'unused-anchor', message, hint }];
  }

  #valueOf(node: ParsedNode): unknown {
    if (isMap(node)) return this.#readMap(node);
    if (isSeq(node)) return node.items.map((item) => this.#readValue(item, node.flow === true));
    if (isAlias(node)) {
      const anchored = this.#anchors.get(node.source);
      if (anchored === undefined) {
        this.#reject(node, 'undefined alias; put a string that begins with * in quotes');
      }
      this.#unused.delete(anchored);
      this.#chars += anchored.chars;
      this.#nodes += anchored.nodes;
      if (this.#chars > limits.charsMax || this.#nodes > limits.nodesMax)
        this.#reject(node, 'aliases make the document too large');
      return anchored.value;
    }
    this.#rejectIf(node, findTagError(node));
    const text = String(node.value);
    this.#chars += text.length + 1;
    const scalar =
      node.tag === 'tag:yaml.org,2002:binary'
        ? new YamlScalar(this.#decodeBinary(node), 'string')
        : new YamlScalar(text, this.#styleOf(node, text));
    return this.#convert(scalar, node.range[0]);
  }

  #styleOf(node: Scalar.Parsed, text: string): YamlScalar['style'] {
    const { type, tag } = node;
    if (tag?.endsWith(':null')) return 'null';
    if (tag?.endsWith(':str')) return 'string';
    if (text === '' && type?.startsWith('BLOCK')) return 'emptyBlock';
    if (text === '' && type === 'PLAIN')
      return /^#+([^\s#]|$)/.test(this.#commentAfter(node)) ? 'commented' : 'blank';
    if (tag !== undefined) return 'plain';
    if (type !== 'PLAIN') return 'string';
    return /^(~|null|Null|NULL)$/.test(text) ? 'null' : 'plain';
  }

  /**
   * Returns the comment that follows a scalar on the same line. The user may have meant it as a value that starts with
   * #.
   */
  #commentAfter({ range }: Scalar.Parsed): string {
    return /^[ \t]*(#.*)/.exec(this.#text.slice(range[1]))?.[1] ?? '';
  }

  #nameOf(key: ParsedNode): string {
    if (!isScalar(key)) this.#reject(key, 'a key must be a string');
    if (key.anchor !== undefined) this.read(key);
    return String(key.value ?? '');
  }

  #readMap({ items, flow = false }: YAMLMap.Parsed): object {
    const entries = new Map<string, unknown>();
    const merged: [string, unknown][][] = [];
    const isAssignments =
      items.length > 1 && items.every(({ key }) => assignment.test(this.#sourceOf(key)));
    for (const { key, value } of items) {
      const name = this.#nameOf(key);
      this.#chars += name.length;
      if (isBare(key)) this.#rejectIf(key, findKeyError(this.#sourceOf(key), isAssignments));
      if (entries.has(name)) this.#reject(key, `duplicate key ${quoted(name)}`);
      if (value === null) this.#reject(key, 'expected a colon and a value');
      const content = this.#readValue(value, flow);
      if (name === '<<' && isBare(key) && !isText(content)) {
        merged.push(this.#mergedEntries(key, content));
      } else entries.set(name, content);
    }
    return Object.fromEntries([...merged.flat(), ...entries]);
  }

  /** When `<<` merges several maps, the first takes precedence, so its entries are applied last. */
  #mergedEntries(key: ParsedNode, content: unknown): [string, unknown][] {
    return [content]
      .flat()
      .reverse()
      .flatMap((map) =>
        isYamlMap(map)
          ? Object.entries(map)
          : this.#reject(key, '<< can only merge maps, as in <<: *base'),
      );
  }

  #readValue(node: ParsedNode, isInBraces: boolean): unknown {
    if (!isBare(node)) return this.read(node);
    this.#rejectIf(node, this.#findValueError(node, isInBraces));
    if (node.source === '' && /^#[^\s#]/.test(this.#commentAfter(node))) {
      const message = `line ${this.#placeOf(node.range[0]).line}: a value that begins with # is a comment`;
      this.#comment ??= { check: 'ambiguous-value', message, hint: 'put the value in quotes' };
    }
    return this.read(node);
  }

  #decodeBinary(node: Scalar.Parsed): Buffer {
    const text = node.source.replaceAll(/\s/g, '');
    const bytes = Buffer.from(text, 'base64');
    if (bytes.toString('base64') !== text)
      this.#reject(node, 'the !!binary value is not valid Base64');
    return bytes;
  }

  #findValueError(scalar: Scalar.Parsed, isInBraces: boolean): string | undefined {
    const source = this.#sourceOf(scalar);
    const endsLine = /[\r\n]/.test(this.#text.charAt(scalar.range[1]));
    const comment = isInBraces && endsLine ? /\s\/[/*]/ : /\n[ \t]*\/[/*]\s/;
    return comment.test(source) ? commentSyntaxMessage : undefined;
  }

  #sourceOf({ range }: ParsedNode): string {
    return this.#text.slice(range[0], range[1]);
  }

  #rejectIf(node: ParsedNode, why: string | undefined): void {
    if (why !== undefined) this.#reject(node, why);
  }

  #reject({ range }: ParsedNode, why: string): never {
    throw this.#createError(this.#placeOf(range[0]), why);
  }
}

/**
 * Whether the node is an unquoted, untagged scalar, the only kind that YAML may parse differently than the user
 * intended.
 */
function isBare(node: Node): node is Scalar.Parsed {
  return isScalar(node) && node.type === 'PLAIN' && node.tag === undefined;
}

function isText(content: unknown): boolean {
  return content instanceof YamlScalar ? content.style !== 'null' : typeof content === 'string';
}

function findTagError({ tag }: Scalar): string | undefined {
  if (tag === undefined || /^tag:yaml.org,2002:(str|int|float|bool|null|binary)$/.test(tag))
    return undefined;
  return 'unsupported tag; put a string that begins with ! in quotes';
}

const commentSyntaxMessage = 'YAML comments start with #; put the text in quotes if it is a string';

/**
 * Matches a NAME=value line from a .env, INI, TOML or Java properties file. If the value contains ": ", YAML would
 * silently parse the line as a map entry.
 */
const assignment = /^(export\s+)?[\w.-]+\s*=/;

/** Matches legitimate keys that contain =, such as `env=prod/replicas`, `cn=admin,dc=org` or Base64. */
const nameWithEquals = /^[\w.-]+=(=?|[^\s"':/,]*[/,][^\s"']*)$/;

/**
 * Whether a YAML key looks like a variable assignment. True for `GREETING=Note` and `title=Read this`; false for
 * plausible keys such as `env=prod` and `cn=Ann Lee,dc=org`.
 */
function looksLikeVariable(source: string): boolean {
  return /^[A-Z_\d]+=|\s/.test(source) && source.indexOf('=') === source.lastIndexOf('=');
}

/**
 * Returns an error message if an unquoted key is probably a mistake. `isAssignments` is true if the enclosing map has
 * several keys and all of them contain =.
 */
function findKeyError(source: string, isAssignments: boolean): string | undefined {
  if (source === '') return 'missing key before the colon';
  if (/^(\/[/*]|;)\S*\s|^\/\*.*\*\/.*"/.test(source)) return commentSyntaxMessage;
  const quoteHint = 'to use it as a key, put it in quotes';
  if (assignment.test(source) && !nameWithEquals.test(source)) {
    const isSure =
      /["']|\s=|^export\s/.test(source) || (!isAssignments && looksLikeVariable(source));
    if (isSure) return `YAML uses NAME: value, not NAME=value; ${quoteHint}`;
  }
  if (source.includes('\n')) return `the key spans multiple lines; ${quoteHint}`;
  if (/^[“”„‘’].*[“”‘’]$|^[^"\s]+(?<!\d)"$/.test(source))
    return `the key has curly or unbalanced quotes; ${quoteHint}`;
  return /^[\u200B\u2060\uFEFF]|[\u200B\u2060\uFEFF]$/.test(source)
    ? `the key contains an invisible character; ${quoteHint}`
    : undefined;
}
