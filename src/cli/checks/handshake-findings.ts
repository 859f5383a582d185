import { renewalOf } from '../../client/administration/certificates-in-force.ts';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { ClusterView } from '../../client/administration/cluster-view.ts';
import type { Finding } from '../../client/administration/finding.ts';
import { isOfWrongTime, isVerificationError } from '../../shared/certificate-validity.ts';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/file-error.ts';

const limits = { callMs: 1000 } as const;

/** A member whose certificate has expired cannot report that, and looks like one that is down. Its handshake tells. */
export async function handshakeFindings(
  cluster: Pick<ClusterClient, 'statusAt'>,
  { status, nodes }: ClusterView,
  signal: AbortSignal | undefined,
): Promise<Finding[]> {
  const call = { deadline: Date.now() + limits.callMs, signal };
  const silent = status.servers.filter(({ id }) => !nodes.has(id ?? ''));
  const found = await Promise.all(
    silent.map(({ id, addr }) =>
      cluster.statusAt(addr ?? '', call).then(
        () => [],
        (error: unknown) => findingsOf(id ?? '', error),
      ),
    ),
  );
  return found.flat();
}

function findingsOf(id: string, error: unknown): Finding[] {
  if (!(error instanceof MokvError)) throw error;
  const code = errnoCodeOf(error.cause) ?? '';
  if (!isVerificationError(code)) return [];
  return [
    {
      severity: 'critical',
      what: `${id} runs, but its certificate is refused`,
      evidence: error.message,
      remedy: isOfWrongTime(code)
        ? renewalOf({ use: 'server' }, id)
        : `give ${id} the files of this cluster's CA, or this client the newest ca.pem`,
    },
  ];
}
