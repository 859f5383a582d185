import type { Shape } from '../systems/system.ts';

/** One benchmark case: a scenario with a given cluster shape, value size and concurrency. */
export interface Cell extends Shape {
  readonly scenario: string;
  readonly valueBytes: number;
  readonly inFlight: number;
}

const plain = { nodes: 3, security: 'plain' } as const;
const tls = { nodes: 3, security: 'TLS' } as const;
const single = { nodes: 1, security: 'plain' } as const;

/** All benchmark cases, in report order. */
export const cells: readonly Cell[] = [
  ...row('set', [plain, tls, single], 128, [1, 16, 128, 512]),
  ...row('get', [plain, tls], 128, [1, 16, 128, 512]),
  ...row('set', [plain, tls, single], 4096, [16, 128]),
  ...row('get', [plain, tls], 4096, [16, 128]),
  ...row('pipeline', [plain, tls], 128, [16]),
  ...row('follower', [tls], 128, [1, 128]),
  // mokv allows four concurrent ranges per user.
  ...row('range', [tls], 128, [4]),
  ...row('watch', [tls], 128, [1]),
  ...row('etcd-put', [tls], 128, [1, 128]),
  ...row('etcd-range', [tls], 128, [128]),
  ...row('etcd-pages', [tls], 128, [4]),
  ...row('etcd-pages-puts', [tls], 128, [4]),
  ...row('etcd-txn', [tls], 128, [128]),
];

/** `loads` lists the concurrency levels. */
function row(
  scenario: string,
  shapes: readonly Shape[],
  valueBytes: number,
  loads: readonly number[],
): Cell[] {
  return shapes.flatMap((shape) =>
    loads.map((inFlight) => ({ scenario, ...shape, valueBytes, inFlight })),
  );
}
