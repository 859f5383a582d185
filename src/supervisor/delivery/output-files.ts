import { MokvError } from '../../shared/errors.ts';
import { type RenderedFile, readOutput } from '../../shared/files/outputs/replace-outputs.ts';
import { privateMode } from '../../shared/files/replace-files.ts';
import type { Entry } from '../keys/key-entries.ts';

export interface TemplateFile {
  readonly render: (entries: readonly Entry[]) => Promise<Buffer>;
  /** Absolute output path with symlinks unresolved, or undefined to print the result. */
  readonly target: string | undefined;
}

/** Renders the templates and compares the results with the files on disk. It has no side effects. */
export async function renderFiles(
  templates: readonly TemplateFile[],
  entries: readonly Entry[],
  givenMode: number | undefined,
): Promise<RenderedFile[]> {
  const files: RenderedFile[] = [];
  for (const { render, target } of templates) {
    if (target === undefined) continue;
    const bytes = await render(entries);
    const { path, old } = await readOutput(target);
    // Check again for duplicate outputs, because a symlink may have been retargeted since startup.
    if (files.some((file) => file.path === path)) {
      throw new MokvError('USAGE', `two templates write to ${path}`, {
        hint: 'use a different output file for each template',
      });
    }
    const oldMode = old && old.stats.mode & 0o777;
    const mode = givenMode ?? oldMode ?? privateMode;
    files.push({
      path,
      bytes,
      mode,
      old,
      isChanged: !old?.bytes.equals(bytes) || mode !== oldMode,
    });
  }
  return files;
}
