import { bufferOf } from '../../../shared/keys/byte-string.ts';

const limits = {
  capacityMin: 4096,
  /** An empty queue frees its buffer if it exceeds this size, which is enough for the largest value. */
  idleCapacityMax: 2 * 1024 * 1024,
} as const;

/**
 * A byte queue backed by one buffer. Copying is amortized O(1) per byte, regardless of chunk size. A chunk that is
 * consumed whole bypasses the buffer.
 */
export class ByteQueue {
  /**
   * A chunk that was pushed into an empty queue. It is not copied into `#memory` until that is
   * necessary, and never written to.
   */
  #chunk: Buffer | undefined;
  #memory = Buffer.alloc(0);
  #start = 0;
  #end = 0;

  get length(): number {
    return this.#chunk === undefined ? this.#end - this.#start : this.#chunk.length;
  }

  /** Appends a chunk. The queue may keep it without copying, so the caller must not modify it afterward. */
  push(chunk: Uint8Array): void {
    if (this.length === 0) {
      this.#chunk = bufferOf(chunk);
      return;
    }
    this.#store();
    this.#append(chunk);
  }

  /** Returns a view of all queued bytes, valid until the next push. */
  view(): Buffer {
    return this.#chunk ?? this.#memory.subarray(this.#start, this.#end);
  }

  /** Removes the first `count` bytes and returns them. Later pushes do not overwrite them. */
  take(count: number): Buffer {
    const chunk = this.#chunk;
    if (chunk?.length === count) {
      this.#chunk = undefined;
      return chunk;
    }
    this.#store();
    const taken = Buffer.allocUnsafeSlow(count);
    this.#memory.copy(taken, 0, this.#start, this.#start + count);
    this.#start += count;
    if (this.#start === this.#end) this.#reset();
    return taken;
  }

  #store(): void {
    const chunk = this.#chunk;
    if (chunk === undefined) return;
    this.#chunk = undefined;
    this.#append(chunk);
  }

  #append(chunk: Uint8Array): void {
    if (this.#end + chunk.length > this.#memory.length) this.#ensureCapacity(chunk.length);
    this.#memory.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  #ensureCapacity(bytes: number): void {
    const held = this.#memory.subarray(this.#start, this.#end);
    const needed = held.length + bytes;
    // Compact in place only if at least as many bytes have been consumed as remain, which bounds the amortized copying.
    const canMove = this.#start >= held.length && needed <= this.#memory.length;
    if (!canMove) {
      this.#memory = Buffer.allocUnsafeSlow(
        Math.max(limits.capacityMin, needed, this.#memory.length * 2),
      );
    }
    held.copy(this.#memory, 0);
    this.#start = 0;
    this.#end = held.length;
  }

  #reset(): void {
    this.#start = 0;
    this.#end = 0;
    if (this.#memory.length > limits.idleCapacityMax) this.#memory = Buffer.alloc(0);
  }
}
