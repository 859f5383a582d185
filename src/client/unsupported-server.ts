import { MokvError } from '../shared/errors.ts';

/** Matches the errors that gRPC servers return for an unknown method. */
const unknownMethod = /has no (such )?method|not implement|unknown (service|method)/;

const message = 'the server does not support this call: it runs Go mökv or an older mokv';
const hint = "upgrade the server; 'mokv version --server' shows the version of a mokv node";

/**
 * Creates the error for a response without a field that every supported release sends. The server may have ignored part
 * of the request, so the response must not be used.
 */
export function unsupportedServerError(): MokvError {
  return new MokvError('UNIMPLEMENTED', message, { hint, metadata: { reason: 'missing-field' } });
}

/** Whether the server lacks the method, as Go mökv does. False if it sent a response that must not be used. */
export function isMissingMethod(error: unknown): error is MokvError {
  return (
    error instanceof MokvError &&
    error.code === 'UNIMPLEMENTED' &&
    error.metadata.reason !== 'missing-field'
  );
}

/** Rewords gRPC's error for an unknown method. Returns any other error unchanged. */
export function explainUnsupported(error: MokvError): MokvError {
  // biome-ignore lint/plugin: other gRPC servers send only text.
  const isUnknown = error.code === 'UNIMPLEMENTED' && unknownMethod.test(error.message);
  return isUnknown ? new MokvError('UNIMPLEMENTED', message, { hint, cause: error }) : error;
}
