import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { replay } from './replay.ts';

const directory = new URL('./transcripts/', import.meta.url);

/**
 * Each file is a transcript of comments, commands (prefixed with `>`) and the nodes' expected output. `vitest -u`
 * regenerates the output; review the diff before committing it.
 */
describe('Raft', () => {
  it.each(readdirSync(directory).filter((name) => name.endsWith('.txt')))(
    'matches the transcript %s',
    async (name) => {
      const file = new URL(name, directory);
      await expect(replay(readFileSync(file, 'utf8'))).toMatchFileSnapshot(file.pathname);
    },
  );
});
