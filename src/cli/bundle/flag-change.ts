import { channel } from 'node:diagnostics_channel';

/**
 * Fires just before the process changes V8's flags, which is the last chance to save the code cache. Uses a named
 * channel because the loader and the chunks are bundled separately.
 */
export const flagChange = channel('mokv:v8-flags');
