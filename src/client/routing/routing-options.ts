import type { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { Introduction } from '../connection/client-headers.ts';
import type { ClientState } from './client-state.ts';
import type { PinOptions } from './cluster-succession.ts';

export interface RoutingOptions extends PinOptions, Introduction {
  /** The address of a node embedded in this process. Calls that do not need the leader try this node first. */
  readonly home?: HostPort | undefined;
  /** The default timeout for calls, in milliseconds. */
  readonly timeoutMs?: number | undefined;
  /**
   * Fails calls immediately if no server has ever been reached, which suits CLI tools. By default, calls retry until
   * their deadline, because the servers may still be starting.
   */
  readonly failFast?: boolean | undefined;
  /** Called with the new `state` whenever the connection state changes. */
  readonly onState?: ((state: ClientState) => void) | undefined;
  /** Called after every call attempt, including retries. While it is set, sequential writes do not share a stream. */
  readonly trace?: ((attempt: AttemptTrace) => void) | undefined;
}

/** Describes one attempt to send a call to a server. */
export interface AttemptTrace {
  /** The gRPC method, e.g. `/api.KV/Set`. Concurrent operations share one `/mokv.v1.KV/Pipeline` call. */
  readonly method: string;
  readonly server: string;
  /** The server's node ID, once it has been discovered. */
  readonly nodeId?: string | undefined;
  /** How long the attempt took, including the time to connect. */
  readonly ms: number;
  /** The attempt's error, or undefined if it succeeded. */
  readonly failure: MokvError | undefined;
}
