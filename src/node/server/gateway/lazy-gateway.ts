import { messageOf } from '../../../shared/errors.ts';
import { type Logger, rateLimitedWarning } from '../../runtime/logger.ts';
import type { ServeHttp } from '../grpc/call-server.ts';
import type { Gateway } from './gateway.ts';
import { RequestBody } from './request-body.ts';

/** Loads the gateway on first use, since most nodes never need it. */
export function lazyGateway(log: Logger): ServeHttp {
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  let loaded: Promise<Gateway> | undefined;
  return (exchange, connection, server) => {
    const body = new RequestBody(exchange, connection.memory);
    loaded ??= import('./gateway.ts').then(({ Gateway }) => new Gateway(server));
    loaded.then(
      (gateway) => gateway.serve(exchange, body, connection),
      (error: unknown) => {
        // The installed files may have been replaced since startup. Keep running without the gateway.
        warn({ reason: messageOf(error) }, 'the JSON gateway cannot be loaded: restart the node');
        body.drop();
        exchange.sendHead(500, {});
        exchange.end();
      },
    );
  };
}
