import type { X509Certificate } from 'node:crypto';
import { Gauge, type Registry } from 'prom-client';
import type { mokv } from '../../api/gen/messages.js';
import type { Validity } from '../../shared/certificate-validity.ts';
import { validityOf } from '../../shared/certificate-validity.ts';
import type { TlsStatus } from '../server/administration/cluster-service.ts';
import type { Certificates } from './certificates.ts';

const uses = ['server', 'peer'] as const;

/** The certificates in force. The CA of the peers is listed only where it is another one than that of the clients. */
export function certificateInfos({ server, peer }: Certificates): mokv.v1.ICertificateInfo[] {
  const [serverCa, peerCa] = [server.content.authority, peer.content.authority];
  return [
    infoOf('server', server.content.shown),
    infoOf('peer', peer.content.shown),
    infoOf('ca', serverCa),
    ...(peerCa.raw.equals(serverCa.raw) ? [] : [infoOf('peer-ca', peerCa)]),
  ];
}

function infoOf(use: string, certificate: X509Certificate): mokv.v1.ICertificateInfo {
  // A certificate that has only alternative names has no subject.
  const subject = (certificate.subject ?? '').replaceAll('\n', ', ');
  return { use, subject, ...validityOf(certificate) };
}

export function tlsStatusOf(certificates: Certificates | undefined): TlsStatus {
  if (certificates === undefined) return {};
  return {
    certificateExpiryMs: validityOf(certificates.server.content.shown).expiryMs,
    certificates: certificateInfos(certificates),
    tlsFiles: uses.map((use) => {
      const { content, refusal = '' } = certificates[use];
      const issuer = content.trustedChain[0]?.fingerprint256 ?? '';
      const authorities = content.authorities.map(({ fingerprint256 }) => fingerprint256);
      return { use, refusal, issuer, authorities };
    }),
  };
}

export function registerTlsMetrics(registry: Registry, certificates: Certificates): void {
  const common = { labelNames: ['certificate'], registers: [registry] };
  const times = [
    {
      name: 'mokv_tls_expiry_timestamp_seconds',
      help: 'When a certificate in force ends, in Unix time. Of a chain, the one that ends first counts.',
      readMs: ({ expiryMs }: Validity) => expiryMs,
    },
    {
      name: 'mokv_tls_lifetime_seconds',
      help: 'From the beginning to the end of that certificate.',
      readMs: ({ validFromMs, expiryMs }: Validity) => expiryMs - validFromMs,
    },
  ];
  for (const { name, help, readMs } of times) {
    const gauge: Gauge = new Gauge({
      ...{ ...common, name, help },
      collect: (): void => {
        for (const use of uses) {
          const { shown, authority } = certificates[use].content;
          gauge.set({ certificate: use }, readMs(validityOf(shown)) / 1000);
          gauge.set({ certificate: `${use}-ca` }, readMs(validityOf(authority)) / 1000);
        }
      },
    });
  }
  const refused: Gauge = new Gauge({
    ...common,
    name: 'mokv_tls_files_refused',
    help: '1 while the files of a certificate have changed and are not in force.',
    collect: (): void => {
      for (const use of uses) {
        refused.set({ certificate: use }, certificates[use].refusal === undefined ? 0 : 1);
      }
    },
  });
}
