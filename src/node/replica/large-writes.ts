const limits = {
  /** A command with more bytes is large. */
  smallBytesMax: 16 * 1024,
  /** Others count as active for so long after one of their small commands or reads. */
  activeMs: 200,
  /** Meanwhile a write takes no further large command when it has so many bytes of them, and a pause follows it. */
  pacedBytes: 256 * 1024,
  /** The length of that pause, as a multiple of the time that the write has taken. */
  pausePerWrite: 2,
  /** From the start of such a write to the end of its pause, even if its entry is never applied. */
  heldMsMax: 120,
} as const;

export function isLarge({ bytes }: { readonly bytes: number }): boolean {
  return bytes > limits.smallBytesMax;
}

/**
 * Makes large commands give way to other calls (docs/internals/decisions.md, "Bulk work gives way"). Megabytes that
 * follow each other closely keep all nodes busy, and a small command would wait behind each of them at every step.
 */
export class LargeWrites {
  #calledAt = Number.NEGATIVE_INFINITY;
  #heldUntil = Number.NEGATIVE_INFINITY;
  /** The entry that holds back the others. */
  #underWay: { readonly index: number; readonly since: number } | undefined;

  /** To be called for a small command or a read. */
  noteCall(now: number): void {
    this.#calledAt = now;
  }

  /** A write may take large commands until it has so many bytes of them. */
  bytesMax(now: number): number {
    if (now - this.#calledAt >= limits.activeMs) return Number.POSITIVE_INFINITY;
    return now < this.#heldUntil ? 0 : limits.pacedBytes;
  }

  /** Notes an entry and its commands. */
  proposed(index: number, commands: readonly { readonly bytes: number }[], now: number): void {
    let largeBytes = 0;
    for (const command of commands) {
      if (isLarge(command)) largeBytes += command.bytes;
      else this.noteCall(now);
    }
    if (largeBytes < limits.pacedBytes) return;
    this.#underWay = { index, since: now };
    this.#heldUntil = now + limits.heldMsMax;
  }

  /** Returns the length of the pause that follows this entry, if one does. */
  applied(index: number, endedAt: number): number | undefined {
    if (this.#underWay?.index !== index) return undefined;
    const pauseMs = limits.pausePerWrite * (endedAt - this.#underWay.since);
    this.#heldUntil = Math.min(this.#heldUntil, endedAt + pauseMs);
    this.#underWay = undefined;
    return Math.max(this.#heldUntil - endedAt, 0);
  }
}
