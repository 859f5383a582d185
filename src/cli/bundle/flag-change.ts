import { channel } from 'node:diagnostics_channel';

/**
 * Fires just before the process changes V8's flags, so that the loader can save the code cache while it is still valid
 * for the startup flags. This is a named diagnostics channel because the loader and the CLI code are bundled separately
 * and cannot share a variable.
 */
export const flagChange = channel('mokv:v8-flags');
