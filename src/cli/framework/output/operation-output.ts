import type { AnyOperation, Item, OperationResult } from '../../../client/kv-api.ts';
import { metaFields, valueFields } from '../../../shared/keys/key-json.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { OutputStream } from '../command-context.ts';
import { formatWriteResult } from './output.ts';
import { renderValue, valueLine } from './value-output.ts';

/** Builds the JSON record for an operation and its result. */
export function toResultRecord(operation: AnyOperation, result: OperationResult): object {
  return { ...operationFields(operation), ...outcomeFields(result) };
}

/** Returns the JSON fields for a result. */
export function outcomeFields(result: OperationResult): object {
  switch (result.type) {
    case 'get':
      return { ...valueFields(result.value), ...metaFields(result) };
    case 'set':
      return {
        rev: result.revision,
        created: result.created,
        value: result.counter?.toString(),
        ...previousField(result.previous),
      };
    case 'delete':
    case 'deleteRange':
      return { rev: result.revision, deleted: Number(result.deleted) };
    case 'touch':
      return { rev: result.revision };
    case 'failure': {
      const { code, message } = result.error;
      return { error: { code, message } };
    }
  }
}

/** Formats a result as a line: the value of a get or an increment, OK, or ERR with the code. */
export function formatResultLine(result: OperationResult, stdout: OutputStream): Uint8Array {
  const shown =
    result.type === 'get' ? renderValue(result.value, {}, stdout) : formatResult(result);
  return valueLine('', shown);
}

export function formatResult(result: Exclude<OperationResult, { type: 'get' }>): string {
  if (result.type === 'set' && result.counter !== undefined) return `${result.counter}`;
  if (result.type !== 'failure') return formatWriteResult(result.revision);
  return `ERR ${result.error.code} ${escapeLine(result.error.message)}`;
}

/**
 * Returns a note if a delete found no key. Go mökv servers, which always respond with revision 0, don't report whether
 * the key existed.
 */
export function missingKeyNote(
  operation: AnyOperation | undefined,
  result: OperationResult,
): string | undefined {
  if (operation?.type !== 'delete' || result.type !== 'delete') return undefined;
  return result.deleted || result.revision === 0
    ? undefined
    : `key ${quoted(operation.key)} did not exist`;
}

function operationFields(operation: AnyOperation): object {
  if (operation.type === 'deleteRange') return { op: 'delete_range' };
  return { op: operation.type === 'increment' ? 'incr' : operation.type, key: operation.key };
}

function previousField(previous: Item | undefined): object {
  return previous === undefined ? {} : { previous: valueFields(previous.value) };
}
