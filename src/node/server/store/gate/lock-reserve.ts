import type { ByteString } from '../../../../shared/keys/byte-string.ts';
import type { Write } from '../../../kv/commands/command.ts';
import type { Store } from '../../../kv/store.ts';

export const limits = {
  /** How many leases, and how many keys attached to a lease, a full store adds. */
  countMax: 1024,
  /** The size of one such key with its value. */
  keyBytesMax: 2048,
} as const;

/**
 * Lets clients take locks while the store is full. It counts what it has let in, because the writes that fill a store
 * may overshoot its limit by any amount.
 */
export class LockReserve {
  readonly #keys = new Set<ByteString>();
  #fewestLeases = Number.POSITIVE_INFINITY;

  allowsLease({ leaseCount }: Store): boolean {
    this.#fewestLeases = Math.min(this.#fewestLeases, leaseCount);
    return leaseCount < this.#fewestLeases + limits.countMax;
  }

  /** Takes the space for a command's writes, if each one is a delete or a small key with a lease. */
  take(writes: readonly Write[]): boolean {
    const added = writes.filter((write) => write.type === 'set' || write.type === 'touch');
    if (!added.every(isLockKey)) return false;
    const keys = added.map(({ key }) => key).filter((key) => !this.#keys.has(key));
    if (this.#keys.size + keys.length > limits.countMax) return false;
    for (const key of keys) this.#keys.add(key);
    return true;
  }

  /** Takes back the space of keys that are gone. */
  release(isGone: (key: ByteString) => boolean): void {
    if (this.#keys.size < limits.countMax / 2) return;
    for (const key of this.#keys) if (isGone(key)) this.#keys.delete(key);
  }
}

function isLockKey(write: Write): boolean {
  if (write.type !== 'set' || !(write.leaseId || write.leaseAlias)) return false;
  return write.key.length + write.value.length <= limits.keyBytesMax;
}
