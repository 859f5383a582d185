/** Makes numbered calls from concurrent callers, and resolves with their number. The first failure stops all. */
export async function repeat(
  callers: number,
  continues: (n: number) => boolean,
  call: (n: number) => Promise<unknown>,
): Promise<number> {
  let next = 0;
  const errors: unknown[] = [];
  const caller = async (): Promise<void> => {
    while (errors.length === 0 && continues(next))
      await call(next++).catch((error) => errors.push(error));
  };
  await Promise.all(Array.from({ length: callers }, caller));
  if (errors.length > 0) throw errors[0];
  return next;
}

/** Counts failures by their kind, and keeps the first example of each. */
export class Tally {
  readonly #kinds = new Map<string, { count: number; readonly example: string }>();

  add(kind: string, example: string): void {
    const entry = this.#kinds.get(kind) ?? { count: 0, example };
    entry.count += 1;
    this.#kinds.set(kind, entry);
  }

  /** Returns a line for each kind, and starts over. */
  take(): string[] {
    const lines = [...this.#kinds].map(
      ([kind, { count, example }]) => `${count} ${kind} (${example})`,
    );
    this.#kinds.clear();
    return lines;
  }
}
