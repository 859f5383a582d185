import { Schema } from 'yaml';
import { MokvError } from '../../shared/errors.ts';
import type { FileContent } from './file-content.ts';
import { type FileOptions, selectDocuments } from './file-format.ts';
import { isYamlMap, parseYamlDocuments, YamlScalar } from './parse-yaml.ts';

/** Reads YAML or JSON. Maps and lists become folders, with list items named 0, 1, 2 and so on. */
export function readYaml(text: string, options: FileOptions, content: FileContent): void {
  const { documents, risks } = parseYamlDocuments(text, (all) => selectDocuments(all, options));
  for (const risk of options.format ? [] : risks)
    content.risks.push({ ...risk, hint: `${risk.hint}; to accept it, add --format yaml` });
  const maps = documents.filter((document) => document !== null && !isBlank(document));
  if (!maps.every(isYamlMap))
    throw new MokvError('USAGE', 'the document is not a map of keys and values');
  for (const [name, layers] of groupFields(maps)) addNode(content, [name], layers, false);
}

function isBlank(node: unknown): boolean {
  return node instanceof YamlScalar && node.style === 'blank';
}

/** Groups the values of several maps by field name, preserving map order. */
function groupFields(maps: readonly object[]): Map<string, unknown[]> {
  const fields = new Map<string, unknown[]>();
  for (const [name, value] of maps.flatMap((map) => Object.entries(map))) {
    const layers = fields.getOrInsert(name, []);
    // A field with no value (`db:`) does not override a map from an earlier document.
    if (!isBlank(value) || !isYamlMap(layers.at(-1))) layers.push(value);
  }
  return fields;
}

/**
 * Adds the keys under `path`. `layers` holds that path's value in each document. As in Spring and Helm, maps are merged
 * and other values replace earlier ones. `isNumbered` is true inside a map with list-like keys (0, 1, 2).
 */
function addNode(
  content: FileContent,
  path: readonly string[],
  layers: readonly unknown[],
  isNumbered: boolean,
): void {
  const node = layers.at(-1);
  if (node instanceof YamlScalar) {
    const name = content.addLeaf(path);
    if (isNumbered) content.noteLoss(name, 'listed');
    addScalar(content, name, node);
    return;
  }
  const isList = Array.isArray(node);
  if (isList) content.addList(`${path.join('/')}/`);
  const maps = layers
    .slice(layers.findLastIndex((layer) => !isYamlMap(layer)) + 1)
    .filter(isYamlMap);
  const fields = [...groupFields(isList ? [node] : maps)];
  if (fields.length === 0) content.addEmptyCollection(path);
  const looksLikeList = !isList && fields.every(([name], index) => name === `${index}`);
  for (const [name, values] of fields)
    addNode(content, [...path, name], values, isNumbered || looksLikeList);
}

function addScalar(content: FileContent, name: string, { value, style }: YamlScalar): void {
  if (style === 'null') content.skip(name, 'skipped: the value is null');
  else if (style === 'blank' || style === 'swallowed') {
    content.setBlank(name, style);
    if (style === 'blank') content.noteLoss(name, 'blank');
  } else if (typeof value !== 'string') content.set(name, value);
  else content.setScalar(name, value, style === 'plain' && isTyped(value));
}

/**
 * Patterns for unquoted scalars that YAML parses as something other than a string. They include YAML 1.1, used by Helm
 * and Spring, in which `no` is a boolean and `2026-01-01` is a date.
 */
const typePatterns = ['core', 'yaml-1.1'].flatMap((schema) =>
  new Schema({ schema }).tags.flatMap((tag) => ('test' in tag && tag.test ? [tag.test] : [])),
);

function isTyped(text: string): boolean {
  // Treat a single non-digit character as a string. YAML 1.1 defines `y` and `n` as booleans and `.` as a number, but
  // most parsers read them as strings.
  return !/^\D$/.test(text) && typePatterns.some((pattern) => pattern.test(text));
}
