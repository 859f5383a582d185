import { setTimeout as delay } from 'node:timers/promises';
import { mvccpb, etcdserverpb as pb } from '../../api/gen/etcd.js';
import { method } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { EtcdClient } from './etcd-client.ts';

const limits = {
  /**
   * etcd limits a page only by its keys, and counts all remaining keys for each. So pages double while their values
   * are small. If the largest values follow, the page still fits into a message of gRPC.
   */
  pageBytes: 8 * 1024 * 1024,
  pageKeysFirst: 16,
  pageKeysMax: 1024,
  /** A small store is read in no time, in which no writer would show. */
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

/** Whether a write to etcd after the revision that is read fails the reading. */
type Writes = 'refused' | 'allowed';

/** Reads all keys of a running etcd at one revision, and its leases. It writes nothing there. */
export class EtcdReader {
  readonly revision: number;
  readonly keys: number;
  readonly #etcd: EtcdClient;
  readonly #writes: Writes;
  readonly #begunMs = performance.now();
  /** Up to here nothing has happened but the end of leases. */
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

  /** In the order of the keys. */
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

  /** Leases have no revisions: these are the present ones. */
  async leaseIds(): Promise<bigint[]> {
    const { leases } = await this.#etcd.unary(methods.leases, {});
    return leases.map(({ ID }) => ID ?? 0n);
  }

  /** Undefined if the lease has ended. */
  async lease(
    ID: bigint,
  ): Promise<{ readonly ttlMs: number; readonly leftMs: number } | undefined> {
    const { TTL, grantedTTL } = await this.#etcd.unary(methods.timeToLive, { ID });
    return TTL < 0 ? undefined : { ttlMs: grantedTTL * 1000, leftMs: TTL * 1000 };
  }

  /** Rejects with CONDITION_FAILED if somebody has written since the revision that is read. */
  async checkQuiet(): Promise<void> {
    if (this.#writes === 'allowed') return;
    await delay(Math.max(this.#begunMs + limits.quietMs - performance.now(), 0));
    const { header } = await this.#etcd.unary(methods.range, { key: zero, countOnly: true });
    await this.#checkUpTo(header?.revision ?? 0);
  }

  /** The leases of stopped writers expire, so a new revision alone proves nothing. */
  async #checkUpTo(revision: number): Promise<void> {
    if (this.#writes === 'allowed' || revision <= this.#quietRevision) return;
    const createRequest = { ...allKeys, startRevision: this.#quietRevision + 1, prevKv: true };
    for await (const { events, canceled } of this.#etcd.stream(methods.watch, { createRequest })) {
      if (canceled) break;
      await this.#checkEvents(events);
      if (this.#quietRevision >= revision) return;
    }
    throw stillWritten('its revision');
  }

  async #checkEvents(events: readonly mvccpb.IEvent[]): Promise<void> {
    let ended: bigint | undefined;
    for (const { type, kv, prevKv } of events) {
      const lease = type === mvccpb.Event.EventType.DELETE ? prevKv?.lease : undefined;
      if (!lease || (lease !== ended && (await this.lease(lease)))) {
        throw stillWritten(`the key ${quoted(`${kv?.key}`)}`);
      }
      ended = lease;
      this.#quietRevision = kv?.modRevision ?? 0;
    }
  }
}

function stillWritten(what: string): MokvError {
  return new MokvError('CONDITION_FAILED', `somebody still writes to etcd: ${what} has changed`, {
    hint: 'nothing was changed; stop the writers, or give --allow-writes to leave their further writes behind',
  });
}
