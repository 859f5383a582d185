/**
 * Adds the target `mokv:///host:port,host:port` to grpc-js, for programs with generated stubs. A channel to it sends
 * writes to the leader and reads to the followers, and keeps up with changes of the leader and of the members.
 */
import { type ChannelCredentials, credentials, experimental } from '@grpc/grpc-js';
import { certificatesIn, keyPairIn, secureContextOf, tlsPemsOf } from '../shared/formats/pem.ts';
import { lacksRoot, trustedPemOf } from '../shared/net/trusted-authorities.ts';
import { LeaderBalancer, LeaderBalancerConfig } from './leader-balancer.ts';
import { balancerName, SeedResolver } from './seed-resolver.ts';

experimental.registerResolver('mokv', SeedResolver);
experimental.registerLoadBalancerType(balancerName, LeaderBalancer, LeaderBalancerConfig);

/** Like `credentials.createSsl` of grpc-js, but `ca` may hold an issuing CA without its root. */
export function createSsl(ca: Buffer, key: Buffer, cert: Buffer): ChannelCredentials {
  const trusted = certificatesIn({ name: 'ca', content: ca });
  const pair = keyPairIn({ name: 'cert', content: cert }, { name: 'key', content: key });
  const all = trusted.map(({ certificate }) => certificate);
  const options = {
    ...tlsPemsOf(pair),
    ca: trustedPemOf(trusted, Date.now()),
    // A channel keeps its context for ever. With this, OpenSSL checks the dates of such a CA itself.
    allowPartialTrustChain: all.some((one) => lacksRoot(one, all)),
  };
  return credentials.createFromSecureContext(secureContextOf(options, 'cert'));
}
