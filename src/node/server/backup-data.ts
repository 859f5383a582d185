import { overloadError } from '../../shared/cluster/leader-errors.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import { rangeOfPrefix } from '../kv/key-range.ts';
import { drainKeys } from '../kv/snapshot/snapshot-writer.ts';
import { type StoreView, treesOf } from '../kv/store-state.ts';
import type { Reader } from '../runtime/memory/pinned-views.ts';
import type { LocalNode, Spool } from './local-node.ts';

type BackupSource = Pick<LocalNode, 'views' | 'spools'>;

/**
 * Encodes backup chunks on demand from a point-in-time view of the store. If open views keep too much overwritten data
 * in memory, the rest of the backup is written to a temporary spool file at full speed and served from there. Memory
 * pressure cancels a backup only if it cannot be spooled.
 */
export class BackupData implements AsyncIterable<Uint8Array>, Disposable {
  readonly #node: BackupSource;
  readonly #view: StoreView;
  readonly #chunks: Iterator<Uint8Array, void>;
  readonly #held: Disposable;
  #spool: Spool | undefined;
  /**
   * Settles when the next backup chunk has been written to the temporary spool file. Undefined unless that file is
   * being written.
   */
  #spooling: Promise<void> | undefined;
  /**
   * An encoded chunk that could not be written to the temporary spool file. It is served after the chunks already in
   * that file.
   */
  #rejected: Uint8Array | undefined;
  #spoolFailure = 'too many other backups are in progress';
  #isDisposed = false;

  /** Takes ownership of the store view, and removes keys from it as they are encoded. */
  constructor(node: BackupSource, view: StoreView, consumer: Reader) {
    this.#node = node;
    this.#view = view;
    this.#chunks = drainKeys(view);
    const reader: Reader = {
      ...consumer,
      cancel: () => {
        consumer.cancel(spoolFailedError(this.#spoolFailure));
        this[Symbol.dispose]();
      },
    };
    const isSpooling = (): boolean => this.#spooling !== undefined;
    this.#held = node.views.hold({
      trees: treesOf(view),
      get reader() {
        return isSpooling() ? undefined : reader;
      },
      expedite: () => this.#startSpooling(),
    });
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void, undefined> {
    for (let chunk = await this.#next(); chunk !== undefined; chunk = await this.#next())
      yield chunk;
  }

  /** Empties the store view, so that its memory is freed even if a hung consumer still references this object. */
  [Symbol.dispose](): void {
    if (this.#isDisposed) return;
    this.#isDisposed = true;
    this.#held[Symbol.dispose]();
    this.#chunks.return?.();
    this.#view.items.drain(Number.POSITIVE_INFINITY).next();
    this.#view.retention.kept.drop(rangeOfPrefix('' as ByteString));
    this.#spool?.close();
  }

  async #next(): Promise<Uint8Array | undefined> {
    while (this.#spooling !== undefined && this.#spool?.length === 0) await this.#spooling;
    if (this.#isDisposed) throw new MokvError('CANCELLED', 'the backup was cancelled');
    if (this.#spool?.length) return this.#spool.read();
    const chunk = this.#rejected ?? this.#encode();
    this.#rejected = undefined;
    return chunk;
  }

  #encode(): Uint8Array | undefined {
    const { done, value } = this.#chunks.next();
    if (!done) return value;
    this.#held[Symbol.dispose]();
    return undefined;
  }

  #startSpooling(): void {
    if (this.#spool !== undefined) return;
    this.#spool = this.#node.spools.open();
    if (this.#spool !== undefined) void this.#fill(this.#spool);
  }

  async #fill(spool: Spool): Promise<void> {
    const spooled = async (chunk: Uint8Array): Promise<void> => {
      try {
        await spool.write(chunk);
      } catch (error) {
        this.#rejected = chunk;
        this.#spoolFailure = messageOf(error);
        this.#spooling = undefined;
      }
    };
    do {
      const chunk = this.#encode();
      this.#spooling = chunk && spooled(chunk);
      await this.#spooling;
    } while (this.#spooling !== undefined);
  }
}

function spoolFailedError(reason: string): MokvError {
  return overloadError(
    `too much data was overwritten during the backup, and the backup could not be buffered in data-dir: ${reason}`,
    'retry when there are fewer writes, free disk space, or raise memory-max',
  );
}
