import { randomUUID } from 'node:crypto';
import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { isIP } from 'node:net';
import { onTestFinished, vi } from 'vitest';

/** A name's addresses, none if it doesn't exist, or `silent` if its lookups never finish. */
type DnsRecord = readonly string[] | 'silent';

export interface FakeDns {
  readonly records: Map<string, DnsRecord>;
  /** Returns a new name. Names are unique, because the process's resolver remembers them across tests. */
  add(record: DnsRecord): string;
}

/** Replaces the system's lookup of the added names until the test finishes. */
export function fakeDns(): FakeDns {
  const records = new Map<string, DnsRecord>();
  const original = dns.lookup;
  type Done = (error: Error | null, found: LookupAddress[] | string, family?: number) => void;
  const lookup = (host: string, options: LookupOptions, done: Done): void => {
    const record = records.get(host);
    if (record === 'silent') return;
    if (record === undefined) {
      original(host, options, done);
      return;
    }
    const found = record.map((address) => ({ address, family: isIP(address) }));
    const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' });
    setImmediate(done, found.length > 0 ? null : error, found);
  };
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as typeof dns.lookup);
  onTestFinished(() => spy.mockRestore());
  return {
    records,
    add: (record) => {
      const host = `${randomUUID().slice(0, 8)}.test`;
      records.set(host, record);
      return host;
    },
  };
}
