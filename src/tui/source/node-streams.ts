import { mokv } from '../../api/gen/messages.js';
import type { HostPort } from '../../shared/net/host-port.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { toEventRow } from '../lists/events.ts';
import {
  type LoadBucket,
  type OperationKind,
  type OperationLoad,
  operationKinds,
} from '../state/model.ts';
import {
  retryLimits,
  retryMs,
  type SourceContext,
  toFailure,
  waitForAclChange,
} from './source-context.ts';

const limits = {
  /** How much load history a node retains. */
  historySeconds: 900,
  /** Maximum number of past events to request from each node. */
  pastEvents: 1000,
} as const;

/** Streams one node's load and events, resuming where it left off after a failure. */
export class NodeStreams {
  readonly #context: SourceContext;
  readonly #id: string;
  readonly #at: HostPort;
  #lastSecond = 0;
  /** The latest events, by time and text. */
  readonly #received: string[] = [];
  readonly #failures = { load: 0, events: 0 };

  constructor(context: SourceContext, id: string, at: HostPort) {
    this.#context = context;
    this.#id = id;
    this.#at = at;
  }

  /** @returns how many milliseconds to wait before the next attempt. */
  async followLoad(signal: AbortSignal): Promise<number> {
    const { client, updates } = this.#context;
    const missing = Math.ceil(unixTimeMs() / 1000) - this.#lastSecond;
    const seconds = Math.min(Math.max(missing, 1), limits.historySeconds);
    try {
      const call = { at: this.#at, signal };
      for await (const bucket of client.cluster.stats({ seconds, follow: true }, call)) {
        this.#failures.load = 0;
        this.#lastSecond = bucket.second;
        updates.addBucket(this.#id, toLoadBucket(bucket));
      }
      return retryLimits.initialMs;
    } catch (error) {
      return this.#onFailure('load', error, signal);
    }
  }

  /**
   * Streams the node's events, skipping those already received before a reconnect. Neither cursors nor timestamps tell
   * which those are, because cursors reset when the node restarts, and its clock can be set back.
   */
  async followEvents(
    onEvent: (event: mokv.v1.ClusterEvent) => void,
    signal: AbortSignal,
  ): Promise<number> {
    const { client, updates } = this.#context;
    const known = new Set(this.#received);
    try {
      const request = { last: limits.pastEvents, follow: true };
      const call = { at: this.#at, signal };
      for await (const event of client.cluster.events(request, call)) {
        this.#failures.events = 0;
        const id = `${event.timeMs} ${event.type} ${event.text}`;
        if (known.has(id)) continue;
        if (this.#received.push(id) > limits.pastEvents) this.#received.shift();
        updates.addEvent(toEventRow(event));
        if (!signal.aborted) onEvent(event);
      }
      return retryLimits.initialMs;
    } catch (error) {
      return this.#onFailure('events', error, signal);
    }
  }

  /**
   * Handles a stream failure. Only permission errors are shown: an unreachable node is already flagged in the node
   * list, and the other nodes still supply data.
   */
  async #onFailure(part: 'load' | 'events', error: unknown, signal: AbortSignal): Promise<number> {
    if (signal.aborted) return 0;
    const failure = toFailure(error);
    if (failure.type === 'denied') {
      this.#context.updates.add({ type: 'failure', part, failure }, 'soon');
      return waitForAclChange(this.#context, signal);
    }
    this.#failures[part] += 1;
    return retryMs(this.#failures[part]);
  }
}

function toLoadBucket(bucket: mokv.v1.StatsBucket): LoadBucket {
  const { second, revision, loopDelayUs, operations, keysWritten } = bucket;
  return {
    second,
    revision,
    loopDelayUs,
    keysWritten: keysWritten ?? 0,
    operations: operations.flatMap((one) => toOperationLoad(one) ?? []),
  };
}

function toOperationLoad(operation: mokv.v1.IOperationStats): OperationLoad | undefined {
  const { count, errors, refused, p50Us, p99Us, maxUs } = new mokv.v1.OperationStats(operation);
  const kind = operationKinds.find((one: OperationKind) => one === operation.kind);
  if (kind === undefined || !count) return undefined;
  return { kind, count, errors, refused: refused ?? undefined, p50Us, p99Us, maxUs };
}
