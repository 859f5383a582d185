import type { TransformOptions } from 'rolldown';
import { readCurrentCommit } from './commit.ts';
import { checkNode, exitWith, oldestNode } from './node-check.js';

/** Transform options shared by all bundles. */
export const transform = {
  target: `node${oldestNode}`,
  define: {
    'process.env.NODE_ENV': '"production"',
    BUILD_COMMIT: JSON.stringify(readCurrentCommit()),
  },
} satisfies TransformOptions;

/** Older versions of Node.js must be able to parse a library, or they would fail before its `libraryIntro` runs. */
export const libraryTransform = { ...transform, target: 'node20' } satisfies TransformOptions;

/** The first statement of each bundle rejects an older Node.js. A library leaves the exit to its application. */
export const programIntro = `(${checkNode})('${oldestNode}', ${exitWith});`;
export const libraryIntro = `(${checkNode})('${oldestNode}', (message) => { throw new Error(message); });`;
