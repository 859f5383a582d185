import type { Item } from '../../src/node/kv/tree/items.ts';

/**
 * What a client requested, and the answer. The times are positions among the calls and answers of
 * all clients, so that they are unique. For an operation without an answer, `returned` is infinity.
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

/** What a client learns of an item. */
export type ReadItem = Pick<Item, 'modRevision'> & { readonly value: string };

/** The prefix of keys that no history covers. Only the log shows what happens to them. */
export const unrecordedPrefix = 'x';

/** Every set writes a value that is never written again. */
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

/**
 * The item that the key must hold: its revision and value as they were read. Revision 0 means that
 * it must be absent.
 */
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
  /** The node answered that the operation had no effect and never will have one. */
  | { readonly type: 'notApplied' }
  /** There was no answer, or one that does not show the outcome. */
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

  /**
   * An unknown outcome is not recorded as an answer, because the operation may still take effect.
   */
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
