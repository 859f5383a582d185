import { resolve } from 'node:path';
import type { Plugin } from 'rolldown';

const yoga = '\0yoga';
const screen = '\0screen';

/** What Ink does for the developer tools of React, where the environment has DEV=true. */
const forDevelopers = /^if \(process\.env\['DEV'\] === 'true'\) \{$[\s\S]*?^\}$/gm;

/**
 * Ink awaits while it is imported, which CommonJS cannot: for the developer tools, which are left out, and for the
 * WebAssembly of its layout engine Yoga, which `runScreen` loads before Ink instead.
 */
export const inkWithoutAwait: Plugin = {
  name: 'ink-without-await',
  transform: {
    filter: { id: /\/ink\/build\/reconciler\.js$/ },
    handler: (code) => code.replaceAll(forDevelopers, ''),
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
