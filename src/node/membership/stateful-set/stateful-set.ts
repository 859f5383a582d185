import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { KubernetesApi } from '../../../shared/net/kubernetes-api.ts';
import type { Logger } from '../../runtime/logger.ts';

const limits = {
  /** A stopping pod reads twice a second. Fewer refusals in a row may come from a role that is being replaced. */
  refusalsUntilGone: 30,
} as const;

/** The size of a StatefulSet. Its pods are named after it, with an ordinal: kv-0, kv-1 and so on. */
export interface Scale {
  readonly name: string;
  /** How many pods it is to have. 0 also if it is being deleted. */
  readonly replicas: number;
  /** How many it has, with those that are still stopping. */
  readonly pods: number;
}

/** Resolves with undefined if Kubernetes does not answer. */
export type ReadScale = () => Promise<Scale | undefined>;

interface StatefulSetObject {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly spec: { readonly replicas: number };
  readonly status?: { readonly replicas?: number };
}

/**
 * Refusals that last count as a StatefulSet that is gone, because the pods lose their service account and its role when
 * a release is uninstalled. Logs a failure once, however long it lasts.
 */
export function scaleReader(api: Pick<KubernetesApi, 'get'>, name: string, log: Logger): ReadScale {
  const gone = { name, replicas: 0, pods: 0 };
  let loggedReason: string | undefined;
  let refusals = 0;
  const read = async (): Promise<Scale> => {
    const set = await api.get<StatefulSetObject>({
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      name,
    });
    if (set === undefined) throw new MokvError('NOT_FOUND', `there is no StatefulSet ${name}`);
    loggedReason = undefined;
    refusals = 0;
    if (set.metadata.deletionTimestamp !== undefined) return gone;
    return { name, replicas: set.spec.replicas, pods: set.status?.replicas ?? 0 };
  };
  const failed = (error: unknown): Scale | undefined => {
    const reason = messageOf(error);
    if (reason !== loggedReason) log.warn({ reason }, 'the StatefulSet cannot be read');
    loggedReason = reason;
    const code = error instanceof MokvError ? error.code : undefined;
    if (code === 'PERMISSION_DENIED') refusals += 1;
    return code === 'NOT_FOUND' || refusals >= limits.refusalsUntilGone ? gone : undefined;
  };
  return () => read().catch(failed);
}

/** Undefined for a node that is no pod of this StatefulSet. */
export function ordinalOf(id: string, name: string): number | undefined {
  const suffix = id.startsWith(`${name}-`) ? id.slice(name.length + 1) : '';
  return /^(0|[1-9]\d*)$/.test(suffix) ? Number(suffix) : undefined;
}

/** Whether the StatefulSet is to have a pod of this name. */
export function isWanted(id: string, { name, replicas }: Scale): boolean {
  return (ordinalOf(id, name) ?? replicas) < replicas;
}

/** Whether this pod was scaled away. Scaling to 0 only pauses the cluster, and changes no member. */
export function isSurplus(id: string, { name, replicas }: Scale): boolean {
  return replicas > 0 && (ordinalOf(id, name) ?? 0) >= replicas;
}
