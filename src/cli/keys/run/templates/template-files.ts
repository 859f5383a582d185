import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { MokvError } from '../../../../shared/errors.ts';
import { readSmallFile } from '../../../../shared/files/small-file.ts';
import { decodeText } from '../../../../shared/formats/text.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { absolutePath, followLinks } from '../files/follow-links.ts';
import type { TemplateFile } from '../files/output-files.ts';
import type { RunOptions } from '../run-options.ts';

/**
 * Matches output paths that refer to stdout. They must not be replaced like regular files: if stdout is redirected to a
 * log file, that would destroy the log.
 */
const standardOutput = /^\/(dev\/stdout|(dev|proc\/self)\/fd\/1)$/;

/** Reads and parses the template file (IN) of each `--template IN:OUT` flag. */
export async function readTemplates(
  { template = [], once, cache }: RunOptions,
  warn: (message: string, hint?: string) => void,
): Promise<TemplateFile[]> {
  const pairs = template.map((given) => {
    const [source, target, more] = given.split(':');
    if (source && target !== '' && more === undefined && (target || once))
      return { source, target: standardOutput.test(target ?? '') ? undefined : target };
    throw new MokvError('USAGE', `invalid --template ${quoted(given)}: expected IN:OUT`, {
      hint: 'use --reload to run a command; with --once, omit :OUT to print the result',
    });
  });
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
    const { parseTemplate } = await import('./template.ts');
    const text = decodeText((await readSmallFile(pair.source)).bytes, pair.source);
    files.push({ render: parseTemplate(text, pair.source, warn), target });
  }
  return files;
}

/**
 * Returns an ID shared by all paths to the same file, including bind mounts. Hard links get different IDs, because
 * replacing one link by a rename doesn't affect the others.
 */
async function identityOf(path: string): Promise<string> {
  const stats = await stat(path, { bigint: true }).catch(() => undefined);
  return stats?.nlink === 1n ? `${stats.dev}:${stats.ino}` : resolve(await followLinks(path));
}
