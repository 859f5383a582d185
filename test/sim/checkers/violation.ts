/** An invariant that the simulator checks was violated. */
export class Violation extends Error {
  override readonly name = 'Violation';
  /** The invariant's number in docs/internals/simulator.md. */
  readonly invariant: string;

  constructor(invariant: string, message: string) {
    super(`${invariant}: ${message}`);
    this.invariant = invariant;
  }
}

export function check(condition: boolean, invariant: string, message: () => string): void {
  if (!condition) throw new Violation(invariant, message());
}
