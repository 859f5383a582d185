import { basename } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import type { Risk } from '../../shared/safety-checks.ts';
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
}

/** The flags of `export -o yaml` and `export -o env`. */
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

/** Detects the format from the first line, and adds a risk if that line is ambiguous. */
export function detectFormat(path: string, text: string, risks: Risk[]): 'export' | 'env' | 'yaml' {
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
    risks.push({
      check: 'ambiguous-format',
      message: `the format is ambiguous; assuming --format ${format}`,
      hint: 'select the format with --format env, yaml, toml or properties',
    });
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
