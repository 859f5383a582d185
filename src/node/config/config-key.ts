import type { StateLimits } from '../kv/state-limits.ts';
import type { MemoryBudget } from '../memory/budget.ts';
import type { FleetLimits } from './fleet-limits.ts';
import type { ValueRule } from './value-rules.ts';

/** Facts that the default of a key may depend on. */
export interface DefaultSituation {
  readonly hostname: string;
  /** True if there is no configuration file and none of start-join-addrs, founders and statefulset is set. */
  readonly alone: boolean;
  /** True if the node runs without TLS and gossip-key-file is not set. */
  readonly keyless: boolean;
  readonly memory: MemoryBudget;
  readonly stateLimits: StateLimits;
  readonly fleet: FleetLimits;
}

/** The headings under which docs/reference/configuration.md lists the keys, in order. */
export const configTopics = {
  node: 'Node and addresses',
  cluster: 'Cluster',
  security: 'Certificates and access',
  gossip: 'Gossip',
  observability: 'Logs and metrics',
  audit: 'Audit',
  backups: 'Backups',
  limits: 'Limits',
} as const;

export interface ConfigKey<T = unknown> {
  readonly topic: keyof typeof configTopics;
  readonly rule: ValueRule<T>;
  /** The default as text, in the form in which a user would write it, or the name of a file in cert-dir. */
  readonly default:
    | string
    | ((situation: DefaultSituation) => string)
    | { readonly inCertDir: string };
  /** Describes the default in help texts if its text alone does not explain it. */
  readonly defaultHelp?: string;
  /** It must make sense without the keys around it, because it is also a row of the reference. */
  readonly help: string;
}
