import type { MessageType, Method } from '../../../api/services.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';

const limits = {
  /** Tags and lengths of one request. A thousand operations with all their fields have a third of it. */
  readsMax: 100_000,
  /** A smaller request has a few dozen parts at most. */
  heavyRequestBytesMin: 256,
} as const;

/**
 * Makes a method refuse requests of too many small parts. To decode 4 MiB of empty operations would take half a
 * second, and 100 MiB of memory.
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

  override uint32(): number {
    this.#left -= 1;
    if (this.#left < 0) throw new RangeError('more fields than a request may have');
    return super.uint32();
  }
}
