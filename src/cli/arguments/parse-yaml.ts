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
import { withoutJsonComments } from '../../shared/json.ts';
import { quoted } from '../../shared/quoted.ts';
import { type ParsedYaml, parseYamlDocument, type TextPlace } from '../../shared/yaml.ts';

const limits = {
  /** The length of all strings of a document, with each alias counted as what it stands for. */
  charsMax: 256 * 1024 * 1024,
} as const;

export interface YamlContent {
  /**
   * Every scalar is a string, so that 007 and true stay as they are, or a Buffer after `!!binary`. Where nothing is
   * written, as in `a:`, null.
   */
  readonly value: unknown;
  /** What the user should hear, although the document is taken. */
  readonly notes: readonly string[];
}

/** Parses YAML or JSON, and refuses what its writer cannot have meant. `what` names the document in errors. */
export function parseYaml(given: string, what: string): YamlContent {
  const wrong = ({ line, col }: TextPlace, why: string) =>
    new MokvError('USAGE', `${what} is malformed at line ${line}, column ${col}: ${why}`);
  const text = withoutJsonComments(given);
  // The library searches all earlier keys for each key, and all earlier nodes for each alias. The reader has maps.
  const options = { schema: 'failsafe', stringKeys: true, uniqueKeys: false };
  const { document, placeOf } = parseYamlDocument(text, options, wrong);
  const reader = new NodeReader(text, placeOf, wrong);
  return { value: reader.read(document.contents), notes: reader.finish() };
}

export function isYamlMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return value instanceof Object && !Array.isArray(value) && !(value instanceof Uint8Array);
}

interface Anchored {
  readonly node: ParsedNode;
  readonly value: unknown;
  readonly chars: number;
}

class NodeReader {
  readonly #text: string;
  readonly #placeOf: ParsedYaml['placeOf'];
  readonly #wrong: (place: TextPlace, why: string) => MokvError;
  readonly #anchors = new Map<string, Anchored>();
  readonly #unused = new Set<Anchored>();
  #chars = 0;

  constructor(
    text: string,
    placeOf: ParsedYaml['placeOf'],
    wrong: (place: TextPlace, why: string) => MokvError,
  ) {
    this.#text = text;
    this.#placeOf = placeOf;
    this.#wrong = wrong;
  }

