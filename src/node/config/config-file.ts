import { type Document, isAlias, isMap, isScalar, isSeq, type Node, type Pair, visit } from 'yaml';
import { MokvError } from '../../shared/errors.ts';
import { readTextFile } from '../../shared/files/small-file.ts';
import type { TextPosition } from '../../shared/formats/text.ts';
import { describeYamlError, parseYamlDocument } from '../../shared/formats/yaml.ts';
import { quoted } from '../../shared/text/quoted.ts';

export const limits = {
  /**
   * Maximum config file size, far above any real config. Without a limit, a megabyte of brackets would take seconds to
   * parse.
   */
  configFileBytesMax: 64 * 1024,
} as const;

/** Reads the entries of a configuration file. Rejects with CONFIG or FILE_PERMISSION. */
export async function readConfigFile(path: string): Promise<readonly ConfigEntry[]> {
  const text = await readTextFile(path, { bytesMax: limits.configFileBytesMax, isRegular: true });
  return parseConfigText(text, path);
}

/** An unvalidated scalar or list of scalars. */
export type RawValue = string | readonly string[];

export interface ConfigEntry {
  readonly key: string;
  readonly value: RawValue;
  readonly line: number;
}

/**
 * Parses a YAML file of `key: value` lines, where each value is a scalar or a list of scalars. Scalars stay strings so
 * that YAML does not turn `0x50` or `1e3` into numbers.
 * @throws CONFIG with file, line and column for anything else.
 */
export function parseConfigText(text: string, path: string): readonly ConfigEntry[] {
  const { document, positionOf } = parseYamlDocument(
    text,
    { schema: 'failsafe', uniqueKeys: false },
    (place, what) => syntaxError({ path, ...place }, what),
  );
  const at = (offset: number | undefined): FilePosition => ({ path, ...positionOf(offset) });
  const [warning] = document.warnings;
  if (warning !== undefined) throw syntaxError(at(warning.pos[0]), describeYamlError(warning));
  rejectSpecialNodes(document, at);
  const { contents } = document;
  if (contents === null || (isScalar(contents) && contents.value === '')) return [];
  if (!isMap(contents))
    throw syntaxError(at(contents.range?.[0]), 'expected lines of the form key: value');
  const entries = contents.items.map((pair) => parseEntry(pair, at));
  rejectDuplicates(entries, path);
  return entries;
}

interface FilePosition extends TextPosition {
  readonly path: string;
}

type PositionAt = (offset: number | undefined) => FilePosition;

/**
 * Rejects YAML anchors and aliases, which can expand a small file to a huge document, and tags, which change a value's
 * type.
 */
function rejectSpecialNodes(document: Document.Parsed, at: PositionAt): void {
  visit(document, {
    Node: (_key, node) => {
      const place = at(node.range?.[0]);
      if (isAlias(node)) throw syntaxError(place, 'aliases are not supported');
      if (node.anchor !== undefined) throw syntaxError(place, 'anchors are not supported');
      if (node.tag !== undefined) throw syntaxError(place, 'tags are not supported');
    },
  });
}

function parseEntry(pair: Pair, at: PositionAt): ConfigEntry {
  const { key, value } = pair as Pair<Node, Node | null>;
  const place = at(key.range?.[0]);
  if (!isScalar(key) || typeof key.value !== 'string')
    throw syntaxError(place, 'the setting name must be a string');
  const name = key.value;
  if (isSeq(value)) {
    return {
      key: name,
      value: value.items.map((item) => scalarText(item, name, place)),
      line: place.line,
    };
  }
  if (isMap(value)) throw syntaxError(place, `${quoted(name)}: expected a value, got a map`);
  return { key: name, value: scalarText(value, name, place), line: place.line };
}

function scalarText(node: unknown, key: string, place: FilePosition): string {
  if (!isScalar(node))
    throw syntaxError(
      place,
      `${quoted(key)}: list items must be plain values, not nested lists or maps`,
    );
  const text = String(node.value);
  const isPlain = node.type === undefined || node.type === 'PLAIN';
  if (isPlain && /^(|~|null|Null|NULL)$/.test(text)) {
    throw syntaxError(place, `${quoted(key)}: expected a value, got nothing`);
  }
  return text;
}

function rejectDuplicates(entries: readonly ConfigEntry[], path: string): void {
  const lineOfKey = new Map<string, number>();
  for (const { key, line } of entries) {
    const first = lineOfKey.get(key);
    if (first !== undefined) {
      throw syntaxError(
        { path, line, col: 1 },
        `${quoted(key)} is set twice, first on line ${first}`,
      );
    }
    lineOfKey.set(key, line);
  }
}

function syntaxError({ path, line, col }: FilePosition, what: string): MokvError {
  return new MokvError('CONFIG', `${path}:${line}:${col}: ${what}`);
}
