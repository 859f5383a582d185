import type { mokv } from '../../../api/gen/messages.js';
import { formatRtt } from '../../../shared/text/quantity.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

export const poolColumns = ['NAME', 'STATUS', 'ADDR', 'RTT', 'TAGS'] as const;

export function poolCells(member: mokv.v1.IPoolMember): string[] {
  const { name, status, addr, rttMs, tags } = member;
  const pairs = Object.entries(tags ?? {}).map(([tag, value]) => `${tag}=${value}`);
  const rtt = rttMs == null ? '-' : formatRtt(rttMs);
  return [name ?? '', status ?? '', addr ?? '', rtt, pairs.sort().join(',')];
}

export function poolRecord(member: mokv.v1.IPoolMember) {
  const { name, status, addr, rttMs, tags, incarnation } = member;
  return { name, status, addr, tags: { ...tags }, incarnation, rtt_ms: rttMs ?? null };
}

export function poolMemberSchema({ z }: SchemaParts) {
  return z.object({
    name: z.string(),
    status: z.string(),
    addr: z.string(),
    tags: z.record(z.string(), z.string()),
    incarnation: z.number(),
    rtt_ms: z.number().nullable(),
  });
}
