import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isMissingFile } from '../../shared/file-error.ts';
import { quoted } from '../../shared/quoted.ts';
import { readSmallFile } from '../../shared/small-file.ts';

export interface Draft {
  readonly key: string;
  readonly path: string;
  /** What the file held before the user wrote; undefined when the user has written all of it. */
  readonly before: Uint8Array | undefined;
}

/** What the user writes is in a file until it is stored, so that no failure and no exit loses it. */
export class Drafts {
  readonly #open = new Set<Draft>();

  /** Makes a file that only its owner can read. */
  async open(key: string, value: Uint8Array, by: 'user' | 'store'): Promise<Draft> {
    const path = join(await mkdtemp(join(tmpdir(), 'mokv-edit-')), 'value');
    await writeFile(path, value, { mode: 0o600 });
    const draft = { key, path, before: by === 'store' ? value : undefined };
    this.#open.add(draft);
    return draft;
  }

  async drop(draft: Draft): Promise<void> {
    this.#open.delete(draft);
    await rm(dirname(draft.path), { recursive: true, force: true });
  }

  /** Removes the files without anything new. @returns a line for each of the others. */
  async close(): Promise<readonly string[]> {
    const lines: string[] = [];
    for (const draft of [...this.#open]) {
      if (await holdsNothingNew(draft)) await this.drop(draft);
      else lines.push(`what you wrote for ${quoted(draft.key)} is in ${draft.path}`);
    }
    return lines;
  }
}

function holdsNothingNew({ path, before }: Draft): Promise<boolean> {
  return readSmallFile(path).then(
    ({ bytes }) => before !== undefined && bytes.equals(before),
    isMissingFile,
  );
}
