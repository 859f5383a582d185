import { resolve } from 'node:path';
import type { Plugin } from 'rolldown';

const yoga = '\0yoga';
const screen = '\0screen';

/** Matches the block in which Ink loads React DevTools when DEV=true. */
const devToolsBlock = /^if \(process\.env\['DEV'\] === 'true'\) \{$[\s\S]*?^\}$/gm;

/**
 * Removes Ink's two uses of top-level await, which CommonJS does not support. The DevTools import is dropped, and
 * `runScreen` loads the WebAssembly for the Yoga layout engine before importing Ink.
 */
export const inkWithoutAwait: Plugin = {
  name: 'ink-without-await',
  transform: {
    filter: { id: /\/ink\/build\/reconciler\.js$/ },
    handler: (code) => code.replaceAll(devToolsBlock, ''),
  },
  resolveId: (source, importer) => {
    if (source === 'yoga-layout' || source === yoga) return yoga;
    return source.endsWith('/run-screen.tsx') && importer !== screen ? screen : undefined;
  },
  load: (id) => sources[id],
};

const sources: Readonly<Record<string, string>> = {
  [yoga]: `
    import { loadYoga } from 'yoga-layout/load';
    let Yoga;
    export { Yoga as default };
    export const load = async () => (Yoga ??= await loadYoga());`,
  [screen]: `
    import { load } from ${JSON.stringify(yoga)};
    export async function runScreen(options) {
      await load();
      return (await import(${JSON.stringify(resolve('src/tui/run-screen.tsx'))})).runScreen(options);
    }`,
};
