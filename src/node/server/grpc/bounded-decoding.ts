import type { MessageType, Method } from '../../../api/services.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';

const limits = {
  /**
   * Maximum number of protobuf field tags and length prefixes decoded per request. It must admit a transaction with
   * three full lists, whose entries take about ten each.
   */
  readsMax: 200_000,
  /** Requests below this size have at most a few dozen fields and are cheap to decode. */
  heavyRequestBytesMin: 256,
} as const;

/**
 * Makes a method reject requests with too many fields. Decoding 4 MiB of empty operations would take 500 ms and 100 MiB
 * of memory.
 */
export function withBoundedRequest<Shape, Request, ResponseShape, Response>(
  method: Method<Shape, Request, ResponseShape, Response>,
  type: MessageType<Shape, Request>,
): Method<Shape, Request, ResponseShape, Response> & { readonly isHeavy: typeof isHeavy } {
  return {
    ...method,
    isHeavy,
    requestDeserialize: (bytes) => {
      try {
        return type.decode(new BoundedReader(bytes));
      } catch (error) {
        return new MokvError('INVALID_ARGUMENT', `malformed request: ${messageOf(error)}`);
      }
    },
  };
}

function isHeavy(request: Buffer): boolean {
  return request.length >= limits.heavyRequestBytesMin;
}

class BoundedReader extends StrictReader {
  #left: number = limits.readsMax;

  override tag(): number {
    this.#count(1);
    return super.tag();
  }

  override size(): number {
    this.#count(1);
    return super.size();
  }

  /** The only packed field of a request, the filters of an etcd watch. */
  override int32s(earlier?: number[]): number[] {
    const values = super.int32s(earlier);
    this.#count(values.length);
    return values;
  }

  #count(reads: number): void {
    this.#left -= reads;
    if (this.#left < 0) throw new RangeError('too many fields');
  }
}
