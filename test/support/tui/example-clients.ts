import type { mokv } from '../../../src/api/gen/messages.js';
import { clusterService } from '../../../src/api/services.ts';
import { latencyBucket } from '../../../src/shared/cluster/client-load.ts';
import type { Clients } from '../../../src/tui/lists/clients.ts';
import { sumReports } from '../../../src/tui/source/sum-reports.ts';

/** A report as it arrives from a node, by default for an interval of two seconds. */
export function clientsReport(fields: mokv.v1.IClientsReport): mokv.v1.ClientsReport {
  const { responseSerialize, responseDeserialize } = clusterService.clients;
  return responseDeserialize(responseSerialize({ intervalMs: 2000, ...fields }));
}

const batch = { user: 'batch', host: '10.0.3.7', program: 'grpc-go/1.71.1' };
const web = { user: 'web', host: '10.0.1.20', program: 'server.js mokv/0.5.0' };
const users = { operation: 'list', kind: 'prefix', start: 'users/' };

const report = clientsReport({
  clients: [
    {
      ...{ client: web, apis: ['mokv'], connections: 3, watches: 2, leases: 1 },
      ...{ requests: 240, errors: 1, receivedBytes: 30_000, sentBytes: 52_000 },
      latencies: { [latencyBucket(900)]: 240 },
      used: [
        { target: { operation: 'get', kind: 'key', start: 'cfg/a' }, count: 240, samples: 64 },
      ],
      watched: [
        { target: { operation: 'watch', kind: 'prefix', start: 'cfg/' }, count: 2, samples: 2 },
      ],
      busiestAddress: '10.0.1.20:40112',
    },
    {
      ...{ client: batch, apis: ['etcd'], connections: 1, busiestAddress: '10.0.3.7:53122' },
      ...{ requests: 8, receivedBytes: 900, sentBytes: 33_000_000 },
      latencies: { [latencyBucket(140_000)]: 8 },
      used: [{ target: users, count: 8, samples: 8 }],
    },
  ],
  costly: [
    { client: batch, target: users, count: 31, durationUs: 162_000, bytes: 4_125_000, agoMs: 1000 },
  ],
});

export function exampleClients(receivedAtMs: number): Clients {
  const sum = sumReports(new Map([['n1', [{ report, receivedAtMs }]]]));
  return { ...sum, missing: [{ id: 'n3', reason: 'unreachable' }], isMeasuring: false };
}
