import type { Item } from '../../src/node/kv/tree/items.ts';

/**
 * A client request and its response. Times are unique logical timestamps shared by all clients. `returned` is Infinity
 * if there was no response.
 */
export interface Operation {
  readonly id: number;
  readonly client: number;
  readonly node: string;
  readonly call: Call;
  readonly invoked: number;
  readonly returned: number;
  readonly answer: Answer;
}

/** The item fields that a client observes. */
export type ReadItem = Pick<Item, 'modRevision'> & { readonly value: string };

/** Operations on keys with this prefix are not recorded in the history and are checked only against the log. */
export const unrecordedPrefix = 'x';

/** A client request. Every set writes a unique value. */
export type Call =
  | {
      readonly type: 'set';
      readonly key: string;
      readonly value: string;
      /** Whether the key expires. */
      readonly ends?: boolean;
    }
  | {
      readonly type: 'compareAndSet';
      readonly key: string;
      readonly value: string;
      readonly expected: Expected;
    }
  | { readonly type: 'delete'; readonly key: string }
  | { readonly type: 'get'; readonly key: string };

/** The revision and value that a compare-and-set expects. Revision 0 means that the key must not exist. */
export interface Expected {
  readonly revision: number;
  readonly value: string | undefined;
}

export type Answer =
  | { readonly type: 'set'; readonly revision: number; readonly created: boolean }
  | { readonly type: 'delete'; readonly revision: number; readonly existed: boolean }
  | { readonly type: 'get'; readonly item: ReadItem | undefined }
  | {
      readonly type: 'conditionFailed';
      readonly revision: number;
      readonly current: ReadItem | undefined;
    }
  /** The node reported that the operation did not and will not take effect. */
  | { readonly type: 'notApplied' }
  /** There was no response, or the response left the outcome unknown. */
  | { readonly type: 'unknown' };

export class History {
  readonly #operations: Operation[] = [];
  #moment = 0;

  get operations(): readonly Operation[] {
    return this.#operations;
  }

  invoke(client: number, node: string, call: Call): Operation {
    this.#moment += 1;
    const operation: Operation = {
      id: this.#operations.length,
      client,
      node,
      call,
      invoked: this.#moment,
      returned: Number.POSITIVE_INFINITY,
      answer: { type: 'unknown' },
    };
    this.#operations.push(operation);
    return operation;
  }

  /** Records the response. An operation with an unknown outcome stays open, because it may still take effect. */
  settle(operation: Operation, answer: Answer): void {
    this.#moment += 1;
    const returned = answer.type === 'unknown' ? Number.POSITIVE_INFINITY : this.#moment;
    this.#operations[operation.id] = { ...operation, returned, answer };
  }
}

export function describeOperation({ id, client, node, call, ...rest }: Operation): string {
  const what = `${call.type} ${call.key}${'value' in call ? `=${call.value}` : ''}`;
  const { answer, invoked, returned } = rest;
  return `op ${id} of client ${client} on ${node}: ${what} -> ${describeAnswer(answer)} [${invoked}, ${returned}]`;
}

function describeAnswer(answer: Answer): string {
  if (answer.type !== 'get') return JSON.stringify(answer);
  const { item } = answer;
  return item === undefined ? 'absent' : `${item.value} (revision ${item.modRevision})`;
}
