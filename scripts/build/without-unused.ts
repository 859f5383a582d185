import type { Plugin } from 'rolldown';

/** Parts of dependencies that nothing here uses, and what stands in their place. */
const unused = [
  // Commander runs subcommands that are programs of their own with it; ours are functions.
  { import: 'node:child_process', by: /\/commander\//, contents: 'module.exports = {};' },
  // Without the package `long`, protobufjs makes a number of a 64-bit field, which is what all of ours are
  // (StrictReader). It brings along WebAssembly too, which takes 2 ms to compile.
  { import: 'long', by: /\/protobufjs\//, contents: 'module.exports = undefined;' },
  // grpc-js loads it only for the channelz and ORCA services.
  { import: '@grpc/proto-loader', by: /\/@grpc\/grpc-js\//, contents: 'module.exports = {};' },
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
