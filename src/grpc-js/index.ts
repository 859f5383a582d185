/**
 * Registers the `mokv:///host:port,host:port` target scheme with grpc-js, for use with generated stubs. These channels
 * send writes to the leader and reads to followers, and track leader and membership changes.
 */

import { type ChannelCredentials, credentials, experimental } from '@grpc/grpc-js';
import {
  buildSecureContext,
  parseCertificates,
  parseKeyPair,
  tlsPemsOf,
} from '../shared/formats/pem.ts';
import { buildCaBundle, lacksRoot } from '../shared/net/ca-bundle.ts';
import { verifyingOptions } from '../shared/net/tls-client.ts';
import { unixTimeMs } from '../shared/time/unix-time.ts';
import { LeaderBalancer, LeaderBalancerConfig } from './leader-balancer.ts';
import { balancerName, SeedResolver } from './seed-resolver.ts';

experimental.registerResolver('mokv', SeedResolver);
experimental.registerLoadBalancerType(balancerName, LeaderBalancer, LeaderBalancerConfig);

/** Like grpc-js's `credentials.createSsl`, but `ca` may be an intermediate CA without its root. */
export function createSsl(ca: Buffer, key: Buffer, cert: Buffer): ChannelCredentials {
  const trusted = parseCertificates({ name: 'ca', content: ca });
  const pair = parseKeyPair({ name: 'cert', content: cert }, { name: 'key', content: key });
  const all = trusted.map(({ certificate }) => certificate);
  const options = {
    ...tlsPemsOf(pair),
    ca: buildCaBundle(trusted, unixTimeMs()),
    // If an intermediate CA is trusted without its root, have OpenSSL check its validity period during handshakes. A
    // grpc-js channel never rebuilds its TLS context, so the CA cannot be removed from the bundle when it expires.
    allowPartialTrustChain: all.some((one) => lacksRoot(one, all)),
  };
  return credentials.createFromSecureContext(
    buildSecureContext(options, 'cert'),
    verifyingOptions({}),
  );
}
