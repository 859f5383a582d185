import { once } from 'node:events';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { Client, type ClientDuplexStream, credentials, Metadata } from '@grpc/grpc-js';
import type { mokv } from '../../../src/api/gen/messages.js';
import { keysService, type Method } from '../../../src/api/services.ts';
import { tlsChannelOptions } from '../../support/tls-channel-options.ts';

const limits = {
  /** Only keeps a call to a stuck node from holding up the next one. A call that fails proves nothing. */
  callMs: 5000,
  reconnectMs: 200,
} as const;

/** PEM text, with either a certificate and its key or a token. */
export interface Identity {
  readonly ca: string;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
}

/** Receives a response as Latin-1 text, in which values can be found whatever the API. */
export type Receive = (response: string) => void;

type AnyMethod<Request> = Pick<
  Method<Request, unknown, unknown, unknown>,
  'path' | 'requestSerialize' | 'requestStream'
>;

interface Pipeline {
  readonly stream: ClientDuplexStream<mokv.v1.IPipelineRequest, mokv.v1.PipelineResponse>;
  readonly waiting: Map<number, (result?: mokv.v1.IOperationResult | null) => void>;
}

/** One user's connection to one node. Unlike the library, it neither fails over nor retries. */
export class NodeConnection implements Disposable {
  readonly endpoint: string;
  readonly identity: Identity;
  readonly #client: Client;
  readonly #headers: Record<string, string>;
  readonly #streams = new Set<{ cancel(): void }>();
  #pipeline: Pipeline | undefined;
  #operations = 0;

  constructor(endpoint: string, identity: Identity) {
    const { ca, key, cert, token } = identity;
    this.endpoint = endpoint;
    this.identity = identity;
    this.#headers = token ? { authorization: `Bearer ${token}` } : {};
    const pems = [ca, key, cert].map((pem) => (pem ? Buffer.from(pem) : null));
    this.#client = new Client(endpoint, credentials.createSsl(...pems), {
      ...tlsChannelOptions,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.enable_retries': 0,
      'grpc.initial_reconnect_backoff_ms': limits.reconnectMs,
      'grpc.max_reconnect_backoff_ms': limits.reconnectMs,
    });
  }

  /** Resolves when the call has ended in any way. `receive` returns true to end it. */
  call<Request>(
    method: AnyMethod<Request>,
    request: NoInfer<Request>,
    receive: (response: string) => unknown,
    { isEndless = false } = {},
  ): Promise<void> {
    const stream = this.#open(method, (bytes) => bytes.toString('latin1'), isEndless);
    stream.on('data', (response: string) => receive(response) === true && stream.cancel());
    if (method.requestStream) stream.write(request);
    else stream.end(request);
    return new Promise((resolve) => stream.once('end', resolve).once('error', () => resolve()));
  }

  /** A unary call that rejects if it fails. */
  async ask<Request, Response>(
    method: Method<Request, unknown, unknown, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const stream = this.#open(method, method.responseDeserialize, false);
    const [response] = await stream.end(request).toArray();
    return response;
  }

  /** Sends the operation on a stream that stays open for as long as the node allows. */
  async pipeline(operation: mokv.v1.IOperation, receive: Receive): Promise<void> {
    this.#pipeline ??= this.#openPipeline();
    const { stream, waiting } = this.#pipeline;
    this.#operations += 1;
    const id = this.#operations;
    const result = await new Promise<mokv.v1.IOperationResult | null | undefined>((resolve) => {
      waiting.set(id, resolve);
      stream.write({ operations: [{ id, operation }] });
    });
    waiting.delete(id);
    if (result && !result.failure) receive(Buffer.from(result.get?.value ?? []).toString('latin1'));
  }

  /** Opens a new connection each time. */
  async httpGet(path: string, receive: Receive): Promise<void> {
    const { ca, cert, key } = this.identity;
    const signal = AbortSignal.timeout(limits.callMs);
    const options = { ca, cert, key, headers: this.#headers, agent: false, signal };
    const request = get(`https://${this.endpoint}${path}`, options).on('error', () => {});
    const body = await once(request, 'response')
      .then(([response]) => text(response))
      .catch(() => '');
    receive(body);
  }

  [Symbol.dispose](): void {
    for (const stream of this.#streams) stream.cancel();
    this.#client.close();
  }

  #open<Request, Response>(
    { path, requestSerialize }: AnyMethod<Request>,
    decode: (bytes: Buffer) => Response,
    isEndless: boolean,
  ): ClientDuplexStream<Request, Response> {
    const metadata = Metadata.fromHttp2Headers(this.#headers);
    const options = isEndless ? {} : { deadline: Date.now() + limits.callMs };
    const client = this.#client;
    const stream = client.makeBidiStreamRequest(path, requestSerialize, decode, metadata, options);
    this.#streams.add(stream);
    stream.once('status', () => this.#streams.delete(stream));
    return stream.on('error', () => {});
  }

  #openPipeline(): Pipeline {
    const method = keysService.pipeline;
    const stream = this.#open(method, method.responseDeserialize, true);
    const waiting: Pipeline['waiting'] = new Map();
    stream.on('data', ({ results }: mokv.v1.PipelineResponse) => {
      for (const { id, result } of results) waiting.get(Number(id))?.(result);
    });
    stream.once('status', () => {
      this.#pipeline = undefined;
      for (const resolve of waiting.values()) resolve();
    });
    return { stream, waiting };
  }
}
