import { connect, type Socket } from 'node:net';
import { connect as connectTls, type PeerCertificate, type TLSSocket } from 'node:tls';
import { MokvError } from '../../shared/errors.ts';
import {
  defectOf,
  isOfWrongTime,
  isVerificationError,
} from '../../shared/net/certificate-validity.ts';
import { formatHostPort, type HostPort } from '../../shared/net/host-port.ts';
import { publicAuthorities } from '../contexts/connection-environment.ts';
import { optionNames } from '../option-names.ts';
import { type ClientSecurity, type TlsSecurity, tlsOptions } from './credentials.ts';

const limits = {
  /** How long a server may take to show which protocol it speaks. */
  diagnosisMs: 1000,
} as const;

const wrongPortHint = "use the node's rpc-port (default: 8400), not its gossip or metrics port";

/** The `reason` in the metadata of such an error. */
const incompatible = 'misfit';

/** The command line replaces it, because it knows where the address came from. */
export const unreachableHint = 'check that the node is running, and the address';

/** Whether client and server cannot talk to each other, for instance because only one of them wants TLS. */
export function isIncompatible({ metadata }: MokvError): boolean {
  return metadata.reason === incompatible;
}

/**
 * Finds out why a connection to `endpoint` failed; undefined when one succeeds meanwhile. An HTTP/2 session does not
 * give the error of its socket, so this makes a connection of its own.
 */
export async function connectionFailure(
  endpoint: HostPort,
  security: ClientSecurity,
): Promise<MokvError | undefined> {
  return security === 'insecure'
    ? explainPlain(await tryPlainText(endpoint), endpoint)
    : explain(await tryTls(endpoint, security), endpoint, security);
}

async function explainPlain(answer: Outcome, endpoint: HostPort): Promise<MokvError | undefined> {
  const where = formatHostPort(endpoint);
  switch (answer.type) {
    case 'failed':
      return networkError(answer.error, where);
    case 'silent':
      return noAnswer(where);
    case 'closed':
    case 'answered':
      if (isHttp2(answer)) return undefined;
      if (await speaksTls(endpoint)) {
        const hint = `leave out ${optionNames.plainText}, and name your certificates`;
        return incompatibleError(where, 'it requires TLS', hint);
      }
      return answer.type === 'closed'
        ? closesConnections(where)
        : incompatibleError(where, 'it does not speak HTTP/2', wrongPortHint);
  }
}

type Outcome =
  | { readonly type: 'failed'; readonly error: NodeJS.ErrnoException }
  | { readonly type: 'answered'; readonly bytes: Buffer | undefined }
  | { readonly type: 'closed' | 'silent' };

/** Waits for `event`, or for whatever prevents it, and then closes the socket. */
function probe(socket: Socket, event: 'data' | 'secureConnect'): Promise<Outcome> {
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
  /** The certificate of the server, if the handshake came that far. */
  readonly shown: Partial<PeerCertificate>;
};

async function tryTls(endpoint: HostPort, credentials: TlsSecurity): Promise<TlsOutcome> {
  let afterHandshake = false;
  let shown: TlsOutcome['shown'] = {};
  const socket: TLSSocket = connectTls(tlsOptions(endpoint, credentials));
  // Node closes the socket when it refuses a certificate, and the certificate can no longer be read then.
  socket.prependOnceListener('secure', () => {
    shown = socket.getPeerCertificate();
  });
  socket.once('secureConnect', () => {
    afterHandshake = true;
  });
  // In TLS 1.3 a server refuses a client certificate after the client has finished its handshake.
  const outcome = await probe(socket, 'data');
  return { ...outcome, afterHandshake, shown };
}

async function explain(
  outcome: TlsOutcome,
  endpoint: HostPort,
  credentials: TlsSecurity,
): Promise<MokvError | undefined> {
  const where = formatHostPort(endpoint);
  if (mayLackTls(outcome) && isHttp2(await tryPlainText(endpoint))) {
    const hint = `if that is meant to be, give ${optionNames.plainText}`;
    return incompatibleError(where, 'it runs without TLS', hint);
  }
  switch (outcome.type) {
    case 'failed':
      return explainError(outcome, where, credentials);
    case 'closed':
      if (outcome.afterHandshake) {
        const reason = 'it closed the connection after the TLS handshake';
        return refusedIdentity(where, credentials, reason);
      }
      return closesConnections(where);
    case 'silent':
      return noAnswer(where);
    case 'answered':
      return undefined;
  }
}

/** Whether the server may be one that does not speak TLS. */
function mayLackTls(outcome: TlsOutcome): boolean {
  if (outcome.type === 'failed') return isTlsError(outcome.error.code ?? '');
  return outcome.type === 'closed' && !outcome.afterHandshake;
}

