import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { KubernetesApi } from '../../../shared/net/kubernetes-api.ts';
import type { Logger } from '../../runtime/logger.ts';

const limits = {
  /**
   * Number of permission errors from the Kubernetes API after which the StatefulSet is assumed to be deleted. A
   * stopping pod polls twice per second, so this is about 15 s. Briefer failures may just mean that the RBAC role is
   * being replaced.
   */
  denialsUntilDeleted: 30,
} as const;

/** The size of a StatefulSet. Its pods are named after it, with an ordinal: kv-0, kv-1 and so on. */
export interface Scale {
  readonly name: string;
  /** Desired pod count, or 0 if the StatefulSet is being deleted. */
  readonly replicas: number;
  /** Current pod count, including terminating pods. */
  readonly pods: number;
}

/** Resolves with undefined if the Kubernetes API is unavailable. */
export type ReadScale = () => Promise<Scale | undefined>;

interface StatefulSetObject {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly spec: { readonly replicas: number };
  readonly status?: { readonly replicas?: number };
}

/**
 * Returns a function that reads the StatefulSet's size. It treats persistent permission errors as a deleted
 * StatefulSet, because uninstalling a Helm release also deletes the pods' service account and role. A repeated failure
 * is logged only once.
 */
export function scaleReader(api: Pick<KubernetesApi, 'get'>, name: string, log: Logger): ReadScale {
  const gone = { name, replicas: 0, pods: 0 };
  let loggedReason: string | undefined;
  let denials = 0;
  const read = async (): Promise<Scale> => {
    const set = await api.get<StatefulSetObject>({
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      name,
    });
    if (set === undefined) throw new MokvError('NOT_FOUND', `StatefulSet ${name} not found`);
    loggedReason = undefined;
    denials = 0;
    if (set.metadata.deletionTimestamp !== undefined) return gone;
    return { name, replicas: set.spec.replicas, pods: set.status?.replicas ?? 0 };
  };
  const failed = (error: unknown): Scale | undefined => {
    const reason = messageOf(error);
    if (reason !== loggedReason) log.warn({ reason }, 'the StatefulSet cannot be read');
    loggedReason = reason;
    const code = error instanceof MokvError ? error.code : undefined;
    if (code === 'PERMISSION_DENIED') denials += 1;
    return code === 'NOT_FOUND' || denials >= limits.denialsUntilDeleted ? gone : undefined;
  };
  return () => read().catch(failed);
}

/** Returns the pod ordinal, or undefined if the node does not belong to this StatefulSet. */
export function ordinalOf(id: string, name: string): number | undefined {
  const suffix = id.startsWith(`${name}-`) ? id.slice(name.length + 1) : '';
  return /^(0|[1-9]\d*)$/.test(suffix) ? Number(suffix) : undefined;
}

/** Whether the pod is within the desired replica count. */
export function isWanted(id: string, { name, replicas }: Scale): boolean {
  return (ordinalOf(id, name) ?? replicas) < replicas;
}

/** Whether the pod was scaled down. Scaling to 0 only pauses the cluster and leaves membership unchanged. */
export function isSurplus(id: string, { name, replicas }: Scale): boolean {
  return replicas > 0 && (ordinalOf(id, name) ?? 0) >= replicas;
}
