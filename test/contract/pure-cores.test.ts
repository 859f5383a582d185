import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

// The linter keeps imports, clocks and timers out of the cores. It has no rule for these words.
it.each(['raft', 'kv', 'gossip/core', 'http2'])(
  'src/node/%s neither awaits nor draws lots',
  (core) => {
    const sources = globSync(`src/node/${core}/**/*.ts`).filter(
      (file) => !/(\.test|http2-socket)\.ts$/.test(file),
    );
    const impure = sources.filter((file) =>
      /\b(async|await|Math\.random)\b/.test(readFileSync(file, 'utf8')),
    );
    expect({ hasSources: sources.length > 0, impure }).toEqual({ hasSources: true, impure: [] });
  },
);
