import type { AttemptTrace } from '../../client/routing/routed-calls.ts';
import { formatMicros } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { ScreenOptions } from './screen-options.ts';

/** With any other failure, such as NOT_FOUND, the node has answered. */
const noAnswers = new Set([
  'UNAVAILABLE',
  'NO_LEADER',
  'NOT_LEADER',
  'DEADLINE_EXCEEDED',
  'OUTCOME_UNKNOWN',
]);

/** The way that the picker has found for one command. */
export class Route {
  readonly #passed = new Set<string>();
  #last: AttemptTrace | undefined;
  /** From the start of the first attempt to the end of the last. */
  #ms = 0;
  #endedAtMs: number | undefined;

  add(attempt: AttemptTrace): void {
    const nowMs = performance.now();
    this.#ms += this.#endedAtMs === undefined ? attempt.ms : nowMs - this.#endedAtMs;
    this.#endedAtMs = nowMs;
    const hasAnswered = !noAnswers.has(attempt.failure?.code ?? '');
    if (!hasAnswered) this.#passed.add(nameOf(attempt));
    this.#last = hasAnswered ? attempt : undefined;
  }

  /** Counts only the last call and those that follow: the user has taken time for a question or an editor. */
  restart(): void {
    this.#ms = this.#last?.ms ?? 0;
    this.#endedAtMs = undefined;
  }

  /** For example "tried n1  n2 leader  312ms". The node is asked for its role: after an election the screen may not know it yet. */
  async line(source: ScreenOptions['source']): Promise<Line> {
    const time = formatMicros(1000 * this.#ms);
    const last = this.#last;
    if (last === undefined && this.#passed.size === 0) return [];
    const node = last && (await source.nodeAt(last.server));
    const name = last && (node?.nodeId ?? nameOf(last));
    const passed = [...this.#passed].filter((one) => one !== name && one !== last?.server);
    const who = node ? `${name} ${node.role}` : name;
    return [
      ...(passed.length === 0 ? [] : plain(`tried ${passed.join(' ')}  `, 'warning')),
      ...(who ? plain(`${who}  `, node?.role === 'leader' ? 'leader' : 'normal') : []),
      ...plain(time.padStart(5), 'dim'),
    ];
  }
}

function nameOf({ nodeId, server }: AttemptTrace): string {
  return nodeId ?? server;
}
