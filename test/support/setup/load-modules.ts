// Preloaded into test workers, which run the source with Node's own loader instead of Vite's.
import { readFileSync } from 'node:fs';
import { enableCompileCache, registerHooks } from 'node:module';
import { join } from 'node:path';
import { transformSync } from 'esbuild';

// The cache also holds the result of type stripping, which is most of the time to load a module.
enableCompileCache(join(import.meta.dirname, '../../../node_modules/.cache/tests'));

// Node strips types, but does not compile JSX.
registerHooks({
  load(url, context, nextLoad) {
    if (!url.endsWith('.tsx')) return nextLoad(url, context);
    const options = { loader: 'tsx', jsx: 'automatic' } as const;
    const { code } = transformSync(readFileSync(new URL(url), 'utf8'), options);
    return { format: 'module', source: code, shortCircuit: true };
  },
});
