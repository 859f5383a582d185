import { CallMemory } from '../../../src/node/server/memory/call-memory.ts';
import { FakeNode } from './fake-node.ts';

/** The memory for the calls of a node that has plenty. */
export function callMemory(): CallMemory {
  return new CallMemory(new FakeNode(), { watchesPerUserMax: 1000, watchesMax: 1000 });
}

/** Reads from a store without ever waiting for memory. */
export const carefreeReader = { peer: 'peer', memory: { roomFor: () => undefined } };
