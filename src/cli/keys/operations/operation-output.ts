import type { Item, Operation, OperationResult } from '../../../client/kv-api.ts';
import { quoted } from '../../../shared/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { doneText } from '../../arguments/write-options.ts';
import type { OutputStream } from '../../command-context.ts';
import { metaFields, renderValue, valueFields } from '../../output/value-output.ts';

/** The JSON record of an operation and its result. */
export function recordOfResult(operation: Operation, result: OperationResult): object {
  return { ...subjectOf(operation), ...outcomeFields(result) };
}

/** The JSON fields of a result. */
export function outcomeFields(result: OperationResult): object {
  switch (result.type) {
    case 'get':
      return { ...valueFields(result.value), ...metaFields(result) };
    case 'set':
      return { rev: result.revision, created: result.created, ...previousField(result.previous) };
    case 'delete':
      return { rev: result.revision, deleted: result.deleted ? 1 : 0 };
    case 'deleteRange':
      return { rev: result.revision, deleted: result.deleted };
    case 'touch':
      return { rev: result.revision };
    case 'failure': {
      const { code, message } = result.error;
      return { error: { code, message } };
    }
  }
}

/** Formats a result as a line: the value of a get, OK, or ERR with the code. */
export function lineOfResult(result: OperationResult, stdout: OutputStream): Uint8Array {
  const end = Buffer.from('\n');
  if (result.type === 'get') {
    return Buffer.concat([Buffer.from(renderValue(result.value, {}, stdout)), end]);
  }
  return Buffer.from(`${textOfResult(result)}\n`);
}

export function textOfResult(result: Exclude<OperationResult, { type: 'get' }>): string {
  switch (result.type) {
    case 'failure':
      return `ERR ${result.error.code} ${escapeLine(result.error.message)}`;
    case 'set':
    case 'delete':
    case 'deleteRange':
    case 'touch':
      return doneText(result.revision);
  }
}

/** The note for a delete that found no key. A server of mökv answers with revision 0, and does not tell. */
export function absenceNote(
  operation: Operation | undefined,
  result: OperationResult,
): string | undefined {
  if (operation?.type !== 'delete' || result.type !== 'delete') return undefined;
  return result.deleted || result.revision === 0
    ? undefined
    : `key ${quoted(operation.key)} did not exist`;
}

function subjectOf(operation: Operation): object {
  if (operation.type === 'deleteRange') return { op: 'delete_range' };
  return { op: operation.type, key: operation.key };
}

function previousField(previous: Item | undefined): object {
  return previous === undefined ? {} : { previous: valueFields(previous.value) };
}
