import { setTimeout as delay } from 'node:timers/promises';
import { ChurningMap } from '../../shared/churning-map.ts';
import { MokvError } from '../../shared/errors.ts';
import type { AttemptControl } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import { type ConnectionPool, nameOf } from '../connection/connection-pool.ts';
import type { CallKind } from './call-kinds.ts';
import type { ServerDiscovery } from './server-discovery.ts';
import type { ListedServer, ServerTable } from './server-table.ts';
import { classifyStall, isDead, leaderOf, type StallVerdict } from './stall-verdict.ts';

const limits = {
  /**
   * Interval between stall checks. Idle time is counted in these ticks rather than by the clock, so that a blocked
   * event loop is not mistaken for a stalled server.
   */
  stepMs: 100,
  /**
   * When a call attempt makes no progress for this long plus two round trips, probe the server by requesting its server
   * list.
   */
  stallMs: 200,
  /** Interval for probing the other servers while the stalled server is unresponsive or has no leader. */
  probeOthersMs: 200,
  /** Delay before probing a server again that turned out to be merely slow. */
  recheckMs: 1000,
} as const;

/** One call attempt on one server, monitored for stalls. */
export class MonitoredAttempt implements AttemptControl {
  readonly address: string;
  readonly kind: CallKind;
  /** Undefined while the attempt is waiting for a connection. */
  session: Connection['session'];
  mayHaveEffect = false;
  idleMs = 0;
  sentBytes = 0;
  abandon: AttemptControl['abandon'] = undefined;

  constructor(address: string, kind: CallKind) {
    this.address = address;
    this.kind = kind;
  }
}

/** The probe state for one stalled server. */
interface Probe {
  own: readonly ListedServer[] | undefined;
  readonly others: Map<string, readonly ListedServer[]>;
  /** Servers with a probe in flight. */
  readonly pending: Set<string>;
  readonly done: AbortController;
  isUnresponsive: boolean;
}

/**
 * Fails over retryable calls, regardless of their deadlines, when a server is stalled, unreachable or no longer the
 * leader.
 *
 * A timeout cannot tell a frozen leader from a slow disk, and early retries add load to an overloaded cluster, so a
 * stalled server is probed first. The probe is an RPC, because proxies answer HTTP/2 pings themselves and grpc-go
 * penalizes frequent ones.
 */
export class StallMonitor {
  readonly #table: ServerTable;
  readonly #connections: ConnectionPool;
  readonly #discovery: ServerDiscovery;
  readonly #attempts = new ChurningMap<MonitoredAttempt, MonitoredAttempt>();
  readonly #probes = new Map<string, Probe>();
  #timer: NodeJS.Timeout | undefined;

  constructor(table: ServerTable, connections: ConnectionPool, discovery: ServerDiscovery) {
    this.#table = table;
    this.#connections = connections;
    this.#discovery = discovery;
  }

  /** @throws UNAVAILABLE if the server was just declared unresponsive and has sent nothing since. */
  begin(attempt: MonitoredAttempt): void {
    if (this.#probes.get(attempt.address)?.isUnresponsive) {
      throw new MokvError('UNAVAILABLE', `${nameOf(attempt.address)} is not responding`);
    }
    this.#add(attempt);
  }

  end(attempt: MonitoredAttempt): void {
    this.#attempts.delete(attempt);
  }

  /** Monitors the rest of a stream, excluding time spent waiting for the consumer. */
  async *whileReading<Response>(
    attempt: MonitoredAttempt,
    responses: AsyncIterator<Response, void, void>,
  ): AsyncGenerator<Response, void, void> {
    for (;;) {
      this.#add(attempt);
      const next = await responses.next().finally(() => this.end(attempt));
      if (next.done) return;
      yield next.value;
    }
  }

  close(): void {
    this.#attempts.clear();
    for (const { done } of this.#probes.values()) done.abort();
  }

  #add(attempt: MonitoredAttempt): void {
    this.#attempts.set(attempt, attempt);
    this.#timer ??= setInterval(() => this.#step(), limits.stepMs).unref();
  }

