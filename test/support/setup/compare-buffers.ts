// Setup file. Vitest compares buffers one byte at a time through its generic equality, which takes seconds per MiB.
import { expect } from 'vitest';

const isRegistered = Symbol.for('mokv compares buffers');

// Register only once: a worker runs this setup before every test file, and equality testers persist across files.
if (!(isRegistered in globalThis)) {
  Object.assign(globalThis, { [isRegistered]: true });
  expect.addEqualityTesters([
    (one, other) =>
      Buffer.isBuffer(one) && Buffer.isBuffer(other) ? one.equals(other) : undefined,
  ]);
}
