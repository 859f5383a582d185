import { Client, credentials, Metadata } from '@grpc/grpc-js';

/** A client of grpc-js that sends a token, if it has one, and by default no certificate. */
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
    'grpc.use_local_subchannel_pool': 1,
  });
  return Object.assign(client, { [Symbol.dispose]: () => client.close() });
}
