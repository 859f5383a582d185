import { type OutputChunk, type Plugin, rolldown } from 'rolldown';
import { transform } from './transform.ts';
import { usedMessages } from './used-messages.ts';
import { withoutUnused } from './without-unused.ts';

/** What other programs import, by the name of its file in dist/. */
export const libraries = {
  client: 'src/client/index.ts',
  'grpc-js': 'src/grpc-js/index.ts',
} as const;

/** The parser of contexts is loaded only for those who have such a file, because it is half as large as the client. */
const contexts = { name: 'client-contexts', source: 'src/client/contexts/parse-contexts.ts' };

/**
 * One file for each library and module system, in plain code: a program reads it whole, a bundler takes it as it
 * is, and an error that nobody catches shows the line that threw it.
 */
export async function bundleLibraries(): Promise<OutputChunk[]> {
  const entries = [...Object.entries(libraries), [contexts.name, contexts.source] as const];
  const builds = entries.flatMap(([name, source]) =>
    (['js', 'cjs'] as const).map((extension) => bundleLibrary(name, source, extension)),
  );
  return Promise.all(builds);
}

async function bundleLibrary(
  name: string,
  source: string,
  extension: 'js' | 'cjs',
): Promise<OutputChunk> {
  const bundle = await rolldown({
    input: source,
    platform: 'node',
    // mokv/grpc-js must register its target with the copy of grpc-js that the program uses.
    external: ['@grpc/grpc-js'],
    transform,
    plugins: [withoutUnused, usedMessages(source), contextsBeside(extension)],
  });
  const { output } = await bundle.write({
    file: `dist/${name}.${extension}`,
    format: extension === 'js' ? 'es' : 'cjs',
    exports: 'named',
    comments: false,
    codeSplitting: false,
    // Jest has no import() in CommonJS.
    dynamicImportInCjs: false,
  });
  return output[0];
}

function contextsBeside(extension: string): Plugin {
  return {
    name: 'contexts-beside',
    resolveId: (source, _importer, { kind }) =>
      kind === 'dynamic-import' && source.endsWith('/parse-contexts.ts')
        ? { id: `./${contexts.name}.${extension}`, external: true }
        : undefined,
  };
}
