import { oldestNode } from './oldest-node.ts';

// Every test starts mokv with this, while vitest itself goes on with the Node that it needs.
process.execPath = oldestNode;
