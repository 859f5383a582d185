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
import { errorOfStatus } from '../../api/status.ts';
import { type ErrorCode, MokvError, messageOf } from '../../shared/errors.ts';
import { readSmallFileSync } from '../../shared/files/small-file.ts';
import { certificatesIn, keyPairIn, secureContextOf, tlsPemsOf } from '../../shared/formats/pem.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import { trustedPemOf } from '../../shared/net/trusted-authorities.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { EtcdCredentials } from './etcd-credentials.ts';

const limits = {
  /** How long an endpoint may take to connect before the next one is tried. */
  connectMs: 5000,
} as const;

const channelOptions: ChannelOptions = {
  // etcd limits a page by its number of keys, not by its size.
  'grpc.max_receive_message_length': -1,
  'grpc-node.flow_control_window': 4 * 1024 * 1024,
  // grpc-js would send the password and all keys through http_proxy, https_proxy or grpc_proxy.
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_channelz': 0,
};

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

interface Endpoint extends HostPort {
  readonly url: string;
}

/** A grpc-js client for one member of etcd. Unlike a mokv node, etcd may want a password and no certificate. */
export class EtcdClient implements Disposable {
  readonly #url: string;
  readonly #credentials: EtcdCredentials;
  readonly #client: Client;
  readonly #access: EtcdAccess;
  #token: string | undefined;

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

  /** Connects to the first endpoint that answers. */
  static async open(access: EtcdAccess): Promise<EtcdClient> {
    const endpoints = access.endpoints.map((text) => parseEtcdEndpoint(text, access));
    const secureContext = secureContextFor(access);
    const failures = [];
    for (const endpoint of endpoints) {
      const client = new EtcdClient(endpoint, secureContext, access);
      try {
        await client.#connect();
        await client.#logIn();
        return client;
      } catch (error) {
        client[Symbol.dispose]();
        if (error instanceof MokvError) throw error;
        failures.push(`${endpoint.url}: ${reasonOf(error)}`);
      }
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
    if (signal.aborted) throw this.#failure('CANCELLED', 'interrupted');
    const metadata = new Metadata();
    if (this.#token && rpc.path !== authenticate.path) metadata.set('token', this.#token);
    const { path, requestSerialize, responseDeserialize } = rpc;
    const call = this.#client.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      metadata,
    );
    // Cancelling emits an error, even after the loop below has ended.
    call.on('error', () => undefined);
    const interrupt = (): void => void call.destroy(this.#failure('CANCELLED', 'interrupted'));
    signal.addEventListener('abort', interrupt);
    const silence = `no answer for ${patienceMs / 1000} s`;
    const onIdle = (): void => void call.destroy(this.#failure('DEADLINE_EXCEEDED', silence));
    let idleTimer = this.#startIdleTimer(onIdle);
    try {
      for await (const response of call) {
        clearInterval(idleTimer);
        yield response;
        idleTimer = this.#startIdleTimer(onIdle);
      }
    } catch (error) {
      throw error instanceof MokvError ? error : this.#failureOfCall(error as ServiceError);
    } finally {
      clearInterval(idleTimer);
      signal.removeEventListener('abort', interrupt);
      call.cancel();
    }
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  /** It counts bytes, not messages, because a large page may need longer than the timeout on a slow link. */
  #startIdleTimer(onIdle: () => void): NodeJS.Timeout {
    const { patienceMs } = this.#access;
    let bytes = this.#credentials.bytesRead;
    let activeAt = performance.now();
    return setInterval(() => {
      if (this.#credentials.bytesRead !== bytes) activeAt = performance.now();
      else if (performance.now() - activeAt >= patienceMs) onIdle();
      bytes = this.#credentials.bytesRead;
    }, patienceMs / 10);
  }

  /** Unlike `waitForReady`, it rejects at the first failure. */
  async #connect(): Promise<void> {
    const { signal, patienceMs } = this.#access;
    const channel = this.#client.getChannel();
    const deadline = Date.now() + Math.min(limits.connectMs, patienceMs);
    // Closing changes the state, which ends the wait.
    const interrupt = (): void => this.#client.close();
    signal.addEventListener('abort', interrupt);
    try {
      for (;;) {
        if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
        const state = channel.getConnectivityState(true);
        if (state === connectivityState.READY) return;
        if (state === connectivityState.TRANSIENT_FAILURE) throw await this.#connectionError();
        const isLate = await new Promise((end) =>
          channel.watchConnectivityState(state, deadline, end),
        );
        if (isLate) throw this.#credentials.tlsError ?? new Error('no answer');
      }
    } finally {
      signal.removeEventListener('abort', interrupt);
    }
  }

  /** grpc-js reports why it could not connect only in the status of a call. */
  async #connectionError(): Promise<Error> {
    const { path, requestSerialize, responseDeserialize } = authenticate;
    const details = await new Promise<string>((resolve) => {
      this.#client.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, (error) =>
        resolve(error?.details ?? ''),
      );
    });
    const known = /connect E[A-Z]+ \S+\w|Name resolution failed|Protocol error/.exec(details)?.[0];
    return this.#credentials.tlsError ?? new Error(known ?? 'it closes the connection');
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

  #failureOfCall(error: ServiceError): MokvError {
    // etcd reports a missing user and a wrong password as invalid arguments.
    const isOfUser = /user name is empty|authentication failed/.test(error.details);
    if (isOfUser) return this.#failure('UNAUTHENTICATED', error.details);
    // grpc-js reports a broken connection as UNAVAILABLE, CANCELLED or INTERNAL, depending on how it broke.
    const isLost =
      /^(Connection dropped|Call cancelled|No connection established|Received RST_STREAM)|ECONNRESET|EPIPE/.test(
        error.details,
      );
    if (isLost) return this.#failure('UNAVAILABLE', 'the connection was lost');
    return this.#failure(errorOfStatus(error).code, error.details);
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

/** The message of an error of OpenSSL is mostly a place in its source. */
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
