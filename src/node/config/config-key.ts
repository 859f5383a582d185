import type { StateLimits } from '../kv/state-limits.ts';
import type { MemoryBudget } from '../runtime/memory/budget.ts';
import type { DetectedMemory } from '../runtime/memory/detect-memory.ts';
import type { FleetLimits } from './fleet-limits.ts';
import type { ValueRule } from './value-rules.ts';

/** Inputs for computing a setting's default. */
export interface DefaultsContext {
  readonly hostname: string;
  /** True if nothing suggests that the node belongs to a cluster with other nodes. */
  readonly mayBootstrap: boolean;
  /** True if the node runs without TLS and gossip-key-file is not set. */
  readonly keyless: boolean;
  readonly memory: MemoryBudget & DetectedMemory;
  readonly stateLimits: StateLimits;
  readonly fleet: FleetLimits;
}

/** Section headings in docs/reference/configuration.md, in order. */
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
  /** The default as a user would write it, or a file name in cert-dir. */
  readonly default:
    | string
    | ((situation: DefaultsContext) => string)
    | { readonly inCertDir: string };
  /** How help describes the default when the raw value is not self-explanatory. */
  readonly defaultHelp?: string;
  /** Set for a setting that the previous release lacks, and would reject in managed.yaml after a rollback. */
  readonly since?: string;
  /** Help text. Must stand alone, because it is also a row in the configuration reference. */
  readonly help: string;
}
