import { connect, type Socket } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import { type ErrorDetails, MokvError } from '../../shared/errors.ts';
import {
  describeVerifyError,
  isValidityError,
  isVerificationError,
} from '../../shared/net/certificate-validity.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { type DialTarget, dialOptions } from '../../shared/net/resolver.ts';
import { connectTls } from '../../shared/net/tls-client.ts';
import { advice } from '../../shared/text/hint.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { systemCa } from '../contexts/connection-environment.ts';
import { optionNames } from '../option-names.ts';
import { type ClientSecurity, type TlsSecurity, tlsOptions } from './credentials.ts';

const limits = {
  /** Timeout for probing which protocol a server speaks. */
  diagnosisMs: 1000,
} as const;

const wrongPortHint = "use the node's rpc-port (default: 8400), not its gossip or metrics port";

/** A failed attempt to connect. The parts of its message let a caller list the servers that share a problem. */
export class ConnectError extends MokvError {
  readonly address: string;
  readonly problem: string;

  constructor(address: string, problem: string, details?: ErrorDetails) {
    super('UNAVAILABLE', `cannot connect to ${address}: ${problem}`, details);
    this.address = address;
    this.problem = problem;
  }
}

/** The CLI replaces this hint with one that shows where the address was configured. */
export const unreachableHint = advice`check that the node is running and the address is correct`;

/** Whether the client and server are incompatible, e.g. because only one of them uses TLS. */
export function isIncompatible({ metadata }: MokvError): boolean {
  return metadata.reason === 'misfit';
}

/**
 * Diagnoses a failed connection to `endpoint`, or returns undefined if connecting now succeeds. Opens a separate
 * connection because an HTTP/2 session does not expose its socket error.
 */
export async function diagnoseConnection(
  endpoint: DialTarget,
  security: ClientSecurity,
): Promise<MokvError | undefined> {
  return security === 'insecure'
    ? diagnosePlaintext(await tryPlainText(endpoint), endpoint)
    : explain(await tryTls(endpoint, security), endpoint, security);
}

async function diagnosePlaintext(
  result: Outcome,
  endpoint: DialTarget,
): Promise<MokvError | undefined> {
  const address = formatHostPort(endpoint);
  switch (result.type) {
    case 'failed':
      return networkError(result.error, address);
    case 'silent':
      return noResponseError(address);
    case 'closed':
    case 'answered':
      if (isHttp2(result)) return undefined;
      if (await isTlsServer(endpoint)) {
        const hint = `remove ${optionNames.plainText} or MOKV_INSECURE, and specify your certificates`;
        return incompatibleError(address, 'the server requires TLS', hint);
      }
      return result.type === 'closed'
        ? connectionClosedError(address)
        : incompatibleError(address, 'the server does not speak HTTP/2', wrongPortHint);
  }
}

type Outcome =
  | { readonly type: 'failed'; readonly error: NodeJS.ErrnoException }
  | { readonly type: 'answered'; readonly bytes: Buffer | undefined }
  | { readonly type: 'closed' | 'silent' };

/** Waits for `event`, an error, a close or a timeout, then destroys the socket. */
function probe(socket: Socket, event: 'data' | 'secure'): Promise<Outcome> {
  return new Promise((resolve) => {
    const finish = (outcome: Outcome): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.setTimeout(limits.diagnosisMs, () => finish({ type: 'silent' }));
    socket.once(event, (bytes?: Buffer) => finish({ type: 'answered', bytes }));
    socket.once('close', () => finish({ type: 'closed' }));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      const isReset = error.code === 'ECONNRESET' || error.code === 'EPIPE';
      finish(isReset ? { type: 'closed' } : { type: 'failed', error });
    });
  });
}

type TlsOutcome = Outcome & {
  readonly afterHandshake: boolean;
  /** The server's certificate, if the handshake got that far. */
  readonly peerCertificate: Partial<PeerCertificate>;
};

