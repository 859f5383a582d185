import { mokv } from '../../../api/gen/messages.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { nameInCertificate } from '../access/authentication.ts';
import type { ForwardedCall, LeaderCallResult } from '../grpc/leader-calls.ts';

/** A forwarded call as received by the leader. */
export interface ReceivedCall extends ForwardedCall {
  readonly id: number;
  /** The forwarding node's cluster ID. */
  readonly clusterId: string | undefined;
}

export function encodeCall(
  id: number,
  { method, request, caller, deadline }: ForwardedCall,
  clusterId: string | undefined,
): Uint8Array {
  const { token, sslPeerCertificate: certificate } = caller.auth;
  return mokv.v1.ForwardedCall.encode({
    id,
    method,
    request,
    user: caller.user ?? '',
    peer: caller.peer,
    program: caller.program ?? null,
    certificateSerial: certificate?.serialNumber ?? '',
    certificateSha256: certificate?.fingerprint256 ?? '',
    certificateUser: (token && certificate && nameInCertificate(certificate)) ?? null,
    certificateValidFrom: certificate?.valid_from ?? null,
    certificateValidTo: certificate?.valid_to ?? null,
    tokenId: token?.id ?? null,
    tokenHash: token?.hash ?? null,
    tokenNeedsSwitch: token?.needsSwitch || null,
    clusterId: clusterId ?? '',
    timeoutMs:
      deadline === Number.POSITIVE_INFINITY
        ? 0
        : Math.max(1, Math.ceil(deadline - performance.now())),
  }).finish();
}

/** @throws if the message is malformed */
export function decodeCall(bytes: Buffer, isCancelled: () => boolean): ReceivedCall {
  const call = mokv.v1.ForwardedCall.decode(StrictReader.over(bytes));
  const { certificateSerial: serialNumber, certificateSha256: fingerprint256 } = call;
  const { certificateValidFrom: valid_from, certificateValidTo: valid_to } = call;
  const { certificateUser: CN } = call;
  const { tokenId: id, tokenHash: hash, tokenNeedsSwitch: needsSwitch } = call;
  const auth = {
    sslPeerCertificate: fingerprint256
      ? { serialNumber, fingerprint256, valid_from, valid_to, ...(CN && { subject: { CN } }) }
      : undefined,
    token: id ? { id, hash, needsSwitch } : undefined,
  };
  return {
    isCancelled,
    id: call.id,
    method: call.method,
    request: bufferOf(call.request),
    caller: { user: call.user, peer: call.peer, program: call.program, auth },
    clusterId: call.clusterId || undefined,
    deadline: call.timeoutMs === 0 ? Number.POSITIVE_INFINITY : performance.now() + call.timeoutMs,
  };
}

export function encodeCallResult(id: number, ending: LeaderCallResult): Uint8Array {
  if (ending.type === 'response') {
    return mokv.v1.ForwardedAnswer.encode({ id, response: ending.response }).finish();
  }
  const { code, details, trailers = [] } = ending.status;
  return mokv.v1.ForwardedAnswer.encode({
    id,
    code,
    details,
    trailers: trailers.map(([name, value]) => ({ name, value })),
  }).finish();
}

/** @throws if the message is malformed */
export function decodeCallResult(bytes: Buffer): {
  readonly id: number;
  readonly ending: LeaderCallResult;
} {
  const { id, code, details, trailers, response } = mokv.v1.ForwardedAnswer.decode(
    StrictReader.over(bytes),
  );
  if (code === 0) return { id, ending: { type: 'response', response: bufferOf(response) } };
  const fields = trailers.map(({ name, value }) => [name ?? '', value ?? ''] as const);
  return { id, ending: { type: 'failure', status: { code, details, trailers: fields } } };
}
