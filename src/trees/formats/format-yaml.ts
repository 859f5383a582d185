import { isUtf8 } from 'node:buffer';
import { MokvError } from '../../shared/errors.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { isExportedBare, isExportedTyped, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import { jsonText, quoted } from '../../shared/text/quoted.ts';
import { emptyKeyComments, foldersOf, isFolderKey, type Leaf } from './empty-keys.ts';
import type { ExportOptions } from './file-format.ts';

const limits = {
  /** Maximum nesting depth, since YAML parsers are recursive. Deeper segments stay joined by slashes. */
  depthMax: 32,
  /** YAML requires the explicit `?` syntax for keys longer than 1,024 characters. */
  nameCharsMax: 1000,
} as const;

type Scalar = Leaf & { readonly isBare: boolean };
type Folder = Map<string, Folder | Scalar>;

/**
 * Formats keys as nested YAML, using JSON string syntax for text that may need escaping. The `yaml` package is not used
 * because it leaves terminal control characters unescaped.
 */
export function formatYaml(
  items: readonly Leaf[],
  prefix: string,
  { literalKeys, unquoteNumbers, onNote }: ExportOptions = {},
): string {
  const root: Folder = new Map();
  const folders = new Set(items.flatMap(({ key }) => foldersOf(key)));
  const isPlaceholder = (item: Leaf): boolean =>
    !literalKeys &&
    (isFolderKey(item, prefix) || (item.value.length === 0 && folders.has(`${item.key}/`)));
  // Sort so that `a` is inserted before `a/b`. `insert` relies on this order to detect a name that is both a key and a
  // folder, which YAML can't represent.
  const sorted = items
    .filter((item) => !isPlaceholder(item))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const numbers: string[] = [];
  for (const { key, value } of sorted) {
    const [name, text] = [key.slice(prefix.length), Buffer.from(value).toString()];
    const isBare = unquoteNumbers ? isExportedTyped(text) : isExportedBare(text);
    if (!isBare && isExportedTyped(text)) numbers.push(key);
    insert(root, literalKeys ? name.split('/') : toYamlPath(name), { key, value, isBare });
  }
  const hint = 'use --unquote-numbers to export them as numbers';
  if (numbers.length > 0) onNote?.(`${formatKeyCount(numbers)} quoted, as strings`, hint);
  return emptyKeyComments(items.filter(isPlaceholder), prefix) + formatMap(root, '');
}

function insert(root: Folder, segments: string[], item: Scalar): void {
  const name = segments.splice(Math.min(segments.length - 1, limits.depthMax)).join('/');
  let folder = root;
  for (const segment of segments) {
    const next: Folder | Scalar = folder.get(segment) ?? new Map();
    if (!(next instanceof Map)) {
      const message = `${quoted(next.key)} cannot be both a value and the parent of ${quoted(item.key)}`;
      throw new MokvError('INVALID_ARGUMENT', message, {
        hint: 'rename one of the keys, or export without -o yaml',
      });
    }
    folder.set(segment, next);
    folder = next;
  }
  folder.set(name, item);
}

function formatMap(folder: Folder, indent: string): string {
  const entries = [...folder].map(([segment, node]) => {
    const name = formatString(segment);
    const head = name.length > limits.nameCharsMax ? `? ${name}\n${indent}` : name;
    return `${indent}${head}:${formatNode(node, `${indent}  `)}`;
  });
  return entries.join('');
}

/** Formats the part of a map entry after the colon. A folder with children 0, 1, 2 and so on becomes a list. */
function formatNode(node: Folder | Scalar, indent: string): string {
  if (!(node instanceof Map)) return ` ${formatValue(node, indent)}\n`;
  const list = Array.from({ length: node.size }, (_, index) => node.get(`${index}`));
  if (!list.every((one) => one !== undefined)) return `\n${formatMap(node, indent)}`;
  return `\n${list.map((one) => `${indent}- ${formatNode(one, `${indent}  `).trimStart()}`).join('')}`;
}

function formatValue(scalar: Scalar, indent: string): string {
  const value = Buffer.from(scalar.value);
  if (!isUtf8(value)) return `!!binary ${value.toString('base64')}`;
  const text = value.toString();
  if (scalar.isBare) return text;
  const body = text.replace(/\n$/, '');
  const fitsBlock = body.includes('\n') && !/^\s|\s$|[ \t]\n|(?![\n\t ])[\p{C}\p{Z}]/u.test(body);
  if (!fitsBlock) return formatString(text);
  return `${body === text ? '|-' : '|'}\n${body.replaceAll(/^(?=.)/gm, indent)}`;
}

function formatString(text: string): string {
  const isPlain =
    /^[\p{L}_/][\p{L}\w./@: -]*$/u.test(text) &&
    !/: |[: ]$|^\/\/|^(y|n|yes|no|on|off|true|false|null)$/i.test(text);
  if (isPlain) return text;
  return jsonText(text).replaceAll(
    /[\ufeff\ufffe\uffff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16)}`,
  );
}
