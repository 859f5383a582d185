import { experimental, status } from '@grpc/grpc-js';
import { anyServerName } from '../shared/cluster/names.ts';
import { MokvError } from '../shared/errors.ts';
import { type HostPort, parseHostPort, splitEndpoints } from '../shared/net/host-port.ts';

/** The name of the load-balancing policy of `mokv:` targets. */
export const balancerName = 'mokv';

/** What a picker gets to know of a call. */
export const pickInformation = { read: { kind: 'read' }, write: { kind: 'write' } } as const;

/** Methods that a follower answers as well as the leader. */
const reads = new Set([
  '/api.KV/Get',
  '/api.KV/List',
  '/api.KV/GetServers',
  '/mokv.v1.KV/Range',
  '/mokv.v1.KV/Watch',
]);

/**
 * A read is retried at the next server when one stops or knows no leader. A write is not: with some errors that are
 * UNAVAILABLE it may have been applied.
 */
const readConfig = {
  name: [],
  retryPolicy: {
    maxAttempts: 5,
    initialBackoff: '0.1s',
    maxBackoff: '1s',
    backoffMultiplier: 2,
    // grpc-js gives CANCELLED for a stream that a server resets because it stops.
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

/** Gives the addresses of the target to the load-balancing policy, which finds the other servers through them. */
export class SeedResolver implements experimental.Resolver {
  readonly #seeds: readonly HostPort[];
  readonly #listener: experimental.ResolverListener;
  #isResolving = false;

  constructor(target: experimental.GrpcUri, listener: experimental.ResolverListener) {
    this.#seeds = seedsOf(target);
    this.#listener = listener;
  }

  /** The name that the certificates of all servers have, wherever they run. */
  static getDefaultAuthority(target: experimental.GrpcUri): string {
    seedsOf(target);
    return anyServerName;
  }

  updateResolution(): void {
    this.#isResolving = true;
    // The listener may not be called before this returns.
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

function seedsOf({ path }: experimental.GrpcUri): HostPort[] {
  return splitEndpoints(path).map((text) => {
    const seed = parseHostPort(text);
    if (seed !== undefined) return seed;
    throw new MokvError('USAGE', `"${text}" is not an address of the form host:port`, {
      hint: 'for example mokv:///127.0.0.1:8400,127.0.0.1:8410',
    });
  });
}
