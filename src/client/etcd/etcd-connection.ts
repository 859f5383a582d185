import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import type { SecureContext } from 'node:tls';
import { etcdserverpb as pb } from '../../api/gen/etcd.js';
import { type Method, method } from '../../api/services.ts';
import { errorOfStatus } from '../../api/status.ts';
import { type ErrorCode, MokvError, messageOf } from '../../shared/errors.ts';
import { formatHostPort, parseHostPort } from '../../shared/host-port.ts';
import { certificatesIn, keyPairIn, secureContextOf, tlsPemsOf } from '../../shared/pem.ts';
import { quoted } from '../../shared/quoted.ts';
import { readSmallFileSync } from '../../shared/small-file.ts';
import { trustedPemOf } from '../../shared/trusted-authorities.ts';
import { within } from '../../shared/within.ts';
import { FailedCall } from '../connection/call-status.ts';
import { OpenCall, UnreadMessages } from '../connection/open-call.ts';

const limits = {
  /** How long an endpoint may take to connect before the next one is tried. */
  connectMs: 5000,
  windowBytes: 4 * 1024 * 1024,
} as const;

/** What etcdctl needs to reach a cluster, too. */
export interface EtcdAccess {
  /** URLs, or `host:port`, which has TLS if a file is given. */
  readonly endpoints: readonly string[];
  /** Without it, the CAs that Node trusts count. */
  readonly cacert: string | undefined;
  readonly identity: { readonly cert: string; readonly key: string } | undefined;
  readonly user: { readonly name: string; readonly password: string } | undefined;
  /** How long etcd may be silent. */
  readonly patienceMs: number;
  readonly signal: AbortSignal;
}

const authenticate = method('/etcdserverpb.Auth/Authenticate', pb.AuthRequest, pb.AuthResponse);

/** The calls to one member of etcd. Unlike a node of mokv, it may want a password and no certificate. */
export class EtcdConnection implements Disposable {
  readonly #url: string;
  readonly #session: ClientHttp2Session;
  readonly #access: EtcdAccess;
  #token: string | undefined;

  private constructor(url: string, secureContext: SecureContext, access: EtcdAccess) {
    this.#url = url;
    this.#access = access;
    this.#session = connect(url, {
      secureContext,
      settings: { initialWindowSize: limits.windowBytes },
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    // The open calls end with it.
    this.#session.on('error', () => undefined);
  }

