import { fileURLToPath } from 'node:url';
import type { TransformOptions } from 'rolldown';
import { readCurrentCommit } from './commit.ts';

const polyfills = fileURLToPath(new URL('node-20.ts', import.meta.url));

/** Transform options shared by all bundles. */
export const transform = {
  target: 'node20.19',
  inject: {
    'Promise.withResolvers': [polyfills, 'withResolvers'],
    'Map.groupBy': [polyfills, 'groupBy'],
  },
  define: {
    'process.env.NODE_ENV': '"production"',
    BUILD_COMMIT: JSON.stringify(readCurrentCommit()),
  },
} satisfies TransformOptions;
