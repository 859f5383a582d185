import { isUtf8 } from 'node:buffer';
import { MokvError } from '../../shared/errors.ts';
import { implicitTypes } from '../../shared/formats/yaml-scalars.ts';
import type { DocumentPath, FileContent } from './file-content.ts';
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
  for (const [name, layers] of groupFields(maps)) addNode(content, [name], layers);
  content.addMarkers();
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
 * and other values replace earlier ones.
 */
function addNode(content: FileContent, path: DocumentPath, layers: readonly unknown[]): void {
  const node = layers.at(-1);
  if (node instanceof YamlScalar) addScalar(content, path, node);
  else if (Array.isArray(node)) {
    content.addFolder(path, 'list');
    for (const [index, item] of node.entries()) addNode(content, [...path, index], [item]);
  } else {
    content.addFolder(path, 'map');
    const maps = layers.slice(layers.findLastIndex((layer) => !isYamlMap(layer)) + 1);
    for (const [name, values] of groupFields(maps.filter(isYamlMap)))
      addNode(content, [...path, name], values);
  }
}

function addScalar(content: FileContent, path: DocumentPath, { value, style }: YamlScalar): void {
  const name = content.addLeaf(path, style === 'null');
  if (style === 'null') content.skip(name, 'skipped: the value is null');
  else if (typeof value !== 'string') {
    content.set(name, value);
    content.setType(name, isUtf8(value) ? 'binary' : undefined);
  } else if (style === 'plain' || style === 'string') {
    const isLiteral = style === 'plain' && implicitTypes(value).length > 0;
    content.setScalar(name, value, isLiteral);
  } else {
    content.setBlank(name, style === 'blank' ? style : 'swallowed');
    content.setType(name, style === 'emptyBlock' ? undefined : 'literal');
  }
}
