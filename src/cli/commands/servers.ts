import { withClient } from '../framework/arguments/connection-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { listFormats, printListing } from '../framework/output/output.ts';

export const command = defineCommand({
  sentence: "List the cluster's servers and show which one is the leader.",
  examples: ['mokv servers', 'mokv servers -o json', 'mokv servers -o plain | cut -f2'],
  exitCodes: [0, 2, 5, 6],
  formats: listFormats,
  schema: ({ z, listSchemas }) => {
    const server = z.object({ id: z.string(), addr: z.string(), leader: z.boolean() });
    return listSchemas('servers', server);
  },
  action: printServers,
});

async function printServers(run: Run): Promise<void> {
  const servers = await withClient(run, (client, call) => client.getServers(call));
  await printListing(run, {
    items: servers,
    columns: ['ID', 'ADDR', 'LEADER'],
    cells: ({ id, address, isLeader }) => [id, address, isLeader ? 'leader' : ''],
    record: ({ id, address, isLeader }) => ({ id, addr: address, leader: isLeader }),
    document: (records) => ({ servers: records }),
  });
}
