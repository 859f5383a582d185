import type { KeySource } from './key-source.ts';
import type { LoadPlan } from './plan.ts';

/** How one system is given the work of a scenario. */
export interface Load {
  /** Of one call. */
  readonly operations: number;
  connect(plan: LoadPlan, keys: KeySource): Promise<Channel>;
}

/** A connection that several callers share. */
export interface Channel {
  /** @returns what makes a call. `answered` gets how many of its operations failed. */
  caller(answered: (failures: number) => void): () => void;
  /** Sends the calls that were not made in reply to an answer. */
  flush(): void;
  close(): void;
}

export function valueFor({ valueBytes }: Pick<LoadPlan, 'valueBytes'>): Buffer {
  return Buffer.alloc(valueBytes, 'v');
}
