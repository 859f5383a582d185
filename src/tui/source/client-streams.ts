import { clientReportMs } from '../../shared/cluster/client-load.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode } from '../../shared/failures.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { Subscriptions } from '../state/subscriptions.ts';
import { afterFailure, retryMs, type SourceContext, toFailure } from './source-context.ts';
import { type NodeReports, sumReports } from './sum-reports.ts';

const limits = {
  /** Rates are averaged over this many reports. */
  reportsMax: 3,
  /** A node that has been silent for this long, such as a paused one, is left out. */
  silentMs: 2.5 * clientReportMs,
} as const;

type Nodes = NonNullable<Subscriptions['clients']>;

/** Streams every node's client reports, and publishes their sum. */
export class ClientStreams {
  readonly #context: SourceContext;
  readonly #nodes: Nodes;
  readonly #startedAtMs = steadyTimeMs();
  readonly #reports = new Map<string, NodeReports>();
  readonly #failures = new Map<string, { readonly count: number; readonly reason: string }>();

  constructor(context: SourceContext, nodes: Nodes) {
    this.#context = context;
    this.#nodes = nodes;
  }

  /** @returns how many milliseconds to wait before the next attempt. */
  async follow({ id, addr }: Nodes[number], signal: AbortSignal): Promise<number> {
    try {
      if (addr === undefined) throw new MokvError('UNAVAILABLE', `no known address for ${id}`);
      const call = { at: parseEndpoint(addr), signal };
      for await (const report of this.#context.client.cluster.clients(call)) {
        const reports = [
          ...(this.#reports.get(id) ?? []),
          { report, receivedAtMs: steadyTimeMs() },
        ];
        this.#reports.set(id, reports.slice(-limits.reportsMax));
        this.#failures.delete(id);
        this.#publish();
      }
      return retryMs(1);
    } catch (error) {
      return signal.aborted ? 0 : this.#onFailure(id, error, signal);
    }
  }

  async #onFailure(id: string, error: unknown, signal: AbortSignal): Promise<number> {
    const isDenied = toFailure(error).type === 'denied';
    const isUnsupported = hasCode(error, 'UNIMPLEMENTED');
    const reason = isUnsupported ? 'not supported' : isDenied ? 'permission denied' : 'unreachable';
    const failures = (this.#failures.get(id)?.count ?? 0) + 1;
    this.#failures.set(id, { count: failures, reason });
    this.#reports.delete(id);
    const isTotal = this.#failures.size === this.#nodes.length;
    if (!isTotal) this.#publish();
    return isTotal || isDenied
      ? afterFailure(this.#context, 'clients', { error, failures }, signal)
      : retryMs(failures);
  }

  #publish(): void {
    const isSilent = (id: string): boolean =>
      steadyTimeMs() - (this.#reports.get(id)?.at(-1)?.receivedAtMs ?? this.#startedAtMs) >
      limits.silentMs;
    const missing = this.#nodes.flatMap(({ id }) => {
      const reason = this.#failures.get(id)?.reason ?? (isSilent(id) && 'no response');
      return reason ? [{ id, reason }] : [];
    });
    const live = this.#nodes.filter(({ id }) => !missing.some((node) => node.id === id));
    const reports = new Map([...this.#reports].filter(([id]) => !isSilent(id)));
    if (reports.size === 0) return;
    const isMeasuring = live.some(
      ({ id }) => !reports.get(id)?.some(({ report }) => report.intervalMs > 0),
    );
    const value = { ...sumReports(reports), missing, isMeasuring };
    this.#context.updates.add({ type: 'clients', value }, 'soon');
  }
}
