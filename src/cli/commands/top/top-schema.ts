import type { SchemaParts } from '../../framework/output/schema-parts.ts';

/** The schema of `snapshotRecord` in tui/text/page.ts. */
export function dashboardSchema(parts: SchemaParts) {
  const { z, findingsSchema, stateSchema, unixMs } = parts;
  const rates = {
    per_second: z.number().describe('rate of successes over the last 5 seconds'),
    p50_us: z.number(),
    p99_us: z.number(),
    max_us: z.number().describe('maximum latency over the last minute'),
    error_share: z.number().describe('error ratio over the last minute, from 0 to 1'),
  };

  const node = z.object({
    id: z.string(),
    addr: z.string().nullable(),
    raft: z.enum(['leader', 'voter', 'non-voter']).nullable(),
    gossip: z.string().nullable(),
    ghost: z.enum(['gossip-only', 'raft-only']).nullable(),
    role: z.enum(['leader', 'follower', 'candidate']).nullable().describe('self-reported'),
    applied_index: z.number().nullable(),
    lag: z.number().nullable().describe('number of committed entries not yet applied'),
    contact_ms: z.number().nullable().describe('time since the node last responded to the leader'),
    rtt_ms: z.number().nullable().describe('round-trip time from this client'),
    timed_out: z.boolean().describe('whether requests from this client to the node time out'),
    ops_per_second: z.number().nullable(),
    rss_bytes: z.number().nullable(),
    disk_bytes: z.number().nullable().describe("size of the data directory's file system"),
    disk_free_bytes: z.number().nullable().describe('null if the node does not report it'),
    keys: z.number().nullable(),
    uptime_ms: z.number().nullable(),
    certificate_expiry_ms: unixMs.nullable(),
    version: z.string().nullable(),
    ready: z.boolean().nullable(),
    drained: z.boolean().nullable(),
    state: stateSchema,
    problem: z.string().nullable(),
  });

  return z.object({
    time_ms: unixMs,
    healthy: z.boolean(),
    connection: z.enum(['connecting', 'live', 'stale']),
    stale_ms: z.number().nullable().describe('age of the data; null if it is up to date'),
    cluster: z
      .object({
        connected: z.string().describe('the node that the client is connected to'),
        leader: z.string().nullable(),
        term: z.number(),
        commit_index: z.number(),
        revision: z.number(),
        keys: z.number(),
        quorum: z.object({
          voters: z.int(),
          healthy: z.int(),
          needed: z.int(),
          can_lose: z.int().describe('negative if quorum is lost'),
          known: z.boolean().describe('if false, healthy and can_lose are estimates'),
        }),
        alarms: z.array(z.string()).describe('most severe first'),
      })
      .nullable(),
    nodes: z.array(node),
    findings: findingsSchema,
    load: z
      .object({
        end_second: z.number().describe('Unix seconds'),
        all: z.object(rates),
        kinds: z.array(z.object({ kind: z.string(), ...rates })),
        keys_written_per_second: z.number().describe('all requests, over the last 5 seconds'),
        loop_delay_us: z.number().describe('maximum event loop delay in the last minute'),
      })
      .nullable()
      .describe('aggregated across all nodes'),
    events: z.array(eventSchema(parts)).describe('newest first, at most 15'),
    denied: z
      .array(z.enum(['cluster', 'load', 'events']))
      .describe('sections that you do not have permission to view'),
    ...clientsFields(parts),
  });
}

function eventSchema({ z, unixMs }: SchemaParts) {
  return z.object({
    time_ms: unixMs,
    seen_by: z.array(z.string()),
    type: z.string(),
    text: z.string(),
    cause: z.string().nullable(),
  });
}

/** The fields of `clientsRecord` in tui/text/clients-page.ts. */
function clientsFields({ z, unixMs }: SchemaParts) {
  const name = {
    user: z
      .string()
      .nullable()
      .describe('empty if not authenticated; null for the clients not listed separately'),
    address: z.string().nullable(),
    program: z.string().nullable().describe('the User-Agent, which the client chooses'),
  };
  const keys = {
    operation: z.string(),
    kind: z.enum(['key', 'prefix', 'range', 'hidden']),
    start: z
      .string()
      .nullable()
      .describe('the key, prefix or first key; null if you may not read it'),
    end: z.string().nullable().describe('the exclusive end of a range'),
  };
  const hotKeys = z.array(
    z.object({
      ...keys,
      per_second: z.number().nullable(),
      open_watches: z.int().nullable(),
      estimated: z.boolean().describe('whether the number comes from a sample'),
    }),
  );
  const client = z.object({
    ...name,
    apis: z.array(z.string()),
    connections: z.int(),
    busiest_connection: z.string().nullable().describe('its address and port'),
    requests_per_second: z.number().nullable(),
    errors_per_second: z.number().nullable(),
    received_bytes_per_second: z.number().nullable(),
    sent_bytes_per_second: z.number().nullable(),
    p99_us: z.number().nullable().describe('rounded up by at most 9%'),
    watches: z.int(),
    leases: z.int(),
    hot_keys: hotKeys,
  });
  const request = z.object({
    ...name,
    node: z.string(),
    method: z.string(),
    keys: z.object(keys).nullable(),
    count: z.int(),
    max_us: z.number(),
    max_bytes: z.number(),
    time_ms: unixMs.describe('when the latest one ended'),
  });
  return {
    clients: z
      .array(client)
      .optional()
      .describe('highest load first; only with --view clients, like the fields below'),
    hot_keys: hotKeys.optional(),
    slow_requests: z.array(request).optional().describe('at least 100 ms or 128 KiB, newest first'),
    missing_nodes: z
      .array(z.object({ id: z.string(), reason: z.string() }))
      .optional()
      .describe('nodes whose clients are not included'),
    unattributed_leases: z.int().optional().describe('leases whose holder is not known yet'),
  };
}
