import { isUtf8 } from 'node:buffer';
import { MokvError } from '../../shared/errors.ts';
import { formatString } from '../../shared/formats/yaml-scalars.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { listLength } from '../../shared/keys/lists.ts';
import { isMarker, type ValueType } from '../../shared/keys/value-type.ts';
import { isExportedBare, isExportedTyped, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { emptyKeyComments, foldersOf, isFolderKey, type Leaf } from './empty-keys.ts';
import type { ExportOptions } from './file-format.ts';

const limits = {
  /** Maximum nesting depth, since YAML parsers are recursive. Deeper segments stay joined by slashes. */
  depthMax: 32,
  /** YAML requires the explicit `?` syntax for keys longer than 1,024 characters. */
  nameCharsMax: 1000,
} as const;

type Scalar = Leaf & { readonly isBare: boolean };

class Folder extends Map<string, Folder | Scalar> {
  /** The type of its marker, if it has one. */
  type: ValueType | undefined;
}

/**
 * Formats keys as nested YAML, using JSON string syntax for text that may need escaping. The `yaml` package is not used
 * because it leaves terminal control characters unescaped.
 */
export function formatYaml(
  items: readonly Leaf[],
  prefix: string,
  { literalKeys, unquoteNumbers, onNote }: ExportOptions = {},
): string {
  const root = new Folder();
  const folders = new Set(
    items.flatMap((item) => foldersOf(isMarker(item) ? item.key.slice(0, -1) : item.key)),
  );
  const isPlaceholder = (item: Leaf): boolean => {
    // The document itself is always a map.
    if (isMarker(item)) return item.key === prefix;
    if (literalKeys) return false;
    return isFolderKey(item, prefix) || (item.value.length === 0 && folders.has(`${item.key}/`));
  };
  // Sort so that `a` is inserted before `a/b`. `insert` relies on this order to detect a name that is both a key and a
  // folder, which YAML can't represent.
  const sorted = items
    .filter((item) => !isPlaceholder(item))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  for (const item of sorted) {
    const name = item.key.slice(prefix.length, isMarker(item) ? -1 : undefined);
    const mayBeLabel = !literalKeys && !(isMarker(item) && folders.has(item.key));
    const path = mayBeLabel ? toYamlPath(name) : name.split('/');
    insert(root, path, { ...item, isBare: isBare(item, unquoteNumbers) });
  }
  const numbers = sorted.filter((item) => isBare(item, true) && !isBare(item, unquoteNumbers));
  const hint = 'use --unquote-numbers to export them as numbers';
  if (numbers.length > 0)
    onNote?.(`${formatKeyCount(numbers.map(({ key }) => key))} quoted, as strings`, hint);
  return emptyKeyComments(items.filter(isPlaceholder), prefix) + formatMap(root, '');
}

function isBare({ value, valueType }: Leaf, unquoteNumbers = false): boolean {
  const text = Buffer.from(value).toString();
  if (valueType === undefined) return unquoteNumbers ? isExportedTyped(text) : isExportedBare(text);
  // Any client can call any text a literal, so YAML syntax is still quoted.
  return valueType === 'literal' && /^(?!.*: )([-+]?[\w.]([\w.:+ -]*[\w.])?)?$/.test(text);
}

function insert(root: Folder, segments: string[], item: Scalar): void {
  const name = segments.splice(Math.min(segments.length - 1, limits.depthMax)).join('/');
  let folder = root;
  for (const segment of segments) {
    const next = folder.get(segment) ?? new Folder();
    if (!(next instanceof Folder)) {
      const message = `${quoted(next.key)} cannot be both a value and the parent of ${quoted(item.key)}`;
      throw new MokvError('INVALID_ARGUMENT', message, {
        hint: 'rename one of the keys, or export without -o yaml',
      });
    }
    folder.set(segment, next);
    folder = next;
  }
  if (!isMarker(item)) folder.set(name, item);
  // A value takes precedence over the marker of an empty folder with its name.
  else if (!folder.has(name))
    folder.set(name, Object.assign(new Folder(), { type: item.valueType }));
}

function formatMap(folder: Folder, indent: string): string {
  // Unlike `join`, concatenation fails at the longest string, before the rest fills the heap.
  return folder.entries().reduce((text, [segment, node]) => {
    const name = formatString(segment);
    const head = name.length > limits.nameCharsMax ? `? ${name}\n${indent}` : name;
    return `${text}${indent}${head}:${formatNode(node, `${indent}  `)}`;
  }, '');
}

/** Formats the part of a map entry after the colon, or of a list item after the dash. */
function formatNode(node: Folder | Scalar | undefined, indent: string): string {
  if (node === undefined) return ' null\n';
  if (!(node instanceof Folder)) return `${` ${formatValue(node, indent)}`.replace(/^ $/, '')}\n`;
  if (node.size === 0) return node.type === 'list' ? ' []\n' : ' {}\n';
  const length = listLength([...node.keys()], node.type);
  if (length === undefined) return `\n${formatMap(node, indent)}`;
  let text = '\n';
  for (let index = 0; index < length; index += 1)
    text += `${indent}-${formatNode(node.get(`${index}`), `${indent}  `).replace(/^\n +/, ' ')}`;
  return text;
}

function formatValue(scalar: Scalar, indent: string): string {
  const value = Buffer.from(scalar.value);
  if (scalar.valueType === 'binary' || !isUtf8(value))
    return `!!binary ${value.toString('base64') || '""'}`;
  const text = value.toString();
  // YAML spells TOML's inf and nan with a dot.
  if (scalar.isBare) return text.replace(/^([-+]?)inf$/, '$1.inf').replace(/^[-+]?nan$/, '.nan');
  const body = text.replace(/\n$/, '');
  const fitsBlock = body.includes('\n') && !/^\s|\s$|[ \t]\n|(?![\n\t ])[\p{C}\p{Z}]/u.test(body);
  if (!fitsBlock) return formatString(text);
  return `${body === text ? '|-' : '|'}\n${body.replaceAll(/^(?=.)/gm, indent)}`;
}
