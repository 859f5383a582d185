import type { ReadBudget } from '../../../api/pipeline-request.ts';
import type { Method } from '../../../api/services.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';

const limits = {
  /** Tags and lengths of one request. A thousand operations with all their fields have a third of it. */
  readsMax: 100_000,
  /** A smaller request has a few dozen parts at most. */
  heavyRequestBytesMin: 256,
} as const;

type Decode<Request> = (bytes: Buffer, budgetOf: () => ReadBudget) => Request;

/**
 * Makes a method refuse requests of too many small parts. To decode 4 MiB of empty operations would take half a
 * second, and 100 MiB of memory.
 */
export function withBoundedRequest<Shape, Request, ResponseShape, Response>(
  method: Method<Shape, Request, ResponseShape, Response>,
  decode: Decode<Request>,
): Method<Shape, Request, ResponseShape, Response> & { readonly isHeavy: typeof isHeavy } {
  return {
    ...method,
    isHeavy,
    requestDeserialize: (bytes) => {
      try {
        return decode(bytes, boundedReads);
      } catch (error) {
        return new MokvError('INVALID_ARGUMENT', `malformed request: ${messageOf(error)}`);
      }
    },
  };
}

/** Decodes with the generated code of a message type. */
export function ofType<Request>(type: { decode(reader: StrictReader): Request }): Decode<Request> {
  return (bytes, budgetOf) => type.decode(budgetOf().readerOf(bytes));
}

function isHeavy(request: Buffer): boolean {
  return request.length >= limits.heavyRequestBytesMin;
}

function boundedReads(): ReadBudget {
  return new BoundedReads();
}

class BoundedReads implements ReadBudget {
  #left: number = limits.readsMax;

  spend(reads: number): void {
    this.#left -= reads;
    if (this.#left < 0) throw new RangeError('more fields than a request may have');
  }

  readerOf(bytes: Buffer): StrictReader {
    return new BoundedReader(bytes, this);
  }
}

class BoundedReader extends StrictReader {
  readonly #budget: ReadBudget;

  constructor(bytes: Buffer, budget: ReadBudget) {
    super(bytes);
    this.#budget = budget;
  }

  override uint32(): number {
    this.#budget.spend(1);
    return super.uint32();
  }
}
