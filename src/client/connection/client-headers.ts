import type { OutgoingHttpHeaders } from 'node:http2';
import { basename } from 'node:path';
import { version } from '../../shared/version.ts';

const limits = {
  /** Nodes keep only the start of the header, and reject requests with very large headers. */
  programCharsMax: 80,
} as const;

/** How a client introduces itself to nodes. */
export interface Introduction {
  /** The name under which `mokv top` lists this client. Defaults to the script's file name and mokv's version. */
  readonly program?: string | undefined;
  /** Excludes this client's reads from the load that `mokv top` and `mokv status` show. Metrics still count them. */
  readonly monitoring?: boolean | undefined;
}

/** The headers that a client adds to each of its calls. */
export function clientHeaders({ program, monitoring }: Introduction): OutgoingHttpHeaders {
  const name = program ?? `${basename(process.argv[1] ?? 'node')} mokv/${version}`;
  const text = name
    .slice(0, limits.programCharsMax)
    .replace(/\p{Cc}/gu, ' ')
    .trim();
  // Node sends one byte for each character of a header, so encode it first.
  const headers = { 'user-agent': Buffer.from(text).toString('latin1') };
  return monitoring ? { ...headers, 'mokv-monitoring': 'true' } : headers;
}