async function tryTls(endpoint: DialTarget, credentials: TlsSecurity): Promise<TlsOutcome> {
  let afterHandshake = false;
  let peerCertificate: TlsOutcome['peerCertificate'] = {};
  const socket = connectTls(tlsOptions(endpoint, credentials));
  // Capture the certificate early: if verification fails, Node.js closes the socket and the certificate is lost.
  socket.prependOnceListener('secure', () => {
    peerCertificate = socket.getPeerCertificate();
  });
  socket.once('secureConnect', () => {
    afterHandshake = true;
  });
  // Wait for data, because a TLS 1.3 server rejects a client certificate only after the client finishes its handshake.
  const outcome = await probe(socket, 'data');
  return { ...outcome, afterHandshake, peerCertificate };
}

async function explain(
  outcome: TlsOutcome,
  endpoint: DialTarget,
  credentials: TlsSecurity,
): Promise<MokvError | undefined> {
  const address = formatHostPort(endpoint);
  if (mayBePlainText(outcome) && isHttp2(await tryPlainText(endpoint))) {
    const hint = `if this is intended, use ${optionNames.plainText}`;
    return incompatibleError(address, 'the server runs without TLS', hint);
  }
  switch (outcome.type) {
    case 'failed':
      return explainError(outcome, address, credentials);
    case 'closed':
      if (outcome.afterHandshake) {
        const reason = 'the server closed the connection after the TLS handshake';
        return rejectedCredentialsError(address, credentials, reason);
      }
      return connectionClosedError(address);
    case 'silent':
      return noResponseError(address);
    case 'answered':
      return undefined;
  }
}

/** Whether the outcome suggests a plaintext server. */
function mayBePlainText(outcome: TlsOutcome): boolean {
  if (outcome.type === 'failed') return isTlsError(outcome.error.code ?? '');
  return outcome.type === 'closed' && !outcome.afterHandshake;
}

function explainError(
  { error, peerCertificate }: Extract<TlsOutcome, { type: 'failed' }>,
  address: string,
  credentials: TlsSecurity,
): MokvError {
  const code = error.code ?? '';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const hint = `connect to a host name listed in the certificate, or specify one with ${optionNames.serverName}`;
    return incompatibleError(
      address,
      `the server certificate does not match the host name (${reasonOf(error)})`,
      hint,
      error,
    );
  }
  if (isAlert(code)) {
    return rejectedCredentialsError(address, credentials, formatAlert(code), error);
  }
  if (isTlsError(code)) {
    return incompatibleError(
      address,
      `the server does not speak TLS (${code})`,
      wrongPortHint,
      error,
    );
  }
  if (isVerificationError(code)) {
    const hint = isValidityError(code)
      ? "check the system clocks and the node's log; unless the node is managed, renew the certificate with 'mokv cert renew' or through its CA"
      : caHint(credentials.files.cacert);
    const defect =
      credentials.caProblem() ?? describeVerifyError(peerCertificate, code, unixTimeMs());
    return incompatibleError(address, defect, hint, error);
  }
  return networkError(error, address);
}

function caHint(cacert: string): string {
  return cacert === systemCa
    ? `the certificate is not signed by a public CA; specify the cluster's CA with ${optionNames.authority}`
    : `${cacert} must contain the CA that signed the server's certificate; if the CA was rotated, ask for a new file`;
}

function networkError(error: NodeJS.ErrnoException, address: string): MokvError {
  if (error.code === 'ECONNREFUSED') {
    return new ConnectError(address, 'connection refused', {
      hint: unreachableHint,
      cause: error,
      metadata: { refused: address },
    });
  }
  if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN')
    return unresolvedError(address, error);
  return unavailable(address, error.message, 'check the endpoint and the network', error);
}

export function unresolvedError(address: string, cause?: unknown): MokvError {
  return new ConnectError(address, 'cannot resolve the host name', {
    hint: 'check the endpoint and DNS',
    cause,
    metadata: { reason: 'unresolved' },
  });
}