  /** Connects to the first endpoint that answers. */
  static async open(access: EtcdAccess): Promise<EtcdConnection> {
    const urls = access.endpoints.map((endpoint) => urlOf(endpoint, access));
    const secureContext = secureContextFor(access);
    const failures = [];
    for (const url of urls) {
      const connection = new EtcdConnection(url, secureContext, access);
      try {
        await connection.#begin();
        return connection;
      } catch (error) {
        connection[Symbol.dispose]();
        if (error instanceof MokvError) throw error;
        failures.push(`${url}: ${reasonOf(error)}`);
      }
      if (access.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
    }
    throw new MokvError('UNAVAILABLE', `cannot connect to etcd at ${failures.join('; ')}`, {
      hint: 'give the address for its clients; with TLS also --etcd-cacert, and maybe --etcd-cert and --etcd-key',
    });
  }

  async unary<Request, Response>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#answer(rpc, request);
    } catch (error) {
      // A token may expire during a long copy.
      if (!(error instanceof MokvError && error.code === 'UNAUTHENTICATED')) throw error;
      await this.#logIn();
      return this.#answer(rpc, request);
    }
  }

  /** Leaving the loop early cancels the call. */
  async *stream<Request, Response>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): AsyncGenerator<Response, void, void> {
    const { patienceMs, signal } = this.#access;
    if (this.#session.closed || this.#session.destroyed) {
      throw this.#failure('UNAVAILABLE', 'the connection was lost');
    }
    const stream = this.#session.request({
      ':method': 'POST',
      ':path': rpc.path,
      te: 'trailers',
      'content-type': 'application/grpc',
      token: rpc.path === authenticate.path ? undefined : this.#token,
    });
    const unread = new UnreadMessages<Response>();
    const deadline = Number.POSITIVE_INFINITY;
    const call = new OpenCall(stream, rpc, { deadline, patienceMs, signal }, unread);
    try {
      call.sendOnly(request);
      yield* unread.of(call);
    } catch (error) {
      throw error instanceof FailedCall ? this.#failure(codeOf(error), error.message) : error;
    } finally {
      call.cancel();
    }
  }

  [Symbol.dispose](): void {
    this.#session.destroy();
  }

  async #begin(): Promise<void> {
    const { signal, patienceMs } = this.#access;
    const settings = once(this.#session, 'remoteSettings', { signal });
    const closed = once(this.#session, 'close').then(() => {
      throw new Error('it closes the connection');
    });
    if (!(await within(Math.min(limits.connectMs, patienceMs), Promise.race([settings, closed])))) {
      // In TLS 1.3 a server refuses a certificate after the handshake, and the session does not tell of that.
      const doubt = this.#session.encrypted ? ', as if it missed or refused your certificate' : '';
      throw new Error(`no answer${doubt}`);
    }
    this.#session.setLocalWindowSize(limits.windowBytes);
    await this.#logIn();
  }

  async #logIn(): Promise<void> {
    const { user } = this.#access;
    if (user === undefined) return;
    try {
      this.#token = (await this.#answer(authenticate, user)).token;
    } catch (error) {
      // etcdctl goes on without a token then, too.
      if (!messageOf(error).endsWith('authentication is not enabled')) throw error;
    }
  }

  async #answer<Request, Response>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): Promise<Response> {
    let answer: Response | undefined;
    for await (const response of this.stream(rpc, request)) answer = response;
    if (answer === undefined) throw this.#failure('INTERNAL', 'its answer has no message');
    return answer;
  }

  #failure(code: ErrorCode, reason: string): MokvError {
    const hint = hints[code] ?? "look at 'etcdctl endpoint health', and try again";
    return new MokvError(code, `etcd at ${this.#url}: ${reason.replace(/^etcdserver: /, '')}`, {
      hint: `nothing was changed; ${hint}`,
    });
  }
}

const userHint = 'give --etcd-user NAME:PASSWORD, or the certificate, of a user with the role root';
const hints: Partial<Record<ErrorCode, string>> = {
  UNAUTHENTICATED: userHint,
  PERMISSION_DENIED: userHint,
  COMPACTED: 'stop what writes to etcd or compacts it, and try again',
};

/** etcd calls a missing user and a wrong password invalid arguments. */
function codeOf(failure: FailedCall): ErrorCode {
  const isOfUser = /user name is empty|authentication failed/.test(failure.message);
  return isOfUser ? 'UNAUTHENTICATED' : errorOfStatus(failure).code;
}

/** The message of an error of OpenSSL is mostly a place in its source. */
function reasonOf(error: unknown): string {
  const { reason, message, code } = error as NodeJS.ErrnoException & { reason?: string };
  return reason ?? (message || `${code}`);
}

function urlOf(endpoint: string, { cacert, identity }: EtcdAccess): string {
  const [, scheme = cacert || identity ? 'https' : 'http', rest = ''] =
    /^(?:(https?):\/\/)?(.*?)\/?$/.exec(endpoint.trim()) ?? [];
  const address = parseHostPort(rest);
  const url = address && `${scheme}://${formatHostPort(address)}`;
  if (url !== undefined && URL.canParse(url)) return url;
  throw new MokvError('USAGE', `${quoted(endpoint)} is no endpoint of etcd`, {
    hint: 'for example 127.0.0.1:2379 or https://etcd1.example.com:2379',
  });
}

function secureContextFor({ cacert, identity }: EtcdAccess): SecureContext {
  const file = (name: string) => ({ name, content: readSmallFileSync(name).bytes });
  const trust = cacert ? { ca: trustedPemOf(certificatesIn(file(cacert)), Date.now()) } : {};
  const own = identity && tlsPemsOf(keyPairIn(file(identity.cert), file(identity.key)));
  return secureContextOf({ ...trust, ...own }, identity?.cert ?? `${cacert}`);
}
