import { sh } from '../../shared/text/hint.ts';
import type { ResolvedConnection } from '../contexts/resolve-connection.ts';
import type { PinOptions, PinSource } from './cluster-succession.ts';

/**
 * Returns the client options for the cluster ID in a context or access file. The saved ID is never updated
 * automatically: after one connection to a restored copy, the context would reject the original cluster.
 */
export function savedPinOptions(
  { clusterId, membersFile, context: { value: name } }: ResolvedConnection,
  warn: (message: string, hint: string) => void,
): PinOptions & PinSource {
  if (clusterId === undefined) return { membersFile };
  const [source, fix] =
    name === undefined
      ? [
          'MOKV_ACCESS',
          'get a new access file from an administrator: mokv user issue NAME --out FILE',
        ]
      : [`context ${name}`, `pin it to this cluster: ${sh`mokv context test ${name} --pin`}`];
  const check =
    name === undefined
      ? 'check that MOKV_ACCESS holds the right file'
      : "fix the context's endpoints";
  return {
    clusterId,
    membersFile,
    pinHint: `${check}, or ${fix}`,
    onRecovered: (id) =>
      warn(
        `${source} expects cluster ${clusterId}; using cluster ${id}, which was recovered or restored from it`,
        `to stop this warning, ${fix}`,
      ),
  };
}
