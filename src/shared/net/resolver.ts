import type { LookupAddress } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { backoffMs } from '../async/backoff.ts';
import { serialQueue } from '../async/serial-queue.ts';
import { within } from '../async/within.ts';
import type { HostPort } from './host-port.ts';

const limits = {
  /** How long a caller waits for a lookup if it can use the previous result instead. */
  waitMs: 100,
  /** A lookup that takes this long is waiting for a name server that doesn't respond. */
  slowMs: 1000,
  backoff: { initialMs: 100, maxMs: 2000 },
  /** A failure is reported for this long after the last use of the name. Nodes use their names every 10 s at least. */
  reportMs: 15_000,
  namesMax: 1024,
} as const;

export type Addresses = readonly LookupAddress[];

interface NameState {
  readonly host: string;
  /** The last successful result, in order of preference. */
  addresses?: Addresses;
  /** The addresses at which a server has failed, oldest first. */
  demoted: readonly string[];
  /** Set if the last lookup failed. */
  failure?: { readonly error: Error; readonly count: number; readonly isSlow: boolean } | undefined;
  lookup?: { readonly done: Promise<void>; readonly sinceMs: number } | undefined;
  finishedMs: number;
  usedMs: number;
}

/** An endpoint and, optionally, the one address of its host name to connect to. */
export interface DialTarget extends HostPort {
  readonly ip?: string;
  /** Whether the caller would notice another cluster's server, and may therefore use remembered addresses. */
  readonly isVerified?: () => boolean;
}

/**
 * Resolves host names through the operating system, whose lookups cannot be canceled and run only two at a time. Each
 * name therefore has one lookup in flight, so that a dead name cannot starve the others. c-ares has no such limit, but
 * ignores nsswitch and macOS's scoped resolvers.
 */
export class Resolver {
  readonly #lookUp: (host: string, family: number) => Promise<Addresses>;
  readonly #now: () => number;
  /** Least recently used first. */
  readonly #names = new Map<string, NameState>();
  /** Runs the lookups of names that timed out last time, so that together they occupy only one thread. */
  readonly #slowLane = serialQueue();
  readonly #slowLookups: { readonly failures: number; run(): Promise<void> }[] = [];

  constructor(lookUp = systemLookup, now = () => performance.now()) {
    this.#lookUp = lookUp;
    this.#now = now;
  }

  /**
   * Returns the host's addresses, or rejects with the lookup's error. A successful result younger than `maxAgeMs` is
   * reused. If the lookup fails or is slow, a caller that verifies who answers gets the previous addresses, however
   * old. For any other caller, they could lead to a cluster that the name has been moved away from.
   */
  async resolve(
    host: string,
    { maxAgeMs = 0, family = 0, isVerified = false } = {},
  ): Promise<Addresses> {
    if (isIP(host) !== 0) return [{ address: host, family: isIP(host) }];
    const state = this.#use(host, family);
    const { failure, finishedMs, usedMs } = state;
    const pauseMs = failure ? backoffMs(limits.backoff, failure.count - 1) : maxAgeMs;
    if (usedMs - finishedMs >= pauseMs) {
      const refresh = () => this.#refresh(state, family);
      state.lookup ??= {
        done: failure?.isSlow ? this.#inSlowLane(failure.count, refresh) : refresh(),
        sinceMs: usedMs,
      };
    }
    if (state.lookup) {
      const { done, sinceMs } = state.lookup;
      const waitMs = sinceMs + limits.waitMs - usedMs;
      if (!(isVerified && state.addresses) && !failure?.isSlow) await done;
      else if (waitMs > 0) await within(waitMs, done);
    }
    const { addresses, demoted } = state;
    if (!addresses || (state.failure && !isVerified)) throw state.failure?.error;
    return addresses.toSorted((a, b) => demoted.indexOf(a.address) - demoted.indexOf(b.address));
  }

  /** Moves an address whose server failed behind the host's other addresses. */
  demote(host: string, address: string | undefined): void {
    const state = this.#names.get(host);
    if (!state?.addresses || address === undefined) return;
    const others = state.demoted.filter((one) => one !== address);
    state.demoted = [...others, address].slice(-state.addresses.length);
  }

