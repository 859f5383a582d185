import type { TransformOptions } from 'rolldown';
import { readCurrentCommit } from './commit.ts';

/** Transform options shared by all bundles. */
export const transform = {
  target: 'node26.9',
  define: {
    'process.env.NODE_ENV': '"production"',
    BUILD_COMMIT: JSON.stringify(readCurrentCommit()),
  },
} satisfies TransformOptions;
