import type { ErrorCode, MokvError } from '../../shared/errors.ts';

/**
 * A client's connection state.
 *
 * - `idle`: no call has received a response yet.
 * - `ready`: the cluster is responding and all watches are connected.
 * - `leaderless`: servers are reachable but have no leader, so writes and linearizable reads wait.
 * - `unreachable`: no server is reachable, or none can serve a watch.
 * - `closed`: the client was closed.
 */
export type ClientState = 'idle' | 'ready' | 'leaderless' | 'unreachable' | 'closed';

/** Tracks the client's state and notifies its listener of changes. */
export class StateTracker {
  #current: ClientState = 'idle';
  /** The state most recently observed by calls, ignoring watches. */
  #observed: ClientState = 'idle';
  #disconnectedWatches = 0;
  readonly #onChange: ((state: ClientState) => void) | undefined;

  constructor(onChange: ((state: ClientState) => void) | undefined) {
    this.#onChange = onChange;
  }

  get current(): ClientState {
    return this.#current;
  }

  change(state: ClientState): void {
    this.#observed = state;
    if (state === 'ready' && this.#disconnectedWatches > 0) return;
    this.#report(state);
  }

  /** Registers a disconnected watch. The state cannot be `ready` until the returned function is called. */
  watchDisconnected({ code }: MokvError): () => void {
    this.#disconnectedWatches += 1;
    if (this.#current === 'ready') this.#report(stateAfter(code) ?? 'unreachable');
    return () => {
      this.#disconnectedWatches -= 1;
      if (this.#disconnectedWatches === 0) this.#report(this.#observed);
    };
  }

  /** Updates the state from the error of a call that has tried all servers. */
  failed({ code }: MokvError): void {
    const state = stateAfter(code);
    if (state !== undefined) this.change(state);
  }

  #report(state: ClientState): void {
    if (this.#current === state || this.#current === 'closed') return;
    this.#current = state;
    const onChange = this.#onChange;
    // Defer the listener, so that its exceptions cannot fail the call that changed the state.
    if (onChange !== undefined) process.nextTick(onChange, state);
  }
}

function stateAfter(code: ErrorCode): ClientState | undefined {
  if (code === 'UNAVAILABLE') return 'unreachable';
  return code === 'NO_LEADER' || code === 'NOT_LEADER' ? 'leaderless' : undefined;
}