  #step(): void {
    for (const attempt of this.#attempts.values()) {
      attempt.idleMs += limits.stepMs;
      if (attempt.idleMs >= limits.stallMs) this.#check(attempt);
    }
    if (this.#attempts.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #check(attempt: MonitoredAttempt): void {
    const { address, session, idleMs, sentBytes } = attempt;
    const rttMs = this.#table.rttOf(address);
    // If the call's HTTP/2 session has been replaced, detect a stall from the call's idle time alone. A health probe
    // would use the new session, which a load balancer may route to a different server.
    const isOrphaned =
      session?.state === 'retired' && isDead({ silentMs: idleMs, rttMs, sentBytes });
    if (isOrphaned && this.#canFailOver(attempt))
      attempt.abandon?.(`${nameOf(address)} is not responding`);
    else if (idleMs >= limits.stallMs + 2 * rttMs && !this.#probes.has(address)) {
      void this.#probe(address);
    }
  }

  async #probe(address: string): Promise<void> {
    const probe: Probe = {
      own: undefined,
      others: new Map(),
      pending: new Set(),
      done: new AbortController(),
      isUnresponsive: false,
    };
    this.#probes.set(address, probe);
    await this.#waitForVerdict(address, probe);
    probe.done.abort();
    probe.isUnresponsive = false;
    if (probe.own !== undefined) await sleep(limits.recheckMs);
    this.#probes.delete(address);
  }

  async #waitForVerdict(address: string, probe: Probe): Promise<void> {
    const rttMs = this.#table.rttOf(address);
    let silentMs = 0;
    for (let passedMs = 0; !probe.done.signal.aborted; passedMs += limits.stepMs) {
      if (passedMs % limits.probeOthersMs === 0)
        this.#probeAll(address, probe, passedMs > 2 * rttMs);
      const bytesRead = this.#connections.get(address)?.bytesRead;
      await sleep(limits.stepMs);
      const connection = this.#connections.get(address);
      const isSilent = probe.own === undefined && connection?.bytesRead === bytesRead;
      silentMs = isSilent ? silentMs + limits.stepMs : 0;
      const attempts = [...this.#attempts.values()].filter(
        (attempt) => attempt.address === address,
      );
      const verdict = classifyStall({
        address,
        forwards: connection?.session?.forwards ?? false,
        own: probe.own,
        others: [...probe.others.values()],
        silentMs,
        rttMs,
        sentBytes: attempts.reduce((sum, { sentBytes }) => sum + sentBytes, 0),
      });
      this.#applyVerdict(verdict, address, attempts);
      probe.isUnresponsive = isSilent && (probe.isUnresponsive || verdict === 'unresponsive');
      if (verdict === 'dead' || isDecided(probe, attempts)) return;
    }
  }

  #probeAll(address: string, probe: Probe, withOthers: boolean): void {
    const { signal } = probe.done;
    if (withOthers) void this.#discovery.remembered?.search();
    const servers = withOthers ? this.#table.addresses : [address];
    for (const server of servers.filter((one) => !probe.pending.has(one))) {
      probe.pending.add(server);
      void this.#discovery.probe(server, signal).then((list) => {
        probe.pending.delete(server);
        if (server === address) probe.own = list;
        else if (list?.length) probe.others.set(server, list);
        else probe.others.delete(server);
      });
    }
  }

  #applyVerdict(
    verdict: StallVerdict,
    address: string,
    attempts: readonly MonitoredAttempt[],
  ): void {
    if (verdict === 'wait') return;
    if (verdict === 'dead') this.#connections.get(address)?.markUnresponsive();
    const isDeposed = verdict === 'deposed';
    const reason = `${nameOf(address)} ${isDeposed ? 'is not the leader' : 'is not responding'}`;
    for (const attempt of isDeposed ? attempts.filter(needsLeader) : attempts) {
      if (this.#canFailOver(attempt)) attempt.abandon?.(reason);
    }
  }

  #canFailOver({ address, kind: { repeat }, mayHaveEffect }: MonitoredAttempt): boolean {
    if (!mayHaveEffect || repeat === 'always') return true;
    // Retry a write only if the server deduplicates by request ID, which Go mökv does not. A known cluster ID rules out
    // Go mökv, because clusters with Go mökv members have no ID.
    const { pin } = this.#connections;
    const deduplicates = pin.id !== undefined || this.#connections.get(address)?.isMokv === true;
    return repeat === 'by id' && deduplicates;
  }
}

function isDecided({ own, isUnresponsive }: Probe, attempts: readonly MonitoredAttempt[]): boolean {
  if (own === undefined) return attempts.length === 0 && !isUnresponsive;
  // `own` is the server list returned by the stalled server. An empty list means that the server rejected the request,
  // not that it has no leader.
  const isLeaderless = own.length > 0 && leaderOf(own) === undefined;
  return !(isLeaderless && attempts.some(needsLeader));
}

function needsLeader({ kind }: MonitoredAttempt): boolean {
  return kind.prefers === 'leader';
}

function sleep(ms: number): Promise<void> {
  return delay(ms, undefined, { ref: false });
}
