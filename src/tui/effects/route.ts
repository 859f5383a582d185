import type { AttemptTrace } from '../../client/routing/routing-options.ts';
import { formatMicros } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { ScreenOptions } from './screen-options.ts';

/** Error codes that mean a node did not serve the request. Any other error, such as NOT_FOUND, counts as a response. */
const unservedCodes = new Set([
  'UNAVAILABLE',
  'NO_LEADER',
  'NOT_LEADER',
  'DEADLINE_EXCEEDED',
  'OUTCOME_UNKNOWN',
]);

/** Records which nodes a command's requests were routed to. */
export class Route {
  readonly #tried = new Set<string>();
  #last: AttemptTrace | undefined;
  /** Elapsed time from the start of the first attempt to the end of the last. */
  #ms = 0;
  #endedAtMs: number | undefined;

  add(attempt: AttemptTrace): void {
    const nowMs = performance.now();
    this.#ms += this.#endedAtMs === undefined ? attempt.ms : nowMs - this.#endedAtMs;
    this.#endedAtMs = nowMs;
    const wasServed = !unservedCodes.has(attempt.failure?.code ?? '');
    if (!wasServed) this.#tried.add(nameOf(attempt));
    this.#last = wasServed ? attempt : undefined;
  }

  /** Resets the elapsed time to the last call's duration, to exclude time spent in a prompt or editor. */
  restart(): void {
    this.#ms = this.#last?.ms ?? 0;
    this.#endedAtMs = undefined;
  }

  /**
   * Formats the route, e.g. "tried n1  n2 leader  312ms". Fetches the role from the node, because the dashboard's state
   * may be stale after an election.
   */
  async line(source: ScreenOptions['source']): Promise<Line> {
    const time = formatMicros(1000 * this.#ms);
    const last = this.#last;
    if (last === undefined && this.#tried.size === 0) return [];
    const node = last && (await source.nodeAt(last.server));
    const name = last && (node?.nodeId ?? nameOf(last));
    const tried = [...this.#tried].filter((one) => one !== name && one !== last?.server);
    const who = node ? `${name} ${node.role}` : name;
    return [
      ...(tried.length === 0 ? [] : plain(`tried ${tried.join(' ')}  `, 'warning')),
      ...(who ? plain(`${who}  `, node?.role === 'leader' ? 'leader' : 'normal') : []),
      ...plain(time.padStart(5), 'dim'),
    ];
  }
}

function nameOf({ nodeId, server }: AttemptTrace): string {
  return nodeId ?? server;
}
