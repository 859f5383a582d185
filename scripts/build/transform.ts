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

/**
 * A library, with its bundled dependencies, takes these from Node's main context. Jest runs it in another context, where
 * a test may fake timers and clocks, but deadlines, leases and certificates must follow the cluster's real time. They are
 * looked up on each use, so that nothing changes for a program in the main context.
 */
const mainGlobals = [
  ...['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`]),
  'queueMicrotask',
  'process.nextTick',
  'process.hrtime',
  'performance',
  'Date',
  // A Buffer is not an instance of another context's Uint8Array.
  'Uint8Array',
];

export const libraryTransform = {
  // Older versions of Node.js must be able to parse a library, or they would fail before its `libraryIntro` runs.
  target: 'node20',
  define: {
    ...transform.define,
    ...Object.fromEntries(mainGlobals.map((name) => [name, `mainGlobal.${name}`])),
  },
} satisfies TransformOptions;

/** The first statement of each bundle rejects an older Node.js. A library leaves the exit to its application. */
export const programIntro = `(${checkNode})('${oldestNode}', ${exitWith});`;
export const libraryIntro = `(${checkNode})('${oldestNode}', (message) => { throw new Error(message); });
const mainGlobal = process.getBuiltinModule('node:vm').runInThisContext('globalThis');`;
