import type { SecureContext } from 'node:tls';
import {
  type ChannelOptions,
  Client,
  connectivityState,
  Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import { etcdserverpb as pb } from '../../api/gen/etcd.js';
import { type Method, method } from '../../api/services.ts';
import { errorFromStatus } from '../../api/status.ts';
import { onAbort } from '../../shared/async/abort.ts';
import { type ErrorCode, MokvError, messageOf } from '../../shared/errors.ts';
import { readCredentialFile } from '../../shared/files/small-file.ts';
import {
  buildSecureContext,
  parseCertificates,
  parseKeyPair,
  tlsPemsOf,
} from '../../shared/formats/pem.ts';
import { buildCaBundle } from '../../shared/net/ca-bundle.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { remainingMs } from '../connection/call-limits.ts';
import { EtcdCredentials } from './etcd-credentials.ts';

const limits = {
  /** How long an endpoint may take to connect before the next one is tried. */
  connectMs: 5000,
} as const;

const channelOptions: ChannelOptions = {
  // Allow responses of any size, because etcd limits Range responses by key count rather than bytes.
  'grpc.max_receive_message_length': -1,
  'grpc-node.flow_control_window': 4 * 1024 * 1024,
  // Disable proxies, or grpc-js would send the password and all keys through http_proxy, https_proxy or grpc_proxy.
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_channelz': 0,
};

/** Connection settings for an etcd cluster, equivalent to etcdctl's. */
export interface EtcdAccess {
  /** URLs or `host:port` addresses. A bare address uses TLS if a CA or client certificate is set. */
  readonly endpoints: readonly string[];
  /** Defaults to the CAs that Node.js trusts. */
  readonly cacert: string | undefined;
  readonly identity: { readonly cert: string; readonly key: string } | undefined;
  readonly user: { readonly name: string; readonly password: string } | undefined;
  /** Idle timeout for etcd calls. */
  readonly idleTimeoutMs: number;
  readonly signal: AbortSignal;
}

const authenticate = method('/etcdserverpb.Auth/Authenticate', pb.AuthRequest, pb.AuthResponse);

interface Endpoint extends HostPort {
  readonly url: string;
}

/** A grpc-js client for one etcd member. Unlike mokv, etcd may require a password instead of a certificate. */
export class EtcdMember implements Disposable {
  readonly #url: string;
  readonly #credentials: EtcdCredentials;
  readonly #client: Client;
  readonly #access: EtcdAccess;
  #token: string | undefined;
  #opening: Promise<void> | undefined;

  private constructor(endpoint: Endpoint, secureContext: SecureContext, access: EtcdAccess) {
    const { url, host } = endpoint;
    this.#url = url;
    this.#access = access;
    this.#credentials = new EtcdCredentials(
      host,
      url.startsWith('https:') ? secureContext : undefined,
    );
    this.#client = new Client(`dns:${formatHostPort(endpoint)}`, this.#credentials, channelOptions);
  }

  /** Returns a member for each endpoint, without connecting. */
  static allOf(access: EtcdAccess): EtcdMember[] {
    const endpoints = access.endpoints.map((text) => parseEtcdEndpoint(text, access));
    const secureContext = secureContextFor(access);
    return endpoints.map((endpoint) => new EtcdMember(endpoint, secureContext, access));
  }

  /** Connects and logs in, unless that has already succeeded. */
  open(): Promise<void> {
    this.#opening ??= this.#connect()
      .then(() => this.#logIn())
      .catch((error: unknown) => {
        this.#opening = undefined;
        if (error instanceof MokvError) throw error;
        const message = `cannot connect to etcd at ${this.#url}: ${reasonOf(error)}`;
        throw new MokvError('UNAVAILABLE', message, {
          hint: "use etcd's client address; for TLS, also pass --etcd-cacert and, if required, --etcd-cert and --etcd-key",
        });
      });
    return this.#opening;
  }

  async unary<Request, Response>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#callOnce(rpc, request);
    } catch (error) {
      // The token may expire during a long copy, so log in again and retry once.
      if (!(error instanceof MokvError && error.code === 'UNAUTHENTICATED')) throw error;
      await this.#logIn();
      return this.#callOnce(rpc, request);
    }
  }

  /** Leaving the loop early cancels the call. */
  async *stream<Request, Response>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): AsyncGenerator<Response, void, void> {
    const { idleTimeoutMs, signal } = this.#access;
    if (signal.aborted) throw this.failure('CANCELLED', 'interrupted');
    const metadata = new Metadata();
    // A member without a leader then rejects the call, instead of hanging or serving stale leases.
    metadata.set('hasleader', 'true');
    if (this.#token && rpc.path !== authenticate.path) metadata.set('token', this.#token);
    const { path, requestSerialize, responseDeserialize } = rpc;
    const call = this.#client.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      metadata,
    );
    // Ignore the 'error' event that canceling the call emits, which can arrive after the loop below has exited.
    call.on('error', () => undefined);
    using _ = onAbort(signal, () => call.destroy(this.failure('CANCELLED', 'interrupted')));
    const idleMessage = `no response for ${idleTimeoutMs / 1000} s`;
    const onIdle = (): void => void call.destroy(this.failure('DEADLINE_EXCEEDED', idleMessage));
    let idleTimer = this.#startIdleTimer(onIdle);
    try {
      for await (const response of call) {
        clearInterval(idleTimer);
        yield response;
        idleTimer = this.#startIdleTimer(onIdle);
      }
    } catch (error) {
      throw error instanceof MokvError ? error : this.#toMokvError(error as ServiceError);
    } finally {
      clearInterval(idleTimer);
      call.cancel();
    }
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  /**
   * Calls `onIdle` if no data arrives within the idle timeout. Tracks bytes rather than messages, because one large
   * response can take longer than the timeout on a slow link.
   */
  #startIdleTimer(onIdle: () => void): NodeJS.Timeout {
    const { idleTimeoutMs } = this.#access;
    let bytes = this.#credentials.bytesRead;
    let activeAt = performance.now();
    return setInterval(() => {
      if (this.#credentials.bytesRead !== bytes) activeAt = performance.now();
      else if (performance.now() - activeAt >= idleTimeoutMs) onIdle();
      bytes = this.#credentials.bytesRead;
    }, idleTimeoutMs / 10);
  }

  /** Waits for the channel to connect. Unlike `waitForReady`, rejects on the first failure. */
  async #connect(): Promise<void> {
    const { signal, idleTimeoutMs } = this.#access;
    const channel = this.#client.getChannel();
    const perfDeadline = performance.now() + Math.min(limits.connectMs, idleTimeoutMs);
    // Closing the client changes the channel state, which wakes the loop below.
    using _ = onAbort(signal, () => this.#client.close());
    for (;;) {
      if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
      const state = channel.getConnectivityState(true);
      if (state === connectivityState.READY) return;
      if (state === connectivityState.TRANSIENT_FAILURE) throw await this.#connectionError();
      const timedOut = await new Promise((end) =>
        channel.watchConnectivityState(state, unixTimeMs() + remainingMs(perfDeadline), end),
      );
      if (timedOut) throw this.#credentials.tlsError ?? new Error('no response');
    }
  }

  /** Makes a dummy call, because grpc-js only exposes connection errors through a call's status. */
  async #connectionError(): Promise<Error> {
    const { path, requestSerialize, responseDeserialize } = authenticate;
    const details = await new Promise<string>((resolve) => {
      this.#client.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, (error) =>
        resolve(error?.details ?? ''),
      );
    });
    const known = /connect E[A-Z]+ \S+\w|Name resolution failed|Protocol error/.exec(details)?.[0];
    return this.#credentials.tlsError ?? new Error(known ?? 'the server closed the connection');
  }

  async #logIn(): Promise<void> {
    const { user } = this.#access;
    if (user === undefined) return;
    try {
      this.#token = (await this.#callOnce(authenticate, user)).token;
    } catch (error) {
      // If authentication is disabled, continue without a token, as etcdctl does.
      // biome-ignore lint/plugin: etcd's errors differ only in their text.
      if (!messageOf(error).endsWith('authentication is not enabled')) throw error;
    }
  }

  async #callOnce<Request, Response>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): Promise<Response> {
    let result: Response | undefined;
    for await (const response of this.stream(rpc, request)) result = response;
    if (result === undefined) throw this.failure('INTERNAL', 'the response contains no message');
    return result;
  }

  #toMokvError(error: ServiceError): MokvError {
    // etcd reports a missing user and a wrong password as invalid arguments.
    const isAuthFailure = /user name is empty|authentication failed/.test(error.details);
    if (isAuthFailure) return this.failure('UNAUTHENTICATED', error.details);
    if (/no leader|leader changed|request timed out/.test(error.details))
      return this.failure('NO_LEADER', error.details);
    if (/for learner/.test(error.details))
      return this.failure('UNAVAILABLE', 'it is a learner, and only voting members serve reads');
    // grpc-js reports a broken connection as UNAVAILABLE, CANCELLED or INTERNAL, depending on how it broke.
    const isLost =
      /^(Connection dropped|Call cancelled|No connection established|Received RST_STREAM)|ECONNRESET|EPIPE/.test(
        error.details,
      );
    if (isLost) return this.failure('UNAVAILABLE', 'the connection was lost');
    return this.failure(errorFromStatus(error).code, error.details);
  }

  failure(code: ErrorCode, reason: string): MokvError {
    const hint = hints[code] ?? "check 'etcdctl endpoint health' and try again";
    return new MokvError(code, `etcd at ${this.#url}: ${reason.replace(/^etcdserver: /, '')}`, {
      hint: `nothing was changed; ${hint}`,
    });
  }
}