  /** Whether the host was looked up, but has no address that the caller may use. */
  isUnresolved(host: string, isVerified = false): boolean {
    const state = this.#names.get(host);
    if (!state?.addresses) return state !== undefined;
    const waitedMs = state.lookup ? this.#now() - state.lookup.sinceMs : 0;
    return !isVerified && (state.failure !== undefined || waitedMs >= limits.waitMs);
  }

  /** The names in use whose lookups fail or don't respond. */
  get failures(): { host: string; reason: string }[] {
    const now = this.#now();
    return [...this.#names.values()].flatMap(({ host, failure, lookup, usedMs }) => {
      const isSlow = failure?.isSlow ?? (lookup && now - lookup.sinceMs >= limits.slowMs);
      const reason = isSlow ? 'timed out' : failure?.error.message;
      return reason && now - usedMs < limits.reportMs ? [{ host, reason }] : [];
    });
  }

  /** The name with the fewest failures goes first, so that one lost query doesn't put it behind all dead names. */
  #inSlowLane(failures: number, refresh: () => Promise<void>): Promise<void> {
    const waiting = this.#slowLookups;
    return new Promise((resolve) => {
      waiting.push({ failures, run: () => refresh().then(resolve) });
      void this.#slowLane(async () =>
        waiting
          .sort((a, b) => a.failures - b.failures)
          .shift()
          ?.run(),
      );
    });
  }

  #use(host: string, family: number): NameState {
    const key = family === 0 ? host : `${host}/${family}`;
    const state = this.#names.get(key) ?? { host, demoted: [], finishedMs: -Infinity, usedMs: 0 };
    state.usedMs = this.#now();
    this.#names.delete(key);
    this.#names.set(key, state);
    const [oldest = ''] = this.#names.keys();
    if (this.#names.size > limits.namesMax) this.#names.delete(oldest);
    return state;
  }

  async #refresh(state: NameState, family: number): Promise<void> {
    const startedMs = this.#now();
    try {
      state.addresses = await this.#lookUp(state.host, family);
      state.failure = undefined;
    } catch (error) {
      const isSlow = this.#now() - startedMs >= limits.slowMs;
      state.failure = { error: error as Error, count: (state.failure?.count ?? 0) + 1, isSlow };
    }
    state.finishedMs = this.#now();
    state.lookup = undefined;
  }
}

/** Uses the same hints as `net.connect`. Loads node:dns on demand, so that commands with IP endpoints start faster. */
async function systemLookup(host: string, family: number): Promise<Addresses> {
  const { default: dns } = await import('node:dns');
  const hints = family === 0 && process.platform !== 'win32' ? dns.ADDRCONFIG : 0;
  return new Promise((resolve, reject) => {
    dns.lookup(host, { all: true, family, hints }, (error, found) =>
      error ? reject(error) : resolve(found),
    );
  });
}

/** Shared by the whole process, as the lookup threads are. */
export const resolver = new Resolver();

/** One address of a name comes from an earlier lookup, so an unverified caller checks that the name still has it. */
async function addressesOf({ host, ip, isVerified }: DialTarget): Promise<Addresses> {
  if (isVerified?.()) return resolver.resolve(ip ?? host, { isVerified: true });
  const found = (await resolver.resolve(host)).filter(({ address }) => address === (ip ?? address));
  if (found.length > 0) return found;
  throw Object.assign(new Error(`${host} no longer has this address`), { code: 'ENOTFOUND' });
}

/** Returns the options that make `net`, `tls` and `http` connect through the resolver. */
export function dialOptions(target: DialTarget): HostPort & { lookup: LookupFunction } {
  const lookup: LookupFunction = (_, { all }, done) => {
    addressesOf(target).then(
      (found) =>
        all ? done(null, [...found]) : done(null, found[0]?.address ?? '', found[0]?.family),
      (error) => done(error, []),
    );
  };
  return { host: target.host, port: target.port, lookup };
}
