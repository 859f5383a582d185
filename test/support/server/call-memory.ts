import { budgetOf, type MemoryBudget } from '../../../src/node/memory/budget.ts';
import { CallMemory } from '../../../src/node/server/memory/call-memory.ts';
import type { ViewedStore } from '../../../src/node/server/memory/held-views.ts';
import { FakeNode } from './fake-node.ts';

/** The memory for the calls of a node, by default of one that has plenty. */
export function callMemory(
  store: ViewedStore = new FakeNode(),
  shares: Partial<MemoryBudget> = {},
): CallMemory {
  return new CallMemory({ ...budgetOf({ bytes: 2 ** 35, heapBytes: 2 ** 35 }), ...shares }, store);
}

/** Reads from a store without ever waiting for memory. */
export const carefreeReader = { peer: 'peer', memory: { roomFor: () => undefined } };
