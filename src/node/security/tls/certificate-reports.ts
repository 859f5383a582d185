import type { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import type { Validity } from '../../../shared/net/certificate-validity.ts';
import { validityOf } from '../../../shared/net/certificate-validity.ts';
import { findUncoveredHost } from '../../config/check-tls-files.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { MetricFamily } from '../../observability/metric-families.ts';
import type { TlsStatus } from '../../server/administration/cluster-service.ts';
import type { Certificates } from './certificates.ts';

const uses = ['server', 'peer'] as const;

/** Lists the active certificates. The peer CA is included only if it differs from the client CA. */
export function certificateInfos(
  { server, peer }: Certificates,
  managed: Pick<TlsParts['managed'], 'manages'>,
): mokv.v1.ICertificateInfo[] {
  const [serverCa, peerCa] = [server.content.authority, peer.content.authority];
  return [
    toCertificateInfo('server', server.content.firstExpiring),
    toCertificateInfo('peer', peer.content.firstExpiring),
    toCertificateInfo('ca', serverCa),
    ...(peerCa.raw.equals(serverCa.raw) ? [] : [toCertificateInfo('peer-ca', peerCa)]),
  ].map((one) => ({ ...one, managed: managed.manages(one.use ?? '') }));
}

function toCertificateInfo(use: string, certificate: X509Certificate): mokv.v1.ICertificateInfo {
  // The subject may be missing if the certificate has only subject alternative names.
  const subject = (certificate.subject ?? '').replaceAll('\n', ', ');
  return { use, subject, ...validityOf(certificate) };
}

interface TlsParts {
  readonly config: NodeConfig;
  readonly certificates: Certificates | undefined;
  readonly managed: {
    readonly isManaged: boolean;
    readonly caKeyWarning: string;
    manages(use: string): boolean;
  };
}

export function tlsStatusOf({ config, certificates, managed }: TlsParts): TlsStatus {
  if (certificates === undefined) return { managed: false };
  return {
    managed: managed.isManaged,
    caKeyWarning: managed.caKeyWarning,
    uncoveredHost: findUncoveredHost(certificates.server.content.certificate, config) ?? '',
    certificateExpiryMs: validityOf(certificates.server.content.firstExpiring).expiryMs,
    certificates: certificateInfos(certificates, managed),
    tlsFiles: uses.map((use) => {
      const { content, refusal = '' } = certificates[use];
      const issuer = content.trustedChain[0]?.fingerprint256 ?? '';
      const authorities = content.authorities.map(({ fingerprint256 }) => fingerprint256);
      return { use, refusal, issuer, authorities };
    }),
  };
}

export function tlsMetrics(certificates: Certificates): MetricFamily[] {
  const seconds = (readMs: (validity: Validity) => number) =>
    uses.flatMap((use) => {
      const { firstExpiring, authority } = certificates[use].content;
      return [
        { labels: { certificate: use }, value: readMs(validityOf(firstExpiring)) / 1000 },
        { labels: { certificate: `${use}-ca` }, value: readMs(validityOf(authority)) / 1000 },
      ];
    });
  return [
    {
      name: 'mokv_tls_expiry_timestamp_seconds',
      help: 'When an active certificate expires, in Unix time. For a chain, the earliest expiry.',
      read: () => seconds(({ expiryMs }) => expiryMs),
    },
    {
      name: 'mokv_tls_lifetime_seconds',
      help: 'Length of the validity period of an active certificate.',
      read: () => seconds(({ validFromMs, expiryMs }) => expiryMs - validFromMs),
    },
    {
      name: 'mokv_tls_files_refused',
      help: '1 if changed certificate files were rejected and are not active.',
      read: () =>
        uses.map((use) => ({
          labels: { certificate: use },
          value: Number(certificates[use].refusal !== undefined),
        })),
    },
  ];
}
