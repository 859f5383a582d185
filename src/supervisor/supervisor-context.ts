import type { Writable } from 'node:stream';
import type { CacheFile } from '../client/keys/cache-file.ts';
import type { ContactListeners } from '../client/kv-api.ts';
import type { KvClient } from '../client/kv-client.ts';
import type { Risk } from '../shared/safety-checks.ts';
import type { VariableOptions } from './delivery/environment-variables.ts';
import type { TemplateFile } from './delivery/output-files.ts';
import type { ListMode } from './keys/merge-layers.ts';
import type { Hook } from './process/run-hook.ts';

export interface SupervisorContext {
  readonly client: KvClient;
  readonly options: SupervisorOptions;
  /** Stops the supervisor. The signal that the abort reason names, or else SIGINT, is forwarded to the program. */
  readonly signal: AbortSignal;
  readonly reporter: Reporter;
}

export interface SupervisorOptions {
  /** The program and its arguments. Empty if the service is an external daemon. */
  readonly words: readonly string[];
  /** Later prefixes take precedence. Empty if the service is only registered. */
  readonly prefixes: readonly string[];
  readonly lists: ListMode;
  readonly allowEmpty?: boolean | undefined;
  /** Accepts the readable part of a prefix. Otherwise, a partly readable prefix counts as unreadable. */
  readonly allowPartial?: boolean | undefined;
  /** Reads the keys once instead of watching them. */
  readonly once?: boolean | undefined;
  readonly cache?: CacheFile | undefined;
  /** If undefined, the keys don't become environment variables. */
  readonly variables?: VariableOptions | undefined;
  readonly withholdCredentials?: boolean | undefined;
  readonly dir?: string | undefined;
  /** Other supervisors may use `dir` at the same time. */
  readonly shareDir?: boolean | undefined;
  readonly templates: readonly TemplateFile[];
  readonly mode?: number | undefined;
  readonly validate?: Hook | undefined;
  /** If either is set, a change to the files doesn't restart the program. */
  readonly reload?: Hook | undefined;
  readonly reloadSignal?: NodeJS.Signals | undefined;
  readonly check?: Hook | undefined;
  readonly registration?: RegistrationOptions | undefined;
  readonly rollout?: RolloutOptions | undefined;
  /** The quiet period before a change is applied. */
  readonly settleMs: number;
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs: number;
  /** Stops only the program or hook itself, not its descendants. */
  readonly keepChildren?: boolean | undefined;
  /** The TTL of the registered key and the rollout lock, and the timeout of a health check. */
  readonly ttlMs: number;
  /** The timeout of each request to the cluster. */
  readonly timeoutMs: number;
}

export interface RegistrationOptions {
  readonly key: string;
  readonly value: string;
  /** The number of consecutive failed health checks that removes the key. */
  readonly checkFailures: number;
}

export interface RolloutOptions {
  readonly name: string;
  readonly drainMs: number;
  readonly minUptimeMs: number;
  readonly startTimeoutMs: number;
}

export interface Reporter extends ContactListeners {
  readonly note: (message: string, hint?: string) => void;
  /** May throw until `onStarted` is called, which cancels the start. */
  readonly warn: (risk: Risk) => void;
  /** Called after the first delivery. */
  readonly onStarted: () => void;
  /** Receives the output of the templates that have no target file. */
  readonly print: (output: Buffer) => Promise<void>;
  readonly validateOutput: Writable;
}
