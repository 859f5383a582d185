import { type OutputChunk, type Plugin, rolldown } from 'rolldown';
import { libraryIntro, libraryTransform } from './transform.ts';
import { usedMessages } from './used-messages.ts';
import { withoutUnused } from './without-unused.ts';

/** Library entry points, keyed by file name in dist/. */
export const libraries = {
  client: 'src/client/index.ts',
  'grpc-js': 'src/grpc-js/index.ts',
} as const;

/**
 * The parser for the contexts file (saved cluster connections) is half the size of the client library, so it gets its
 * own bundle, which is loaded only if that file exists.
 */
const contexts = { name: 'client-contexts', source: 'src/client/contexts/parse-contexts.ts' };

/**
 * Builds one unminified file per library and module format. A single file loads in one read and is easy to rebundle,
 * and unminified code keeps the source line of an uncaught error readable.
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
    // mokv/grpc-js must register its resolver with the application's own copy of grpc-js.
    external: ['@grpc/grpc-js'],
    transform: libraryTransform,
    plugins: [withoutUnused, usedMessages(source), externalizeContextParser(extension)],
  });
  const { output } = await bundle.write({
    file: `dist/${name}.${extension}`,
    format: extension === 'js' ? 'es' : 'cjs',
    exports: 'named',
    intro: libraryIntro,
    comments: false,
    codeSplitting: false,
    // Compile import() to require(), because Jest does not support import() in CommonJS.
    dynamicImportInCjs: false,
  });
  return output[0];
}

function externalizeContextParser(extension: string): Plugin {
  return {
    name: 'contexts-beside',
    resolveId: (source, _importer, { kind }) =>
      kind === 'dynamic-import' && source.endsWith('/parse-contexts.ts')
        ? { id: `./${contexts.name}.${extension}`, external: true }
        : undefined,
  };
}
