import type { ErrorCode, MokvError } from '../../shared/errors.ts';

/**
 * - `idle`: no call was answered yet.
 * - `ready`: the cluster answers, and no watch is out of touch.
 * - `leaderless`: servers answer, but nobody leads them: writes and linearizable reads wait.
 * - `unreachable`: no server answers, or none can serve a watch.
 * - `closed`: the client was closed.
 */
export type ClientState = 'idle' | 'ready' | 'leaderless' | 'unreachable' | 'closed';

/** The state of a client, and its listener. */
export class StateReport {
  #current: ClientState = 'idle';
  /** What the calls have found last. */
  #found: ClientState = 'idle';
  #watchesOutOfTouch = 0;
  readonly #onChange: ((state: ClientState) => void) | undefined;

  constructor(onChange: ((state: ClientState) => void) | undefined) {
    this.#onChange = onChange;
  }

  get current(): ClientState {
    return this.#current;
  }

  change(state: ClientState): void {
    this.#found = state;
    if (state === 'ready' && this.#watchesOutOfTouch > 0) return;
    this.#report(state);
  }

  /** Keeps the state from being `ready` until the returned function is called. */
  outOfTouch({ code }: MokvError): () => void {
    this.#watchesOutOfTouch += 1;
    if (this.#current === 'ready') this.#report(stateAfter(code) ?? 'unreachable');
    return () => {
      this.#watchesOutOfTouch -= 1;
      if (this.#watchesOutOfTouch === 0) this.#report(this.#found);
    };
  }

  /** Takes the state from the error that a call got after all servers were tried. */
  failed({ code }: MokvError): void {
    const state = stateAfter(code);
    if (state !== undefined) this.change(state);
  }

  #report(state: ClientState): void {
    if (this.#current === state || this.#current === 'closed') return;
    this.#current = state;
    const onChange = this.#onChange;
    // An error of the listener must not fail the call that changed the state.
    if (onChange !== undefined) process.nextTick(onChange, state);
  }
}

function stateAfter(code: ErrorCode): ClientState | undefined {
  if (code === 'UNAVAILABLE') return 'unreachable';
  return code === 'NO_LEADER' || code === 'NOT_LEADER' ? 'leaderless' : undefined;
}
