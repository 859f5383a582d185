import { type api, grpc, type mokv } from '../../../src/api/gen/messages.js';
import {
  accessService,
  clusterService,
  gossipService,
  healthService,
  kvService,
} from '../../../src/api/services.ts';
import {
  clientStream,
  type Rpc,
  type ServedMethod,
  serverStream,
  unary,
} from '../../../src/node/server/grpc/rpc.ts';
import { completeStatus } from '../client/complete-status.ts';

const requires = { type: 'authenticated' } as const;
const { SERVING, NOT_SERVING } = grpc.health.v1.HealthCheckResponse.ServingStatus;

/** The cluster, access, gossip and health services of a FakeServer. Tests set the responses. */
export abstract class CannedServices {
  /** The administrative requests received, with their method names. */
  readonly changes: (readonly [method: string, request: object])[] = [];
  isReady = true;
  status: mokv.v1.IStatusResponse = {};
  servers: api.IServer[] = [];
  /** The response to Members. */
  pool: mokv.v1.IMembersResponse = {};
  /** The response to a gossip keyring operation. */
  keyAnswers: mokv.v1.IKeyAnswer[] = [];
  /** Gossip events to stream. The stream ends after the last one. */
  events: mokv.v1.IPoolEvent[] = [];
  queryAnswers: mokv.v1.IQueryAnswer[] = [];
  joinResults: mokv.v1.IJoinResult[] = [];
  /** Admin RPC responses, keyed by method name. Methods not listed return an empty message. */
  answers: Record<string, (request: never) => object> = {};
  clusterEvents: mokv.v1.IClusterEvent[] = [];
  /** The snapshot parts that SaveSnapshot streams. */
  snapshot: mokv.v1.ISnapshotPart[] = [];

  protected cannedRpcs(): Rpc[] {
    return [
      respond(kvService.getServers, () => ({ servers: this.servers })),
      respond(healthService.check, () => ({ status: this.isReady ? SERVING : NOT_SERVING })),
      respond(clusterService.status, () => completeStatus(this.status)),
      respond(
        clusterService.transferLeadership,
        (request) =>
          this.answers.transferLeadership?.(request as never) ?? {
            leaderId: request.targetId || 'n2',
          },
      ),
      ...this.#record(clusterService, [
        'addMember',
        'promoteMember',
        'demoteMember',
        'removeMember',
      ]),
      ...this.#record(clusterService, ['stepDown', 'hash', 'raftLog', 'nodeInfo', 'okToStop']),
      ...this.#record(clusterService, ['compact', 'reload', 'setLogLevel', 'drain', 'listBackups']),
      stream(clusterService.events, () => this.clusterEvents),
      stream(clusterService.saveSnapshot, () => this.snapshot),
      this.#restoreSnapshot(),
      ...this.#record(accessService, [
        'whoAmI',
        'explain',
        'whoCan',
        'getPolicy',
        'setPolicy',
        'commitPolicy',
      ]),
      respond(gossipService.members, () => this.pool),
      respond(gossipService.rtt, () => ({ rttMs: 1.25 })),
      ...this.#record(gossipService, ['forceLeave', 'leave', 'sendEvent']),
      ...this.#record(gossipService, ['join'], () => ({ results: this.joinResults })),
      ...this.#record(gossipService, ['keys'], () => ({ answers: this.keyAnswers })),
      stream(gossipService.events, () => this.events),
      stream(gossipService.query, () => this.queryAnswers),
    ];
  }

  /** Methods that record their requests in `changes` and respond from `answers`, or else with `fallback`. */
  #record<Name extends string>(
    service: Record<NoInfer<Name>, ServedMethod<object, object>>,
    names: readonly Name[],
    fallback = (): object => ({}),
  ): Rpc[] {
    return names.map((name) =>
      respond(service[name], (request) => {
        this.changes.push([name, { ...request }]);
        return this.answers[name]?.(request as never) ?? fallback();
      }),
    );
  }

  #restoreSnapshot(): Rpc {
    return clientStream({
      method: clusterService.restoreSnapshot,
      requires,
      handle: async (requests) => {
        const received = { dryRun: false, bytes: 0, digest: '' };
        for await (const { start, data, digest } of requests) {
          if (start) received.dryRun = start.dryRun ?? false;
          else if (data) received.bytes += data.length;
          else if (digest) received.digest = Buffer.from(digest).toString('hex');
        }
        this.changes.push(['restoreSnapshot', received]);
        return this.answers.restoreSnapshot?.({} as never) ?? {};
      },
    });
  }
}

function respond<Request, Response>(
  method: ServedMethod<Request, Response>,
  handle: (request: Request) => NoInfer<Response>,
): Rpc {
  return unary({ method, requires, handle });
}

function stream<Request, Response>(
  method: ServedMethod<Request, Response>,
  messages: () => readonly Response[],
): Rpc {
  return serverStream({
    method,
    requires,
    handle: async (_, responses) => {
      for (const message of messages()) responses.write(message, 0);
    },
  });
}
