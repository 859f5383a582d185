// Uses grpc-js stubs loaded from proto/kv.proto over a channel that discovers the servers and the leader:
//   node example/grpc-js.ts 127.0.0.1:8400,127.0.0.1:8410 ~/.mokv
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { credentials, loadPackageDefinition, type ServiceClientConstructor } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import 'mokv/grpc-js';

const [servers = '127.0.0.1:8400', directory = '.mokv'] = process.argv.slice(2);
const read = (file: string): Buffer => readFileSync(join(directory, file));
const tls = credentials.createSsl(
  read('ca.pem'),
  read('root-client-key.pem'),
  read('root-client.pem'),
);
const proto = loadSync(fileURLToPath(import.meta.resolve('mokv/proto/kv.proto')));
const { KV } = loadPackageDefinition(proto).api as { readonly KV: ServiceClientConstructor };
const kv = new KV(`mokv:///${servers}`, tls);

// Writes are routed to the leader.
await call('Set', { key: 'greeting', value: Buffer.from('hello') });
// Reads are routed to a follower.
const { value } = await call('Get', { key: 'greeting' });
process.stdout.write(`${value}\n`);
kv.close();

function call(method: string, request: object): Promise<{ readonly value?: Buffer }> {
  return new Promise((resolve, reject) => {
    kv[method]?.(request, (error: Error | null, response: object) =>
      error === null ? resolve(response) : reject(error),
    );
  });
}
