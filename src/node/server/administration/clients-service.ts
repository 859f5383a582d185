import { clusterService } from '../../../api/services.ts';
import { race } from '../../../shared/async/abort.ts';
import type { Authorization } from '../access/authorization.ts';
import type { ClientActivity, Measurement } from '../activity/client-activity.ts';
import { type Rpc, serverStream } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import { buildReport } from './client-report.ts';

export interface ClientsOptions {
  readonly node: Pick<LocalNode, 'pacer'>;
  readonly activity: ClientActivity;
  readonly authorization: Pick<Authorization, 'policy'>;
}

/** Streams the load of each client. A reader that falls behind misses intervals, so nothing queues up. */
export function clientsRpc({ node, activity, authorization }: ClientsOptions): Rpc {
  const { responseSerialize } = clusterService.clients;
  return serverStream({
    method: { ...clusterService.clients, responseSerialize: (report: Buffer) => report },
    isEndless: true,
    requires: { type: 'cluster', actions: ['observe', 'admin'] },
    handle: async (_, stream, { caller: { user } }) => {
      using observation = activity.observe();
      let measured: Measurement | undefined = await activity.snapshot();
      while (measured !== undefined) {
        const { policy } = authorization;
        const steps = buildReport(measured, activity.costly.entries, { user, policy });
        const report = responseSerialize(await node.pacer.run(steps));
        await stream.waitForCapacity(report.length);
        stream.write(report, report.length);
        await stream.drained();
        measured = (await race(stream.whenCancelled(), observation.next())) ?? undefined;
      }
    },
  });
}
