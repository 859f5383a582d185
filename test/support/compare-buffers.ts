// Setup file. Vitest compares buffers one byte at a time through its generic equality, which takes seconds per MiB.
import { expect } from 'vitest';

const isRegistered = Symbol.for('mokv compares buffers');

// A worker runs this before each of its files, and keeps the testers between them.
if (!(isRegistered in globalThis)) {
  Object.assign(globalThis, { [isRegistered]: true });
  expect.addEqualityTesters([
    (one, other) =>
      Buffer.isBuffer(one) && Buffer.isBuffer(other) ? one.equals(other) : undefined,
  ]);
}
