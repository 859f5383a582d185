import type { Stats } from 'node:fs';
import { type FileHandle, realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import { isMissingFile } from '../../../shared/file-error.ts';
import { quoted } from '../../../shared/quoted.ts';
import { privateMode, replaceFiles } from '../../../shared/replace-files.ts';
import { readSmallFile } from '../../../shared/small-file.ts';
import { decodeText } from '../../../shared/text.ts';
import type { Entry } from './followed-keys.ts';
import type { RunOptions } from './run-options.ts';
import type { Template } from './template.ts';

const limits = { bytesMax: 256 * 1024 * 1024 } as const;

export interface TemplateFile {
  readonly fill: Template;
  /** Undefined: it is printed. */
  readonly target: string | undefined;
}

interface FilledFile {
  readonly path: string;
  readonly bytes: Buffer;
  readonly mode: number;
  readonly old: Stats | undefined;
  readonly isChanged: boolean;
}

/** Reads and parses each IN of `--template IN:OUT`. */
export async function readTemplates(
  { template = [], once, cache }: RunOptions,
  warn: (message: string, hint?: string) => void,
): Promise<TemplateFile[]> {
  const pairs = template.map((given) => {
    const [source, target, more] = given.split(':');
    if (source && target !== '' && more === undefined && (target || once))
      return { source, target };
    throw new MokvError('USAGE', `--template ${quoted(given)} is not IN:OUT`, {
      hint: 'a command goes into --reload; with --once, IN alone prints the result',
    });
  });
  const others = [...pairs.map(({ source }) => source), ...(cache ? [cache] : [])];
  const taken = new Set(await Promise.all(others.map(followed)));
  const files: TemplateFile[] = [];
  for (const pair of pairs) {
    const target = pair.target && (await followed(pair.target));
    if (target && taken.has(target)) {
      throw new MokvError('USAGE', `${pair.target} is named twice`, {
        hint: 'give each template an OUT of its own',
      });
    }
    if (target) taken.add(target);
    const { parseTemplate } = await import('./template.ts');
    const text = decodeText((await readSmallFile(pair.source)).bytes, pair.source);
    files.push({ fill: parseTemplate(text, pair.source, warn), target });
  }
  return files;
}

/** A link, such as one in nginx's sites-enabled, stays a link. */
function followed(path: string): Promise<string> {
  return realpath(path).catch(() => resolve(path));
}

/** Fills the templates in, and compares the results with what is on the disk. */
export async function fillFiles(
  templates: readonly TemplateFile[],
  entries: readonly Entry[],
  givenMode: number | undefined,
): Promise<FilledFile[]> {
  const files: FilledFile[] = [];
  for (const { fill, target: path } of templates) {
    if (path === undefined) continue;
    const bytes = Buffer.from(fill(entries));
    const old = await readSmallFile(path, { ...limits, isRegular: true }).catch(
      (error: unknown) => {
        if (isMissingFile(error)) return undefined;
        throw error;
      },
    );
    const oldMode = old && old.stats.mode & 0o777;
    const mode = givenMode ?? oldMode ?? privateMode;
    files.push({
      path,
      bytes,
      mode,
      old: old?.stats,
      isChanged: !old?.bytes.equals(bytes) || mode !== oldMode,
    });
  }
  return files;
}

/** Replaces the files that have changed, unless `validate` rejects. It gets a path with the new content of each file. */
export async function replaceFilled(
  files: readonly FilledFile[],
  validate: (paths: readonly string[]) => Promise<void>,
): Promise<void> {
  const paths = new Map(files.map(({ path }) => [path, path]));
  const changed = files.filter(({ isChanged }) => isChanged);
  if (changed.length === 0) return validate([...paths.values()]);
  const replacements = changed.map(({ path, bytes, mode, old }, index) => ({
    path,
    content: async (file: FileHandle, temporary: string): Promise<void> => {
      await file.writeFile(bytes);
      // A daemon may read the file as its owner or by its group. Only root can give a file away.
      if (old) await file.chown(process.getuid?.() === 0 ? old.uid : -1, old.gid);
      await file.chmod(mode);
      paths.set(path, temporary);
      // None is renamed before the last one is written.
      if (index === changed.length - 1) await validate([...paths.values()]);
    },
  }));
  await replaceFiles(...replacements);
}