const userHint =
  'authenticate as a user with the root role, using --etcd-user and ETCDCTL_PASSWORD, or a client certificate';
const hints: Partial<Record<ErrorCode, string>> = {
  UNAUTHENTICATED: userHint,
  PERMISSION_DENIED: userHint,
  COMPACTED: 'stop all writes and compactions in etcd, then try again',
};

/**
 * Returns a short description of an error. Prefers `reason`, because an OpenSSL error's `message` consists mostly of a
 * source location.
 */
function reasonOf(error: unknown): string {
  const { reason, message, code } = error as NodeJS.ErrnoException & { reason?: string };
  return reason ?? (message || `${code}`);
}

function parseEtcdEndpoint(endpoint: string, { cacert, identity }: EtcdAccess): Endpoint {
  const [, scheme = cacert || identity ? 'https' : 'http', rest = ''] =
    /^(?:(https?):\/\/)?(.*?)\/?$/.exec(endpoint.trim()) ?? [];
  const address = parseHostPort(rest);
  const url = address && `${scheme}://${formatHostPort(address)}`;
  if (address && url && URL.canParse(url)) return { ...address, url };
  throw new MokvError('USAGE', 'invalid etcd endpoint', {
    hint: 'use an address such as 127.0.0.1:2379 or https://etcd1.example.com:2379, without a user or password',
  });
}

function secureContextFor({ cacert, identity }: EtcdAccess): SecureContext {
  const file = (name: string) => ({ name, content: readCredentialFile(name) });
  const trust = cacert ? { ca: buildCaBundle(parseCertificates(file(cacert)), unixTimeMs()) } : {};
  const own = identity && tlsPemsOf(parseKeyPair(file(identity.cert), file(identity.key)));
  return buildSecureContext({ ...trust, ...own }, identity?.cert ?? `${cacert}`);
}
