/** Indicates a bug or faulty hardware, never invalid input. It is not caught, and the process exits with code 70. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
}

export function invariant(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantViolation(message);
}
