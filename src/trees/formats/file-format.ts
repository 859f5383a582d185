import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { MokvError } from '../../shared/errors.ts';
import { detectEncoding } from '../../shared/formats/text.ts';
import { count } from '../../shared/text/quantity.ts';

/** Bytes to read for format detection; enough to get past a license header. */
const headBytes = 8 * 1024;

export const exportFormats = ['mokv', 'consul', 'etcd'] as const;
export const documentFormats = ['yaml', 'json', 'toml', 'properties', 'env', 'compose'] as const;

export type ExportFormat = (typeof exportFormats)[number];
export type FileFormat = ExportFormat | (typeof documentFormats)[number];

export interface FileOptions {
  /** Prepended to every key. */
  readonly prefix?: string | undefined;
  /** Detected by default. */
  readonly format?: FileFormat | undefined;
  /** The 1-based numbers of the documents to merge. */
  readonly document?: 'all' | readonly number[] | undefined;
  /** `NAME=value` definitions for a .env file. */
  readonly var?: readonly string[] | undefined;
  /** False keeps `$NAME` in a .env file as written. */
  readonly interpolate?: boolean | undefined;
}

/**
 * Selects the documents of a multi-document file. They are merged only on request, because they
 * are often alternatives, such as Spring profiles.
 */
export function selectDocuments<Document>(
  all: readonly Document[],
  { document }: FileOptions,
): readonly Document[] {
  if (document === 'all' || (document === undefined && all.length <= 1)) return all;
  const selected = (document ?? []).flatMap((number) => all.slice(number - 1, number));
  if (selected.length === document?.length) return selected;
  const message = `the file has ${document ? 'only ' : ''}${count(all.length, 'document')}`;
  throw new MokvError('USAGE', message, {
    hint: 'select one with --document 1, or merge them in order with --document 1,2 or --document all',
  });
}

/** Returns the format if the file name determines it. 'export' covers mokv, Consul and etcd exports. */
export async function detectFileFormat(
  path: string,
): Promise<'export' | 'toml' | 'properties' | undefined> {
  if (/\.(ndjson|jsonl)$/i.test(path)) return 'export';
  const format = (['toml', 'properties'] as const).find((one) =>
    path.toLowerCase().endsWith(`.${one}`),
  );
  return format && !looksLikeYaml(format, await readHead(path)) ? format : undefined;
}

/** Whether the name suggests a format that `apply` reads and `import` does not. */
export function isConfigFileName(path: string): boolean {
  return /\.(ya?ml|toml|properties)$|\.env(\.|$)/i.test(basename(path));
}

/**
 * Detects YAML content in a file named *.toml or *.properties. This is for backward compatibility: 0.3 and earlier
 * parsed these files as YAML. A flat `a: b` line is also valid .properties syntax, so it does not identify a
 * .properties file as YAML.
 */
function looksLikeYaml(format: 'toml' | 'properties', head: string): boolean {
  const lines = head
    .replaceAll('\r\n', '\n')
    .replaceAll(/^\s*#.*\n/gm, '')
    .trimStart();
  if (/^(\{|---\s)/.test(lines)) return true;
  if (format === 'toml') return /^("[^"\n]*"|'[^'\n]*'|[^="'[\n]+):\s/.test(lines);
  return /^[^\s!=]+:[ \t]*\n\s*?([ \t][^\s=]+:\s|- )/m.test(lines) && !/^[^\s:]+ ?=/m.test(lines);
}

/**
 * Reads the start of a file. Returns '' for pipes, which can be read only once, and on errors, which the parser reports
 * later.
 */
async function readHead(path: string): Promise<string> {
  try {
    if (!(await stat(path)).isFile()) return '';
    const bytes = await buffer(createReadStream(path, { end: headBytes - 1 }));
    return new TextDecoder(detectEncoding(bytes)).decode(bytes);
  } catch {
    return '';
  }
}

export const envAssignment = /^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*=/;

/** Detects the format from the first line, and adds a note if that line is ambiguous. */
export function detectFormat(
  path: string,
  text: string,
  notes: string[],
): 'export' | 'env' | 'yaml' {
  // Check for exports first. An export of one key is also valid JSON, and reading it as a config file would create keys
  // named `key`, `value` and `rev`.
  if (exportStartPattern.test(text) || isEtcdResponse(text)) return 'export';
  if (/\.(ya?ml|json|ini|toml|properties)$/i.test(path)) return 'yaml';
  const [first = ''] = /^[ \t]*[^\s#].*/m.exec(text) ?? [];
  if (/\.env(\.|$)/i.test(basename(path))) return /^[^:{"']*=/.test(first) ? 'env' : 'yaml';
  const [head] = envAssignment.exec(first) ?? [];
  if (head === undefined) return 'yaml';
  const format = /^\s*[^\s"']+\s*:(\s|$)/.test(first) ? 'yaml' : 'env';
  if (/\.|\s=/.test(head) || /^[^"'#]*:(\s|$)/.test(first)) {
    notes.push(`the format is ambiguous; assuming --format ${format}`);
  }
  return format;
}

/** Matches the start of an export: an array of keys, an etcd response, or a mokv, Consul or etcd key record. */
const exportStartPattern =
  /^\s*(\[\s*\{|\{\s*("header":\s*\{\s*"(cluster_id|member_id|revision|raft_term)"|"key":\s*"[^\n]*",\s*("rev":\s*\d+,\s*"create_rev"|"flags":\s*\d+,\s*"value"|"create_revision":\s*\d+,\s*"mod_revision")))/;

/** Detects an etcd response even if a script has sorted its fields or removed its header. */
function isEtcdResponse(text: string): boolean {
  return /^\s*\{\s*"(count|header|kvs)"/.test(text) && /"kvs":\s*\[/.test(text);
}
