import { type Node, type ParseError, parseTree } from 'jsonc-parser';
import { isAlias, isMap, isScalar, type ParsedNode } from 'yaml';
import { MokvError } from '../errors.ts';
import { positionAt, type TextPosition } from './text.ts';
import { parseYamlDocument, limits as yamlLimits } from './yaml.ts';

const limits = {
  /** Merge keys copy their fields, so a document could otherwise grow quadratically. */
  mergedFieldsMax: 1_000_000,
} as const;

/** A value in a JSON or YAML document. An alias is the same object as its anchor. */
export interface Field {
  /** `duplicate` stands for a name that its map has more than once. */
  readonly kind: 'string' | 'number' | 'boolean' | 'null' | 'map' | 'list' | 'duplicate';
  /** A string without its quotes, or a number as it is written. Empty for a map or list. */
  readonly text: string;
  /** The items of a list are named by their index. */
  readonly fields?: ReadonlyMap<string, Field>;
  readonly start: number;
  readonly end: number;
  /** Whether it is a YAML map or list without brackets. It then extends to the end of its last line. */
  readonly isBlock?: boolean;
  /** Where the last entry of a map or list is written. */
  readonly last?: readonly [start: number, end: number] | undefined;
}

/** Returns undefined unless the text is JSON, which may have comments and trailing commas. */
export function parseJsonFields(text: string): Field | undefined {
  try {
    const errors: ParseError[] = [];
    const root = parseTree(text, errors, { allowTrailingComma: true });
    return root && errors.length === 0 ? fromJson(text, root) : undefined;
  } catch (error) {
    // The text is nested too deeply, which the YAML parser reports.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function fromJson(text: string, node: Node, depth = 0): Field {
  if (depth > yamlLimits.depthMax) throw new RangeError('nested too deeply');
  const { type, value, offset, length, children = [] } = node;
  const [start, end] = [offset, offset + length];
  if (type === 'string') return { kind: type, text: value, start, end };
  if (type !== 'object' && type !== 'array')
    return { kind: type as Field['kind'], text: text.slice(start, end), start, end };
  const fields = new Map<string, Field>();
  let last: Field['last'];
  for (const child of children) {
    const [name, item = child] = type === 'object' ? (child.children ?? []) : [];
    addField(fields, name?.value, fromJson(text, item, depth + 1));
    last = [child.offset, item.offset + item.length];
  }
  return { kind: type === 'object' ? 'map' : 'list', text: '', fields, start, end, last };
}

/** @throws USAGE unless the text is a single YAML document. */
export function parseYamlFields(text: string): Field {
  const fail = ({ line, col }: TextPosition, what: string): MokvError =>
    new MokvError('USAGE', `line ${line}, column ${col}: ${what}`);
  const anchors = new Map<string, Field>();
  let merged = 0;
  /** The end of the node that was converted last. */
  let end = 0;
  const convert = (node: ParsedNode | null): Field => {
    if (node === null) return { kind: 'null', text: 'null', start: end, end };
    const [start, stop] = node.range;
    if (isAlias(node)) {
      end = stop;
      const target = anchors.get(node.source);
      if (target === undefined) throw fail(positionAt(text, start), 'undefined alias');
      return target;
    }
    const field = isScalar(node) ? scalarOf(node.value, node.source) : collectionOf(node);
    if (!field.isBlock) end = start + text.slice(start, stop).trimEnd().length;
    const placed = { ...field, start, end: field.isBlock ? endOfLine(text, end) : end };
    if (node.anchor) anchors.set(node.anchor, placed);
    return placed;
  };
  const collectionOf = (node: Extract<ParsedNode, { items: unknown }>): Content => {
    const fields = new Map<string, Field>();
    let last: Field['last'];
    for (const item of node.items) {
      const { key, value } = 'key' in item ? item : { key: undefined, value: item };
      addField(fields, key && convert(key).text, convert(value));
      last = [(key ?? value)?.range[0] ?? end, end];
    }
    merged += applyMergeKey(fields);
    if (merged > limits.mergedFieldsMax)
      throw fail(positionAt(text, end), 'too many merged fields');
    return { kind: isMap(node) ? 'map' : 'list', text: '', fields, isBlock: !node.flow, last };
  };
  // The library's search for duplicate names takes quadratic time.
  const options = { uniqueKeys: false, resolveKnownTags: false, merge: false };
  return convert(parseYamlDocument(text, options, fail).document.contents);
}

type Content = Omit<Field, 'start' | 'end'>;

function scalarOf(value: unknown, text: string): Content {
  if (value === null) return { kind: 'null', text: 'null' };
  const kind = typeof value;
  return { kind: kind === 'number' || kind === 'boolean' ? kind : 'string', text };
}

/** Replaces `<<` with the fields that it inherits, and returns their number. */
function applyMergeKey(fields: Map<string, Field>): number {
  const merge = fields.get('<<');
  if (merge?.fields === undefined) return 0;
  fields.delete('<<');
  const bases = new Set(merge.kind === 'list' ? merge.fields.values() : [merge]);
  const inherited = [...bases].flatMap((base) => [...(base.fields ?? [])]);
  for (const [name, field] of inherited) fields.getOrInsert(name, field);
  return inherited.length;
}

function addField(fields: Map<string, Field>, key: string | undefined, field: Field): void {
  const name = key ?? `${fields.size}`;
  fields.set(name, fields.has(name) ? { ...field, kind: 'duplicate' } : field);
}

export function endOfLine(text: string, offset: number): number {
  const rest = /[^\r\n]*/y;
  rest.lastIndex = offset;
  return offset + (rest.exec(text)?.[0].length ?? 0);
}

/** Compares contents, not positions. `seen` keeps aliases from taking exponential time. */
export function isSameField(a: Field, b?: Field, seen = new Map<Field, Field>()): boolean {
  if (b === undefined || a.kind !== b.kind || a.text !== b.text) return false;
  if (a.fields === undefined || seen.get(a) === b) return true;
  seen.set(a, b);
  if (a.fields.size !== b.fields?.size) return false;
  return a.fields.entries().every(([name, one]) => isSameField(one, b.fields?.get(name), seen));
}
