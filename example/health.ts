// Serves a readiness endpoint for a load balancer or Kubernetes:
//   node example/health.ts 8080 & curl -i localhost:8080/ready
import { createServer } from 'node:http';
import { connect, MokvError } from 'mokv';

await using kv = await connect({
  onState: (state) => console.log(`the cluster is ${state}`),
});

const server = createServer(async (_request, response) => {
  try {
    // This read requires a leader, so success means the cluster can also process writes.
    await kv.find('health', { timeoutMs: 500 });
    response.end('ready\n');
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    response.writeHead(503).end(`${error.code}: ${error.message}\n`);
  }
});
server.listen(Number(process.argv[2] ?? 8080), '127.0.0.1');
await new Promise((resolve) => process.once('SIGTERM', resolve));
server.close();
