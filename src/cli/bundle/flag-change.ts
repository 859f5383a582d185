import { channel } from 'node:diagnostics_channel';

/**
 * Has a message just before the process changes V8's flags, which is the last moment to save its code. It is a named
 * channel because the loader and the chunks are bundled apart.
 */
export const flagChange = channel('mokv:v8-flags');
