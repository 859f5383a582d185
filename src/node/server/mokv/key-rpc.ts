import { MokvError } from '../../../shared/errors.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { CommandOutcome, TransactionOperation } from '../../kv/commands/command.ts';
import type { RangeSpec } from '../../kv/key-range.ts';
import type { Requirement } from '../grpc/admission.ts';
import type { AuditRule } from '../grpc/call-audit.ts';
import { type Rpc, type ServedMethod, unary } from '../grpc/rpc.ts';
import type { StoreClock } from '../local-node.ts';
import { throwResponseLost } from '../memory/call-memory.ts';
import {
  type KeyAccess,
  keyAccessesOf,
  namedRange,
  rangeAccessOf,
  readAccessOf,
  type StoreCall,
} from '../store/key-access.ts';
import type { KeyCommand, StoreService } from '../store/store-service.ts';
import { toCommand, type WriteRequest } from './requests.ts';

/** Interceptor rules for a method that delegates authorization and auditing to the store service. */
interface KeyRules<Request> {
  readonly requires: Requirement<Request>;
  readonly audit: AuditRule<Request>;
}

/** Defines a single-write method from its request and response converters. */
export function writeRpc<Request extends WriteRequest, Response>(
  store: StoreService,
  method: ServedMethod<Request, Response>,
  toWrite: (request: Request) => KeyCommand,
  toResponse: (request: Request, outcome: CommandOutcome, clock: StoreClock) => Response,
): Rpc {
  return unary({
    method,
    onLeader: true,
    ...operationRules(toWrite),
    handle: (request, call) =>
      store
        .write(call, toCommand(call.caller.user, request, toWrite(request)))
        .then((outcome) =>
          awaitResponseMemory(call, toResponse(request, outcome, store.node), resultBytes(outcome)),
        ),
  });
}

/**
 * Reserves the memory needed to encode the response, waiting if necessary, and then returns the response. Waiting costs
 * little memory, because an unencoded response only references large values in the store.
 */
function awaitResponseMemory<Response>(
  { memory }: StoreCall,
  response: Response,
  bytes: number,
): Response | Promise<Response> {
  return memory.reserveForResponse(bytes)?.then(() => response, throwResponseLost) ?? response;
}

export function operationRules<Request extends object>(
  toOperation: (request: Request) => TransactionOperation,
): KeyRules<Request> {
  return {
    requires: {
      type: 'checkedByStore',
      keyOf: (request) => ('key' in request ? `${request.key}` : undefined),
    },
    audit: {
      type: 'keys',
      usesOf: (request) => (request ? accessesIfValid(() => toOperation(request)) : []),
    },
  };
}

export function rangeRules(
  operation: 'list' | 'watch',
): KeyRules<{ readonly range?: RangeSpec | null }> {
  return {
    requires: { type: 'checkedByStore' },
    audit: {
      type: 'keys',
      usesOf: (request) => {
        if (request === undefined) return [];
        const range = namedRange(request.range);
        return [operation === 'list' ? rangeAccessOf(range) : readAccessOf(operation, range)];
      },
    },
  };
}

/** Returns the keys that a request accesses, or none if it is invalid. */
export function accessesIfValid(translate: () => TransactionOperation): KeyAccess[] {
  try {
    return keyAccessesOf(translate());
  } catch (error) {
    if (error instanceof MokvError) return [];
    throw error;
  }
}
