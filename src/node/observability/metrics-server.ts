import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Registry } from 'prom-client';
import { messageOf } from '../../shared/errors.ts';
import { listenOn } from '../../shared/net/listen.ts';
import type { Logger } from '../runtime/logger.ts';
import type { LoopDelay } from './loop-delay.ts';
import { registerFamilies } from './metric-families.ts';
import { processMetrics } from './metrics.ts';
import type { ReadinessState } from './readiness.ts';

const limits = {
  /** Timeout for both the headers and the whole request, which has no body. */
  requestMs: 5000,
  /**
   * Idle timeout. It also disconnects clients that don't read their response, so that they cannot use up the
   * connections that health probes need.
   */
  idleMs: 5000,
  connectionsMax: 64,
  headerBytesMax: 8 * 1024,
  requestsPerConnectionMax: 1000,
} as const;

export interface MetricsServerOptions {
  readonly host: string;
  readonly port: number;
  /** The node's metrics. Process metrics are merged in on each scrape. */
  readonly registry: Registry;
  readonly loopDelay: LoopDelay;
  /** Returns a one-line reason if the node has failed, otherwise undefined. */
  readonly failure: () => string | undefined;
  readonly readiness: () => ReadinessState;
  readonly log: Logger;
}

export interface MetricsServer {
  readonly port: number;
  close(): Promise<void>;
}

interface HttpReply {
  readonly code: number;
  readonly type: string;
  readonly body: string | Buffer;
}

interface ServerContext extends MetricsServerOptions {
  scrape(): Promise<HttpReply>;
}

/**
 * Serves /metrics (Prometheus), /livez (liveness) and /readyz (readiness) over plain HTTP. There is no authentication,
 * so bind it to loopback or a private network.
 * @throws CONFIG or FILE_PERMISSION if the address cannot be bound.
 */
export async function startMetricsServer(options: MetricsServerOptions): Promise<MetricsServer> {
  processMetrics(); // starts GC measurement
  const served = { ...options, scrape: createScraper(options) };
  const server = createServer(
    {
      headersTimeout: limits.requestMs,
      requestTimeout: limits.requestMs,
      connectionsCheckingInterval: limits.requestMs / 5,
      keepAliveTimeout: limits.idleMs,
      maxHeaderSize: limits.headerBytesMax,
    },
    (request, response) => void respond(served, request, response),
  );
  server.timeout = limits.idleMs;
  server.maxConnections = limits.connectionsMax;
  server.maxRequestsPerSocket = limits.requestsPerConnectionMax;
  const port = await listenOn(server, options);
  server.on('error', (error) =>
    options.log.warn({ reason: messageOf(error) }, 'connection not accepted'),
  );
  return { port, close: () => close(server) };
}

/** Coalesces concurrent scrapes, so that a thousand pipelined requests cost no more than one. */
function createScraper({ registry, loopDelay }: MetricsServerOptions): () => Promise<HttpReply> {
  let running: Promise<HttpReply> | undefined;
  const collect = async (): Promise<HttpReply> => {
    // Merge on every scrape, because components that start later add metrics.
    const all = Registry.merge([processMetrics(), registry]);
    registerFamilies(all, loopDelay.metrics());
    return { code: 200, type: all.contentType, body: Buffer.from(await all.metrics()) };
  };
  return () => {
    running ??= collect().finally(() => {
      running = undefined;
    });
    return running;
  };
}

async function respond(
  options: ServerContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { code, type, body } = await route(options, request).catch((error: unknown) => {
    options.log.error({ error }, 'metrics could not be collected');
    return textReply(500, 'metrics could not be collected');
  });
  response.writeHead(code, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
    'cache-control': 'no-store',
    // Close the connection, or the unread request body would be parsed as the next request.
    ...(code === 405 ? { allow: 'GET, HEAD', connection: 'close' } : {}),
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

async function route(
  { scrape, failure, readiness }: ServerContext,
  { method, url }: IncomingMessage,
): Promise<HttpReply> {
  if (method !== 'GET' && method !== 'HEAD') return textReply(405, 'only GET and HEAD');
  switch (url?.split('?', 1)[0]) {
    case '/metrics':
      return scrape();
    case '/livez': {
      const reason = failure();
      return reason === undefined ? textReply(200, 'ok') : textReply(503, reason);
    }
    case '/readyz': {
      const reason = failure();
      if (reason !== undefined) return textReply(503, reason);
      const state = readiness();
      return state.type === 'ready' ? textReply(200, 'ok') : textReply(503, state.reason);
    }
    default:
      return textReply(404, 'not found');
  }
}

function textReply(code: number, line: string): HttpReply {
  return { code, type: 'text/plain; charset=utf-8', body: `${line}\n` };
}

async function close(server: Server): Promise<void> {
  await new Promise((resolve) => {
    server.close(resolve);
    server.closeAllConnections();
  });
}
