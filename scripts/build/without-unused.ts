import type { Plugin } from 'rolldown';

/** Unused imports in dependencies, and the stubs that replace them. */
const unused = [
  // Commander uses child_process only for executable subcommands; ours are functions.
  { import: 'node:child_process', by: /\/commander\//, contents: 'module.exports = {};' },
  // Without `long`, protobufjs decodes 64-bit fields as numbers, which is what we need (see StrictReader). `long` also
  // includes WebAssembly that takes 2 ms to compile.
  { import: 'long', by: /\/protobufjs\//, contents: 'module.exports = undefined;' },
  // grpc-js needs proto-loader only for the channelz and ORCA services.
  { import: '@grpc/proto-loader', by: /\/@grpc\/grpc-js\//, contents: 'module.exports = {};' },
  // For each token, yaml checks a debugging variable, which is slow and would print the document.
  {
    import: 'process',
    by: /\/yaml\/dist\/(parse|compose)\//,
    contents: 'module.exports = { env: {} };',
  },
] as const;

const prefix = '\0unused:';

export const withoutUnused: Plugin = {
  name: 'without-unused',
  resolveId: (source, importer = '') =>
    unused.some((part) => part.import === source && part.by.test(importer))
      ? prefix + source
      : undefined,
  load: (id) => unused.find((part) => prefix + part.import === id)?.contents,
};