/** Whether the call failed because a host name has no address, so that the server was never contacted. */
export function isUnresolved({ metadata }: MokvError): boolean {
  return metadata.reason === 'unresolved';
}

function connectionClosedError(address: string): MokvError {
  return unavailable(address, 'the server closed the connection', wrongPortHint);
}

function noResponseError(address: string): MokvError {
  return unavailable(address, 'no response', 'check the address and any firewall rules');
}

/** Returns the reason that Node.js gives for a host name mismatch, which lists the certificate's names. */
function reasonOf(error: Error): string {
  return 'reason' in error ? String(error.reason) : error.message;
}

function isAlert(code: string): boolean {
  return code.startsWith('ERR_SSL_') && code.includes('ALERT');
}

function isTlsError(code: string): boolean {
  return (code.startsWith('ERR_SSL_') && !isAlert(code)) || code === 'EPROTO';
}

/** Formats a TLS alert, e.g. "certificate required" for ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED. */
function formatAlert(code: string): string {
  return `alert "${code
    .replace(/^.*ALERT_/, '')
    .replaceAll('_', ' ')
    .toLowerCase()}"`;
}

function unavailable(address: string, reason: string, hint: string, cause?: unknown): MokvError {
  return new ConnectError(address, reason, { hint, cause });
}

/** Creates a connection error that retrying cannot fix. */
function incompatibleError(
  address: string,
  reason: string,
  hint: string,
  cause?: unknown,
): MokvError {
  return new ConnectError(address, reason, { hint, cause, metadata: { reason: 'misfit' } });
}

/** Servers do not report why they reject a client certificate, so inspect it locally for a likely cause. */
function rejectedCredentialsError(
  address: string,
  credentials: TlsSecurity,
  reason: string,
  cause?: unknown,
): MokvError {
  if (credentials.token) {
    // If there was no TLS alert, report UNAVAILABLE rather than an authentication error, because a proxy with no
    // backend may have closed the connection.
    if (cause === undefined)
      return unavailable(
        address,
        reason,
        "tokens may be disabled; ask an administrator to run 'mokv token enable'",
      );
    // This node does not accept tokens, but other nodes may, so return an error that allows failover.
    const hint = "ask an administrator to run 'mokv token enable', or use a certificate";
    return incompatibleError(
      address,
      'the server requires a client certificate because tokens are disabled',
      hint,
      cause,
    );
  }
  const { files, findProblem } = credentials;
  const known = findProblem();
  return new MokvError('UNAUTHENTICATED', `${address} rejected ${files.cert}: ${known ?? reason}`, {
    hint:
      known === undefined
        ? "the certificate must be valid and signed by a CA that the node trusts; see the node's log for details"
        : "get a new access file ('mokv user issue NAME --out FILE'), or run 'mokv cert renew' or 'mokv cert client NAME' on the host that has the CA key",
    cause,
  });
}

/** The HTTP/2 connection preface, followed by an empty SETTINGS frame (RFC 9113 §3.4). */
const http2Preface = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** Probes the server with plaintext HTTP/2. */
function tryPlainText(endpoint: DialTarget): Promise<Outcome> {
  const socket = connect({ ...dialOptions(endpoint), noDelay: true });
  socket.once('connect', () => socket.write(http2Preface));
  return probe(socket, 'data');
}

/** Probes for TLS support, without sending a client certificate. Any handshake counts, even if verification fails. */
async function isTlsServer(endpoint: DialTarget): Promise<boolean> {
  const result = await probe(connectTls(dialOptions(endpoint)), 'secure');
  return result.type === 'failed' ? isAlert(result.error.code ?? '') : result.type === 'answered';
}

/** An HTTP/2 server always starts with a SETTINGS frame (type 4). */
function isHttp2(result: Outcome): boolean {
  return result.type === 'answered' && result.bytes?.[0] === 0 && result.bytes[3] === 4;
}
