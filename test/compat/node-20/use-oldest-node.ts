import { oldestNode } from './oldest-node.ts';

// Tests spawn mokv with the oldest supported Node.js, while vitest itself keeps running on the current version.
process.execPath = oldestNode;
