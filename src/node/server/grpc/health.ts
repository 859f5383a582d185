import { grpc } from '../../../api/gen/messages.js';
import { healthService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Readiness } from '../../observability/readiness.ts';
import type { ResponseStream } from './response-stream.ts';
import { type Rpc, serverStream, servicesOf, unary } from './rpc.ts';

type Response = grpc.health.v1.IHealthCheckResponse;

const { ServingStatus } = grpc.health.v1.HealthCheckResponse;
const statusBytes = 2;

/**
 * Implements grpc.health.v1.Health for itself and the services in `others`. A node without a leader reports
 * NOT_SERVING. Clients with health checking enabled open one watch per connection.
 */
export function healthRpcs(
  readiness: Readiness,
  others: readonly Rpc[],
  watchesMax: number,
): Rpc[] {
  // The empty name stands for the whole server (gRPC health checking protocol).
  const services = new Set(['', ...servicesOf([...others, healthService.check])]);
  let watches = 0;
  return [
    unary({
      method: healthService.check,
      requires: { type: 'authenticated' },
      handle: ({ service }) => {
        if (services.has(service)) return servingStatus(readiness);
        throw new MokvError('NOT_FOUND', `unknown service ${quoted(service)}`);
      },
    }),
    serverStream({
      method: healthService.watch,
      isEndless: true,
      requires: { type: 'authenticated' },
      handle: async ({ service }, stream) => {
        if (watches >= watchesMax) {
          throw new MokvError('RESOURCE_EXHAUSTED', `too many health watches: ${watches} are open`);
        }
        watches += 1;
        try {
          await (services.has(service) ? watch(readiness, stream) : watchUnknown(stream));
        } finally {
          watches -= 1;
        }
      },
    }),
  ];
}

function watchUnknown(stream: ResponseStream<Response>): Promise<void> {
  stream.write({ status: ServingStatus.SERVICE_UNKNOWN }, statusBytes);
  return stream.whenCancelled();
}

async function watch(readiness: Readiness, stream: ResponseStream<Response>): Promise<void> {
  const send = () => stream.write(servingStatus(readiness), statusBytes);
  send();
  const stop = readiness.onChange(send);
  await stream.whenCancelled();
  stop();
}

function servingStatus(readiness: Readiness): Response {
  const ready = readiness.state().type === 'ready';
  return { status: ready ? ServingStatus.SERVING : ServingStatus.NOT_SERVING };
}
