import { fileURLToPath } from 'node:url';
import type { TransformOptions } from 'rolldown';
import { commitOfCheckout } from './commit.ts';

const standIns = fileURLToPath(new URL('node-20.ts', import.meta.url));

/** Transform options shared by all bundles. */
export const transform = {
  target: 'node20.19',
  inject: {
    'Promise.withResolvers': [standIns, 'withResolvers'],
    'Map.groupBy': [standIns, 'groupBy'],
  },
  define: {
    'process.env.NODE_ENV': '"production"',
    BUILD_COMMIT: JSON.stringify(commitOfCheckout()),
  },
} satisfies TransformOptions;
