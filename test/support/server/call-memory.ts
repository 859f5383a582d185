import { type Budget, CallMemory } from '../../../src/node/server/memory/call-memory.ts';
import type { ViewedStore } from '../../../src/node/server/memory/held-views.ts';
import { FakeNode } from './fake-node.ts';

/** The memory for the calls of a node, by default of one that has plenty. */
export function callMemory(
  store: ViewedStore = new FakeNode(),
  shares: Partial<Budget> = {},
): CallMemory {
  return new CallMemory(
    {
      fleetBytes: 2 ** 30,
      requestBytes: 2 ** 30,
      responseBytes: 2 ** 30,
      stateBytes: 2 ** 34,
      ...shares,
    },
    store,
  );
}

/** Reads from a store without ever waiting for memory. */
export const carefreeReader = { peer: 'peer', memory: { roomFor: () => undefined } };
