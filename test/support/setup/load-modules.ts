// Preloaded into test workers, which run the source with Node's own loader instead of Vite's.
import { readFileSync } from 'node:fs';
import { enableCompileCache, type ResolveFnOutput, registerHooks } from 'node:module';
import { dirname, join } from 'node:path';
import { transformSync } from 'esbuild';

// The cache also holds the result of type stripping, which is most of the time to load a module.
enableCompileCache(join(import.meta.dirname, '../../../node_modules/.cache/tests'));

const resolved = new Map<string, ResolveFnOutput>();

registerHooks({
  // Node resolves a specifier again for each file that imports it, and for each call of `import()`.
  resolve(specifier, context, nextResolve) {
    const key = `${dirname(context.parentURL ?? '')} ${specifier} ${context.conditions}`;
    const result = resolved.get(key) ?? { ...nextResolve(specifier, context), shortCircuit: true };
    resolved.set(key, result);
    return result;
  },
  // Node strips types, but does not compile JSX.
  load(url, context, nextLoad) {
    if (!url.endsWith('.tsx')) return nextLoad(url, context);
    const options = { loader: 'tsx', jsx: 'automatic' } as const;
    const { code } = transformSync(readFileSync(new URL(url), 'utf8'), options);
    return { format: 'module', source: code, shortCircuit: true };
  },
});
