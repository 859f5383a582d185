import { MokvError } from '../shared/errors.ts';

/** Matches the errors that gRPC servers return for an unknown method. */
const unknownMethod = /has no (such )?method|not implement|unknown (service|method)/;

/**
 * Creates the error for a server that lacks a method, or omits a field that every supported release sends. Such a
 * server may have ignored part of the request, so its response must not be used.
 */
export function unsupportedServerError(cause?: MokvError): MokvError {
  const message = 'the server does not support this call: it runs Go mökv or an older mokv';
  const hint = "upgrade the server; 'mokv version --server' shows the version of a mokv node";
  return new MokvError('UNIMPLEMENTED', message, { hint, cause });
}

/** Rewords the error for an unknown method. Returns any other error unchanged. */
export function explainUnsupported(error: MokvError): MokvError {
  const isUnknown = error.code === 'UNIMPLEMENTED' && unknownMethod.test(error.message);
  return isUnknown ? unsupportedServerError(error) : error;
}
