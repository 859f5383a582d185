import type { PeerCertificate } from 'node:tls';
import {
  type ChannelCredentials,
  type ChannelOptions,
  Client,
  type ClientUnaryCall,
  credentials,
  Metadata,
} from '@grpc/grpc-js';
import { kvService, type Method } from '../../../api/services.ts';
import { errorFromStatus } from '../../../api/status.ts';
import {
  readSecurity,
  type TlsSecurity,
  tlsOptions,
} from '../../../client/connection/credentials.ts';
import type { ResolvedConnection } from '../../../client/contexts/resolve-connection.ts';
import { verifyingOptions } from '../../../shared/net/tls-client.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import '../../../grpc-js/index.ts';
import { onAbort } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, unreachableCodes, wrapError } from '../../../shared/failures.ts';
import { formatHostPort, type HostPort, parseEndpoint } from '../../../shared/net/host-port.ts';
import type { Driver } from './load.ts';

const limits = {
  /**
   * When no server is reachable, calls fail without any I/O, so retrying without a pause would block the event loop.
   */
  pauseAfterFailureMs: 10,
} as const;

interface CallLimit {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Sends unary calls through a grpc-js channel to `mokv:///`, as a program with generated stubs does. */
export class GrpcJsDriver implements Driver, Disposable {
  readonly #client: Client;
  readonly #limit: CallLimit;
  readonly #inFlight = new Set<ClientUnaryCall>();
  readonly #interruption: Disposable;

  private constructor(client: Client, limit: CallLimit) {
    this.#client = client;
    this.#limit = limit;
    this.#interruption = onAbort(limit.signal, () => {
      for (const call of this.#inFlight) call.cancel();
    });
  }

  /** Reads `key` once, so that connecting is not measured and a failure to connect is reported with its cause. */
  static async open(
    connection: ResolvedConnection,
    key: string,
    limit: CallLimit,
  ): Promise<GrpcJsDriver> {
    const endpoints = connection.endpoints.value.map(parseEndpoint);
    const security = await readSecurity(connection);
    const target = `mokv:///${endpoints.map(formatHostPort).join(',')}`;
    // Disable HTTP proxies: the mokv:/// resolver does not work through one, and mokv's own client also ignores proxy
    // environment variables.
    const options: ChannelOptions = { 'grpc.enable_http_proxy': 0 };
    const client =
      security === 'insecure'
        ? new Client(target, credentials.createInsecure(), options)
        : new Client(target, channelCredentials(endpoints, security), {
            ...options,
            ...serverNameOptions(endpoints, security),
          });
    const driver = new GrpcJsDriver(client, limit);
    const result = await orFailure(driver.get(key));
    if (!(result instanceof MokvError && unreachableCodes.includes(result.code))) return driver;
    driver[Symbol.dispose]();
    throw wrapError(result, {
      message: `grpc-js cannot reach the cluster: ${result.message}`,
      hint: 'if the server certificates do not include the name server.mokv.internal, pass --server-name',
    });
  }

  get(key: string): Promise<unknown> {
    return this.#call(kvService.get, { key });
  }

  set(key: string, value: Uint8Array): Promise<unknown> {
    return this.#call(kvService.set, { key, value });
  }

  [Symbol.dispose](): void {
    this.#interruption[Symbol.dispose]();
    this.#client.close();
  }

  #call<Request>(
    { path, requestSerialize, responseDeserialize }: Method<Request, unknown, never, unknown>,
    request: Request,
  ): Promise<unknown> {
    const options = { deadline: unixTimeMs() + this.#limit.timeoutMs };
    return new Promise((resolve, reject) => {
      const call = this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        options,
        (error, response) => {
          this.#inFlight.delete(call);
          if (error === null) resolve(response);
          else setTimeout(reject, limits.pauseAfterFailureMs, errorFromStatus(error));
        },
      );
      this.#inFlight.add(call);
    });
  }
}

function channelCredentials(
  endpoints: readonly HostPort[],
  security: TlsSecurity,
): ChannelCredentials {
  const checks = endpoints.map((endpoint) => tlsOptions(endpoint, security).checkServerIdentity);
  // grpc-js does not report which server it dialed, so accept a certificate that matches any of the endpoints.
  const checkServerIdentity = (name: string, certificate: PeerCertificate) => {
    const errors = checks.map((check) => check?.(name, certificate));
    return errors.includes(undefined) ? undefined : errors[0];
  };
  const tls = credentials.createFromSecureContext(
    security.secureContext(),
    verifyingOptions({ checkServerIdentity }),
  );
  const { token } = security;
  if (token === undefined) return tls;
  const bearer = credentials.createFromMetadataGenerator((_, done) => {
    const metadata = new Metadata();
    metadata.set('authorization', `Bearer ${token()}`);
    done(null, metadata);
  });
  return credentials.combineChannelCredentials(tls, bearer);
}

/** Sets the TLS server name (SNI), which a proxy in front of the cluster may use for routing. */
function serverNameOptions([first]: readonly HostPort[], security: TlsSecurity): ChannelOptions {
  const name = first && tlsOptions(first, security).servername;
  return name ? { 'grpc.ssl_target_name_override': name, 'grpc.default_authority': name } : {};
}
