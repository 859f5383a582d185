import { isUtf8 } from 'node:buffer';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { absolutePath, followLinks } from '../../shared/files/follow-links.ts';
import { readSmallFile } from '../../shared/files/small-file.ts';
import { positionAt } from '../../shared/formats/text.ts';
import { refusal } from '../../shared/safety-checks.ts';
import type { TemplateFile } from './output-files.ts';

export interface TemplatePaths {
  readonly source: string;
  readonly target: string | undefined;
}

/** Reads and parses the templates. Throws if one would overwrite a template, another output or the cache file. */
export async function readTemplates(
  pairs: readonly TemplatePaths[],
  cache: string | undefined,
): Promise<TemplateFile[]> {
  const folder = [...pairs.map(({ target }) => target), cache].find((path) => path?.endsWith('/'));
  if (folder !== undefined) {
    const message = `${folder} names a directory, but the output is one file`;
    throw refusal({
      check: 'folder-as-file',
      message,
      hint: "add the file's name after the slash",
    });
  }
  const others = [...pairs.map(({ source }) => source), ...(cache ? [cache] : [])];
  const taken = new Set(await Promise.all(others.map(identityOf)));
  const files: TemplateFile[] = [];
  for (const pair of pairs) {
    const target = pair.target && absolutePath(pair.target);
    const identity = target && (await identityOf(target));
    if (identity && taken.has(identity)) {
      throw new MokvError('USAGE', `${pair.target} is specified more than once`, {
        hint: 'use a different output file for each template',
      });
    }
    if (identity) taken.add(identity);
    const { parseTemplate } = await import('../templates/parse-template.ts');
    files.push({ render: parseTemplate(await readExactText(pair.source), pair.source), target });
  }
  return files;
}

/** A template's own text is output, so only a BOM is removed, which few programs accept. */
async function readExactText(path: string): Promise<string> {
  const { bytes } = await readSmallFile(path);
  const text = new TextDecoder().decode(bytes);
  // UTF-16 without a BOM can be valid UTF-8, in which no tag would be found.
  const offset = text.search(isUtf8(bytes) ? /\{\0[{%]/ : /\uFFFD/);
  if (offset === -1) return text;
  throw new MokvError('CONFIG', `${path}:${positionAt(text, offset).line}: the line is not UTF-8`, {
    hint: "save the template as UTF-8; use 'file' to detect its encoding and 'iconv' to convert it",
  });
}

/**
 * Returns an ID shared by all paths to the same file, including bind mounts. Hard links get different IDs, because
 * replacing one link by a rename doesn't affect the others.
 */
async function identityOf(path: string): Promise<string> {
  const stats = await stat(path, { bigint: true }).catch(() => undefined);
  return stats?.nlink === 1n ? `${stats.dev}:${stats.ino}` : resolve(await followLinks(path));
}
