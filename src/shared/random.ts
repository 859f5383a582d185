/** Returns a number in [0, 1). Injected into the deterministic cores so that a seed reproduces a whole run. */
export type Random = () => number;
