import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { tlsChannelOptions } from '../tls-channel-options.ts';

/** Creates a grpc-js client with an optional bearer token and an optional client certificate. */
export function tokenClient(
  address: string,
  tls: { ca: string; cert?: string; key?: string },
  token?: string,
): Client & Disposable {
  const [ca, key, cert] = [tls.ca, tls.key, tls.cert].map((pem) => (pem ? Buffer.from(pem) : null));
  const bearer = credentials.createFromMetadataGenerator((_, done) =>
    done(null, Metadata.fromHttp2Headers(token ? { authorization: `Bearer ${token}` } : {})),
  );
  const client = new Client(address, credentials.createSsl(ca, key, cert).compose(bearer), {
    ...tlsChannelOptions,
    'grpc.use_local_subchannel_pool': 1,
  });
  return Object.assign(client, { [Symbol.dispose]: () => client.close() });
}
