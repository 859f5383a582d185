import { basename } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { count } from '../../shared/text/quantity.ts';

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
  /** False makes the keys of an export permanent. */
  readonly ttl?: boolean | undefined;
}

/** The flags of `export -o yaml`, `-o env` and `-o sh`. */
export interface ExportOptions {
  readonly keepNames?: boolean | undefined;
  /** Gives folder keys and Kubernetes labels no special treatment. */
  readonly literalKeys?: boolean | undefined;
  readonly unquoteNumbers?: boolean | undefined;
  readonly onNote?: (note: string, hint: string) => void;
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
export function detectFileFormat(path: string): 'export' | 'toml' | 'properties' | undefined {
  if (/\.(ndjson|jsonl)$/i.test(path)) return 'export';
  return (['toml', 'properties'] as const).find((one) => path.toLowerCase().endsWith(`.${one}`));
}

/** Whether the name suggests a format that `apply` reads and `import` does not. */
export function isConfigFileName(path: string): boolean {
  return /\.(ya?ml|toml|properties)$|\.env(\.|$)/i.test(basename(path));
}

export const envAssignment = /^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*=/;

/** Returns the format that the first line suggests, followed by any others that the text may be written in. */
export function detectFormats(
  path: string,
  text: string,
): ['export' | 'env' | 'yaml', ...FileFormat[]] {
  // Check for exports first. An export of one key is also valid JSON, and reading it as a config file would create keys
  // named `key`, `value` and `rev`.
  if (startsLikeExport(text)) return ['export'];
  const [first = ''] = /^[ \t]*[^\s#].*/m.exec(text) ?? [];
  if (first.trimStart().startsWith('{') && /"key"\s*:/.test(text)) return ['yaml', 'mokv'];
  if (/\.(ya?ml|json|ini|toml|properties)$/i.test(path)) return ['yaml'];
  if (/\.env(\.|$)/i.test(basename(path))) return [/^[^:{"']*=/.test(first) ? 'env' : 'yaml'];
  const [head] = envAssignment.exec(first) ?? [];
  if (head === undefined) return ['yaml'];
  if (/^\s*[^\s"']+\s*:(\s|$)/.test(first)) return ['yaml', 'env'];
  const others: FileFormat[] = /\s=/.test(head) ? ['toml'] : [];
  // Names with a dot are typical of Java properties. A quoted value can span lines, which then only look like names.
  const unquoted = text.replaceAll(/='[^']*'|="[^"\\]*(?:\\.[^"\\]*)*"/gs, '=');
  if (others.length > 0 || /^[ \t]*[\w-]+\.[\w.-]*[ \t]*=/m.test(unquoted))
    others.push('properties');
  if (/^[^"'#]*:(\s|$)/.test(first)) others.push('yaml');
  return ['env', ...others];
}

/** Matches the start of an export: several keys, an etcd response, or one record from mokv, Consul or etcd. */
const exportStartPattern =
  /^\s*(\[\s*\{|\{\s*("(key|value)":[\s\S]*\}\r?\n\{|"header":\s*\{\s*"(cluster_id|member_id|revision|raft_term)"|"key":\s*"[^\n]*",\s*("value\w*":.*\n\s*){0,2}("rev":\s*\d+,\s*"create_rev"|"flags":\s*\d+,\s*"value"|"create_revision":\s*\d+,\s*"mod_revision")))/;

/** Also detects an etcd response if a script has sorted its fields or removed its header. */
function startsLikeExport(text: string): boolean {
  if (exportStartPattern.test(text)) return true;
  return /^\s*\{\s*"(count|header|kvs)"/.test(text) && /"kvs":\s*\[/.test(text);
}
