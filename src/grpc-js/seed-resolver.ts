import { experimental, status } from '@grpc/grpc-js';
import { anyServerName } from '../shared/cluster/names.ts';
import { MokvError } from '../shared/errors.ts';
import { type HostPort, parseHostPort, splitEndpoints } from '../shared/net/host-port.ts';

/** The load-balancing policy name for `mokv:` targets. */
export const balancerName = 'mokv';

/** Per-call information passed to the picker. */
export const pickInformation = { read: { kind: 'read' }, write: { kind: 'write' } } as const;

/** Read-only methods that followers can serve. */
const reads = new Set([
  '/api.KV/Get',
  '/api.KV/List',
  '/api.KV/GetServers',
  '/mokv.v1.KV/Range',
  '/mokv.v1.KV/Watch',
]);

/**
 * Reads are retried on another server if a server shuts down or has no leader. Writes are not retried, because a write
 * that fails with UNAVAILABLE may have been applied.
 */
const readConfig = {
  name: [],
  retryPolicy: {
    maxAttempts: 5,
    initialBackoff: '0.1s',
    maxBackoff: '1s',
    backoffMultiplier: 2,
    // grpc-js reports CANCELLED when a server resets a stream during shutdown.
    retryableStatusCodes: [status.UNAVAILABLE, status.CANCELLED],
  },
};

const selector = {
  invoke: (method: string) => {
    const isRead = reads.has(method);
    return {
      methodConfig: isRead ? readConfig : { name: [] },
      pickInformation: isRead ? pickInformation.read : pickInformation.write,
      status: status.OK,
      dynamicFilterFactories: [],
    };
  },
  unref: () => undefined,
};

/** Passes the target's addresses to the load balancer, which uses them as seeds to discover the other servers. */
export class SeedResolver implements experimental.Resolver {
  readonly #seeds: readonly HostPort[];
  readonly #listener: experimental.ResolverListener;
  #isResolving = false;

  constructor(target: experimental.GrpcUri, listener: experimental.ResolverListener) {
    this.#seeds = parseSeeds(target);
    this.#listener = listener;
  }

  /** Returns the name shared by all server certificates, regardless of host. */
  static getDefaultAuthority(target: experimental.GrpcUri): string {
    parseSeeds(target);
    return anyServerName;
  }

  updateResolution(): void {
    this.#isResolving = true;
    // grpc-js does not allow calling the listener synchronously.
    process.nextTick(() => {
      if (!this.#isResolving) return;
      this.#isResolving = false;
      this.#listener(
        { ok: true, value: this.#seeds.map((seed) => ({ addresses: [seed] })) },
        { [experimental.CHANNEL_ARGS_CONFIG_SELECTOR_KEY]: selector },
        { ok: true, value: { loadBalancingConfig: [{ [balancerName]: {} }], methodConfig: [] } },
        '',
      );
    });
  }

  destroy(): void {
    this.#isResolving = false;
  }
}

function parseSeeds({ path }: experimental.GrpcUri): HostPort[] {
  return splitEndpoints(path).map((text, at) => {
    const seed = parseHostPort(text);
    if (seed !== undefined) return seed;
    throw new MokvError('USAGE', `endpoint ${at + 1} is not an address of the form host:port`, {
      hint: 'use a target such as mokv:///127.0.0.1:8400,127.0.0.1:8410',
    });
  });
}
