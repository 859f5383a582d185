import type { KeySource } from './key-source.ts';
import type { LoadPlan } from './plan.ts';

/** A scenario's implementation for one system. */
export interface Load {
  /** Operations per call. */
  readonly operations: number;
  connect(plan: LoadPlan, keys: KeySource): Promise<Channel>;
}

/** A connection that several callers share. */
export interface Channel {
  /** @returns a function that starts a call. `answered` receives the number of failed operations. */
  caller(answered: (failures: number) => void): () => void;
  /** Sends buffered calls. Only needed for calls made outside a response handler. */
  flush(): void;
  close(): void;
}

export function valueFor({ valueBytes }: Pick<LoadPlan, 'valueBytes'>): Buffer {
  return Buffer.alloc(valueBytes, 'v');
}
