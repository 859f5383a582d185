/**
 * The flags of Node with which the packages, `bin/mokv` and `mokv dev` start a node. V8 gets one helper thread for each
 * further core, instead of four on any machine. More helpers than cores take the processor from the event loop.
 */
export const nodeFlags = ['--v8-pool-size=0'] as const;
