import { setTimeout as delay } from 'node:timers/promises';
import { mvccpb, etcdserverpb as pb } from '../../api/gen/etcd.js';
import { method } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { EtcdClient } from './etcd-client.ts';

const limits = {
  /**
   * Page sizes for reading etcd's keys. Small pages are slow, because etcd counts all remaining keys on every request.
   * etcd can only limit a page by key count, so the reader doubles that limit to approach `pageBytes`. `pageKeysMax`
   * ensures that a page of maximum-size values still fits in a gRPC message.
   */
  pageBytes: 8 * 1024 * 1024,
  pageKeysFirst: 16,
  pageKeysMax: 1024,
  /**
   * Minimum time to monitor etcd for concurrent writes. Without it, a small store would be copied too quickly to detect
   * active writers.
   */
  quietMs: 2000,
} as const;

const methods = {
  range: method('/etcdserverpb.KV/Range', pb.RangeRequest, pb.RangeResponse),
  watch: method('/etcdserverpb.Watch/Watch', pb.WatchRequest, pb.WatchResponse),
  leases: method('/etcdserverpb.Lease/LeaseLeases', pb.LeaseLeasesRequest, pb.LeaseLeasesResponse),
  timeToLive: method(
    '/etcdserverpb.Lease/LeaseTimeToLive',
    pb.LeaseTimeToLiveRequest,
    pb.LeaseTimeToLiveResponse,
  ),
};

const zero = Buffer.of(0);
const allKeys = { key: zero, rangeEnd: zero } as const;

/** Whether writes to etcd after the copied revision cause the copy to fail. */
type Writes = 'refused' | 'allowed';

/** Reads all keys of a running etcd cluster at one revision, plus its leases. Never writes to etcd. */
export class EtcdReader {
  readonly revision: number;
  readonly keys: number;
  readonly #etcd: EtcdClient;
  readonly #writes: Writes;
  readonly #startedMs = performance.now();
  /**
   * The last etcd revision that has been checked and found free of client writes. Lease expirations do not count as
   * writes.
   */
  #quietRevision: number;

  private constructor(etcd: EtcdClient, writes: Writes, { header, count }: pb.RangeResponse) {
    this.#etcd = etcd;
    this.#writes = writes;
    this.revision = header?.revision ?? 0;
    this.keys = count;
    this.#quietRevision = this.revision;
  }

  static async begin(etcd: EtcdClient, writes: Writes): Promise<EtcdReader> {
    const all = await etcd.unary(methods.range, { ...allKeys, countOnly: true });
    return new EtcdReader(etcd, writes, all);
  }

  /** Yields pages in key order. */
  async *pages(): AsyncGenerator<readonly mvccpb.KeyValue[], void, void> {
    let key = zero;
    let limit: number = limits.pageKeysFirst;
    for (;;) {
      const request = { ...allKeys, key, limit, revision: this.revision };
      const { header, kvs, more } = await this.#etcd.unary(methods.range, request);
      await this.#checkUpTo(header?.revision ?? 0);
      const page = kvs.map((kv) => new mvccpb.KeyValue(kv));
      yield page;
      const last = page.at(-1);
      if (!more || last === undefined) return;
      key = Buffer.concat([last.key, zero]);
      const bytes = page.reduce((sum, kv) => sum + kv.key.length + kv.value.length, 0);
      const fitting = Math.ceil((limit * limits.pageBytes) / bytes);
      limit = Math.min(2 * limit, fitting, limits.pageKeysMax);
    }
  }

  /** Returns the current lease IDs. Leases cannot be read at a past revision. */
  async leaseIds(): Promise<bigint[]> {
    const { leases } = await this.#etcd.unary(methods.leases, {});
    return leases.map(({ ID }) => ID ?? 0n);
  }

  /** Returns undefined if the lease has expired or was revoked. */
  async lease(
    ID: bigint,
  ): Promise<{ readonly ttlMs: number; readonly leftMs: number } | undefined> {
    const { TTL, grantedTTL } = await this.#etcd.unary(methods.timeToLive, { ID });
    return TTL < 0 ? undefined : { ttlMs: grantedTTL * 1000, leftMs: TTL * 1000 };
  }

  /** Rejects with CONDITION_FAILED if etcd was written to after the copied revision. */
  async checkNoWrites(): Promise<void> {
    if (this.#writes === 'allowed') return;
    await delay(Math.max(this.#startedMs + limits.quietMs - performance.now(), 0));
    const { header } = await this.#etcd.unary(methods.range, { key: zero, countOnly: true });
    await this.#checkUpTo(header?.revision ?? 0);
  }

  /**
   * Scans etcd's events up to `revision` for client writes. A higher revision alone does not prove a write, because
   * lease expirations also advance it.
   */
  async #checkUpTo(revision: number): Promise<void> {
    if (this.#writes === 'allowed' || revision <= this.#quietRevision) return;
    const createRequest = { ...allKeys, startRevision: this.#quietRevision + 1, prevKv: true };
    for await (const { events, canceled } of this.#etcd.stream(methods.watch, { createRequest })) {
      if (canceled) break;
      await this.#checkEvents(events);
      if (this.#quietRevision >= revision) return;
    }
    throw concurrentWriteError('its revision');
  }

  async #checkEvents(events: readonly mvccpb.IEvent[]): Promise<void> {
    let expiredLease: bigint | undefined;
    for (const { type, kv, prevKv } of events) {
      const lease = type === mvccpb.Event.EventType.DELETE ? prevKv?.lease : undefined;
      if (!lease || (lease !== expiredLease && (await this.lease(lease)))) {
        throw concurrentWriteError(`the key ${quoted(`${kv?.key}`)}`);
      }
      expiredLease = lease;
      this.#quietRevision = kv?.modRevision ?? 0;
    }
  }
}

function concurrentWriteError(what: string): MokvError {
  return new MokvError('CONDITION_FAILED', `etcd is still receiving writes: ${what} has changed`, {
    hint: 'nothing was changed; stop the writers, or pass --allow-writes to proceed without copying their later writes',
  });
}
