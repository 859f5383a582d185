import { CallMemory } from '../../../src/node/server/memory/call-memory.ts';
import { FakeNode } from './fake-node.ts';

/** Creates a CallMemory with generous limits. */
export function callMemory(): CallMemory {
  return new CallMemory(new FakeNode(), { watchesPerUserMax: 1000, watchesMax: 1000 });
}

/** A store reader that never waits for memory. */
export const unlimitedReader = {
  peer: 'peer',
  memory: { reserveForResponse: () => undefined },
  reauthorize: () => undefined,
};
