import type { SchemaParts } from '../../framework/output/schema-parts.ts';

/** The schema of `snapshotRecord` in tui/text/page.ts. */
export function dashboardSchema({ z, findingsSchema, stateSchema, unixMs }: SchemaParts) {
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
    keys: z.number().nullable(),
    uptime_ms: z.number().nullable(),
    certificate_expiry_ms: unixMs.nullable(),
    version: z.string().nullable(),
    ready: z.boolean().nullable(),
    drained: z.boolean().nullable(),
    state: stateSchema,
    problem: z.string().nullable(),
  });

  const event = z.object({
    time_ms: unixMs,
    seen_by: z.array(z.string()),
    type: z.string(),
    text: z.string(),
    cause: z.string().nullable(),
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
    events: z.array(event).describe('newest first, at most 15'),
    denied: z
      .array(z.enum(['cluster', 'load', 'events']))
      .describe('sections that you do not have permission to view'),
  });
}
