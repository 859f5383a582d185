/**
 * Replaces the getters behind the globals that every call uses with plain values, which V8 compiles to constants.
 * Embedded nodes don't call this, because it affects the whole process.
 */
export function makeGlobalsPlain(): void {
  for (const name of ['Buffer', 'performance', 'process'] as const)
    Object.defineProperty(globalThis, name, { value: globalThis[name], writable: true });
}
