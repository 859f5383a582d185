import type { mokv } from '../../../api/gen/messages.js';
import { formatTime } from '../../../shared/text/quantity.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { listFormats, printListing } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

export const revocationsCommand = defineCommand({
  sentence: 'List the certificates that are revoked in the cluster.',
  examples: ['mokv cert revocations'],
  exitCodes: [0, 2, 5, 6],
  notes:
    'The serial "all" stands for the certificates issued to the user until then.\nExpired certificates and CRLs are not listed.',
  formats: listFormats,
  schema: (parts) => parts.listSchemas('revocations', revocationSchema(parts)),
  action: listRevocations,
});

async function listRevocations(run: Run): Promise<void> {
  const { revocations } = await withClient(run, ({ access }, call) => access.listRevocations(call));
  await printListing(run, {
    items: revocations.map(revocationRecord),
    columns: ['SERIAL', 'USER', 'REVOKED', 'EXPIRES'],
    cells: ({ serial, user, revoked_ms, expires_ms }) => [
      serial ?? 'all',
      user ?? '-',
      formatTime(revoked_ms),
      expires_ms === null ? '-' : formatTime(expires_ms),
    ],
    document: (records) => ({ revocations: records }),
  });
}

export interface RevocationRecord {
  readonly serial: string | null;
  readonly user: string | null;
  readonly revoked_ms: number;
  readonly expires_ms: number | null;
}

export function revocationRecord({
  serial,
  user,
  revokedMs,
  expiresMs,
}: mokv.v1.IRevocation): RevocationRecord {
  return {
    serial: serial || null,
    user: user || null,
    revoked_ms: revokedMs ?? 0,
    expires_ms: expiresMs || null,
  };
}

export function revocationSchema({ z }: SchemaParts) {
  return z.object({
    serial: z
      .string()
      .nullable()
      .describe('null for all certificates issued to the user until revoked_ms'),
    user: z.string().nullable().describe('null if unknown'),
    revoked_ms: z.int(),
    expires_ms: z.int().nullable().describe('null if unknown'),
  });
}