  read(node: ParsedNode | null): unknown {
    if (node === null) return null;
    const before = this.#chars;
    const value = this.#valueOf(node);
    if (node.anchor === undefined) return value;
    const anchored = { node, value, chars: this.#chars - before };
    this.#anchors.set(node.anchor, anchored);
    if (isScalar(node)) this.#unused.add(anchored);
    return value;
  }

  /** An anchor that no alias names may be the beginning of a string, such as a password. Returns the notes. */
  finish(): readonly string[] {
    for (const { node, value } of this.#unused) {
      if (value !== null && /^[\w.-]+$/.test(node.anchor ?? '')) continue;
      this.#refuse(node, 'a string that begins with & is an anchor; put it in quotes');
    }
    const lines = [...this.#unused].map(({ node }) => this.#placeOf(node.range[0]).line);
    if (lines.length === 0) return [];
    const others = lines.length > 1 ? ` and ${lines.length - 1} more` : '';
    return [
      `line ${lines[0]}${others}: the word with & is an anchor, and no part of the text unless that is in quotes`,
    ];
  }

  #valueOf(node: ParsedNode): unknown {
    if (isMap(node)) return this.#mapOf(node);
    if (isSeq(node)) return node.items.map((item) => this.#readValue(item, node.flow === true));
    if (isAlias(node)) {
      const anchored = this.#anchors.get(node.source);
      if (anchored === undefined) {
        this.#refuse(node, 'this alias names no anchor; put a string that begins with * in quotes');
      }
      this.#unused.delete(anchored);
      this.#chars += anchored.chars;
      if (this.#chars > limits.charsMax) this.#refuse(node, 'aliases make the document too large');
      return anchored.value;
    }
    this.#doubt(node, doubtAboutTag(node));
    const text = String(node.value);
    this.#chars += text.length + 1;
    if (node.tag === 'tag:yaml.org,2002:binary') return this.#bytesOf(node);
    return text === '' && !node.type?.startsWith('QUOTE') ? null : text;
  }

  #mapOf({ items, flow = false }: YAMLMap.Parsed): object {
    const entries = new Map<string, unknown>();
    let merged: [string, unknown][] = [];
    const isAssignments = items.every(({ key }) => assignment.test(this.#sourceOf(key)));
    for (const { key, value } of items) {
      const name = String(this.read(key) ?? '');
      if (isBare(key)) this.#doubt(key, doubtAboutKey(this.#sourceOf(key), isAssignments));
      if (entries.has(name)) this.#refuse(key, `the key ${quoted(name)} is given twice`);
      if (value === null) this.#refuse(key, `${quoted(name)} has no colon and value`);
      const content = this.#readValue(value, flow);
      if (name === '<<' && isBare(key) && typeof content !== 'string') {
        merged = merged.concat(this.#mergedEntries(key, content));
      } else entries.set(name, content);
    }
    return Object.fromEntries([...merged, ...entries]);
  }

  /** Of the maps after `<<` the first one wins, so its entries come last. */
  #mergedEntries(key: ParsedNode, content: unknown): [string, unknown][] {
    return [content]
      .flat()
      .reverse()
      .flatMap((map) =>
        isYamlMap(map)
          ? Object.entries(map)
          : this.#refuse(key, '<< merges only maps, as in <<: *base'),
      );
  }

  #readValue(node: ParsedNode, isInBraces: boolean): unknown {
    if (isBare(node)) this.#doubt(node, this.#doubtAboutValue(node, isInBraces));
    return this.read(node);
  }

  #bytesOf(node: Scalar.Parsed): Buffer {
    const text = node.source.replaceAll(/\s/g, '');
    const bytes = Buffer.from(text, 'base64');
    if (bytes.toString('base64') !== text)
      this.#refuse(node, 'what follows !!binary is not Base64');
    return bytes;
  }

  #doubtAboutValue(scalar: Scalar.Parsed, isInBraces: boolean): string | undefined {
    const source = this.#sourceOf(scalar);
    if (/^(~|null|Null|NULL)$/.test(source)) {
      return `${source} is no value; leave it out, or put it in quotes to mean the text`;
    }
    if (source === '' && /^[^\s#]/.test(scalar.comment ?? '')) {
      return 'a value that begins with # is a comment; put it in quotes';
    }
    const endsLine = /[\r\n]/.test(this.#text.charAt(scalar.range[1]));
    const comment = isInBraces && endsLine ? /\s\/[/*]/ : /\n[ \t]*\/[/*]\s/;
    return comment.test(source) ? noComment : undefined;
  }

  #sourceOf({ range }: ParsedNode): string {
    return this.#text.slice(range[0], range[1]);
  }

  #doubt(node: ParsedNode, why: string | undefined): void {
    if (why !== undefined) this.#refuse(node, why);
  }

  #refuse({ range }: ParsedNode, why: string): never {
    throw this.#wrong(this.#placeOf(range[0]), why);
  }
}

/** Whether it is a scalar without quotes and tag. Only such a one can be something else than it seems. */
function isBare(node: Node): node is Scalar.Parsed {
  return isScalar(node) && node.type === 'PLAIN' && node.tag === undefined;
}

function doubtAboutTag({ tag }: Scalar): string | undefined {
  if (tag === undefined || /^tag:yaml.org,2002:(str|int|float|bool|binary)$/.test(tag))
    return undefined;
  const name = tag.replace('tag:yaml.org,2002:', '!!');
  return `the tag ${name} is not supported; put a string that begins with ! in quotes`;
}

const noComment = 'a comment of YAML begins with #; put a string that is meant so in quotes';

/** A line of .env, INI, TOML or Java's properties is YAML if its value has a colon and a blank. */
const assignment = /^(export\s+)?[\w.-]+\s*=/;

/** Keys such as `env=prod/replicas`, `cn=admin,dc=org` and Base64. */
const nameWithEquals = /^[\w.-]+=(=?|[^\s"':/,]*[/,][^\s"']*)$/;

/** Says why a key without quotes is not what its writer meant. `isAssignments`: all keys of its map have an =. */
function doubtAboutKey(source: string, isAssignments: boolean): string | undefined {
  if (source === '') return 'there is no key before the colon';
  if (/^(\/[/*]|;)\S*\s|^\/\*.*\*\/.*"/.test(source)) return noComment;
  const quoteIt = `put ${quoted(source)} in quotes if it is the key`;
  if (assignment.test(source) && !nameWithEquals.test(source)) {
    const isSure = isAssignments || /^[A-Z_\d]+=|[\s"']/.test(source);
    if (isSure) return `YAML has NAME: value, and not NAME=value; ${quoteIt}`;
  }
  if (source.includes('\n')) return `a key goes over several lines; ${quoteIt}`;
  if (/^[“”„‘’].*[“”‘’]$|^[^"\s]+"$/.test(source))
    return `a key needs two straight quotes, or none; ${quoteIt}`;
  return /^[\u200B\u2060\uFEFF]|[\u200B\u2060\uFEFF]$/.test(source)
    ? `a key has an invisible character; ${quoteIt}`
    : undefined;
}
