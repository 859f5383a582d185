import { MokvError } from '../../../shared/errors.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { CommandOutcome, TransactionOperation } from '../../kv/commands/command.ts';
import type { RangeName } from '../../kv/key-range.ts';
import type { AuditRule } from '../grpc/call-audit.ts';
import type { Requirement } from '../grpc/call-context.ts';
import { type Rpc, type ServedMethod, unary } from '../grpc/rpc.ts';
import type { StoreClock } from '../local-node.ts';
import { unanswered } from '../memory/call-memory.ts';
import { type Caller, type KeyUse, namedRange, readOf, usesOf } from '../store/key-uses.ts';
import type { KeyCommand, StoreService } from '../store/store-service.ts';
import { commandOf, type WriteRequest } from './command-of-request.ts';

/** Interceptor rules for a method that delegates authorization and auditing to the store service. */
interface KeyRules<Request> {
  readonly requires: Requirement<Request>;
  readonly audit: AuditRule<Request>;
}

/** Defines a single-write method from its request and response converters. */
export function writeRpc<Request extends WriteRequest, Response>(
  store: StoreService,
  method: ServedMethod<Request, Response>,
  writeOf: (request: Request) => KeyCommand,
  responseOf: (request: Request, outcome: CommandOutcome, clock: StoreClock) => Response,
): Rpc {
  return unary({
    method,
    onLeader: true,
    ...operationRules(writeOf),
    handle: (request, call) =>
      store
        .write(call, commandOf(call.user, request, writeOf(request)))
        .then((outcome) =>
          answerOfWrite(call, responseOf(request, outcome, store.node), resultBytes(outcome)),
        ),
  });
}

/** Returns the response once there is memory to encode it. Until then, its large values are shared with the store. */
function answerOfWrite<Response>(
  { memory }: Caller,
  response: Response,
  bytes: number,
): Response | Promise<Response> {
  return memory.roomFor(bytes)?.then(() => response, unanswered) ?? response;
}

export function operationRules<Request extends object>(
  operationOf: (request: Request) => TransactionOperation,
): KeyRules<Request> {
  return {
    requires: {
      type: 'checkedByStore',
      keyOf: (request) => ('key' in request ? `${request.key}` : undefined),
    },
    audit: {
      type: 'keys',
      usesOf: (request) => (request ? usesIfValid(() => operationOf(request)) : []),
    },
  };
}

export function rangeRules(
  operation: 'list' | 'watch',
): KeyRules<{ readonly range?: RangeName | null }> {
  return {
    requires: { type: 'checkedByStore' },
    audit: {
      type: 'keys',
      usesOf: (request) => (request ? [readOf(operation, namedRange(request.range))] : []),
    },
  };
}

/** Returns the keys that a request accesses, or none if it is invalid. */
export function usesIfValid(translate: () => TransactionOperation): KeyUse[] {
  try {
    return usesOf(translate());
  } catch (error) {
    if (error instanceof MokvError) return [];
    throw error;
  }
}