function explainError(
  { error, shown }: Extract<TlsOutcome, { type: 'failed' }>,
  where: string,
  credentials: TlsSecurity,
): MokvError {
  const code = error.code ?? '';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const hint = `dial a name that is in the certificate, or give it with ${optionNames.serverName}`;
    return incompatibleError(
      where,
      `its certificate is for other names (${reasonOf(error)})`,
      hint,
      error,
    );
  }
  if (isAlert(code)) {
    return refusedIdentity(where, credentials, alertOf(code), error);
  }
  if (isTlsError(code)) {
    return incompatibleError(where, `it does not speak TLS (${code})`, wrongPortHint, error);
  }
  if (isVerificationError(code)) {
    const hint = isOfWrongTime(code)
      ? "renew it with 'mokv cert renew' or at its CA, or set the clock that is wrong"
      : authorityHint(credentials.files.cacert);
    const defect = credentials.authorityDefect() ?? defectOf(shown, code, Date.now());
    return incompatibleError(where, defect, hint, error);
  }
  return networkError(error, where);
}

function authorityHint(cacert: string): string {
  return cacert === publicAuthorities
    ? `no public CA has signed it: name the CA of the cluster with ${optionNames.authority}`
    : `${cacert} must hold the CA that signed the server's certificate`;
}

function networkError(error: NodeJS.ErrnoException, where: string): MokvError {
  if (error.code === 'ECONNREFUSED') {
    return new MokvError('UNAVAILABLE', `cannot connect to ${where}: connection refused`, {
      hint: unreachableHint,
      cause: error,
      metadata: { refused: where },
    });
  }
  if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN') {
    return unavailable(where, 'the host name is not known', 'check the endpoint', error);
  }
  return unavailable(where, error.message, 'check the endpoint and the network', error);
}

function closesConnections(where: string): MokvError {
  return unavailable(where, 'it closes the connection', wrongPortHint);
}

function noAnswer(where: string): MokvError {
  return unavailable(where, 'no answer', 'is the address right, and no firewall in between?');
}

/** Why Node refuses the names in the certificate. Its reason lists them. */
function reasonOf(error: Error): string {
  return 'reason' in error ? String(error.reason) : error.message;
}

function isAlert(code: string): boolean {
  return code.startsWith('ERR_SSL_') && code.includes('ALERT');
}

function isTlsError(code: string): boolean {
  return (code.startsWith('ERR_SSL_') && !isAlert(code)) || code === 'EPROTO';
}

/** The text of an alert, e.g. "certificate required" for ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED. */
function alertOf(code: string): string {
  return `alert "${code
    .replace(/^.*ALERT_/, '')
    .replaceAll('_', ' ')
    .toLowerCase()}"`;
}

function unavailable(where: string, reason: string, hint: string, cause?: unknown): MokvError {
  return new MokvError('UNAVAILABLE', `cannot connect to ${where}: ${reason}`, { hint, cause });
}

/** An error that no further attempt would fix. */
function incompatibleError(
  where: string,
  reason: string,
  hint: string,
  cause?: unknown,
): MokvError {
  const message = `cannot connect to ${where}: ${reason}`;
  return new MokvError('UNAVAILABLE', message, { hint, cause, metadata: { reason: incompatible } });
}

/** A server does not say why it refuses a certificate, but the certificate itself often does. */
function refusedIdentity(
  where: string,
  credentials: TlsSecurity,
  reason: string,
  cause?: unknown,
): MokvError {
  if (credentials.token) {
    // Without an alert, it may as well be a proxy that has no server behind it.
    if (cause === undefined) return unavailable(where, reason, 'does its client-auth take tokens?');
    // Another node may take tokens already, so the call goes on.
    const hint = "set 'client-auth: [certificate, token]' on the node, or use a certificate";
    return incompatibleError(
      where,
      'it wants a certificate, because its client-auth takes no tokens',
      hint,
      cause,
    );
  }
  const { files, defect } = credentials;
  const known = defect();
  return new MokvError('UNAUTHENTICATED', `${where} refused ${files.cert}: ${known ?? reason}`, {
    hint:
      known === undefined
        ? "the certificate must be valid now and signed by the CA that the node knows; the node's log says what it lacks"
        : "get a new one: where the key of the CA is, 'mokv cert renew' or 'mokv cert client NAME' makes it",
    cause,
  });
}

/** The preface of HTTP/2 and an empty SETTINGS frame (RFC 9113 §3.4). */
const http2Preface = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** How a server answers to HTTP/2 in plain text. */
function tryPlainText(endpoint: HostPort): Promise<Outcome> {
  const socket = connect({ ...endpoint, noDelay: true });
  socket.once('connect', () => socket.write(http2Preface));
  return probe(socket, 'data');
}

/** Whether a server answers a TLS client that has no certificate and accepts any. */
async function speaksTls({ host, port }: HostPort): Promise<boolean> {
  const socket = connectTls({ host, port, rejectUnauthorized: false });
  const answer = await probe(socket, 'secureConnect');
  return answer.type === 'failed' ? isAlert(answer.error.code ?? '') : answer.type === 'answered';
}

/** Every HTTP/2 server begins with a SETTINGS frame, whose header has the type 4. */
function isHttp2(answer: Outcome): boolean {
  return answer.type === 'answered' && answer.bytes?.[0] === 0 && answer.bytes[3] === 4;
}
