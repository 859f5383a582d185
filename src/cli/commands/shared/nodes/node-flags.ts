/**
 * The Node.js flags that the packages, `bin/mokv` and `mokv dev` use to start a node. A pool size of 0 gives V8 one
 * worker thread per additional core instead of a fixed four, so workers do not compete with the event loop for CPU.
 */
export const nodeFlags = ['--v8-pool-size=0'] as const;
