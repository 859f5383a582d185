import type { Shape } from '../systems/system.ts';

/** One scenario at one load. */
export interface Cell extends Shape {
  readonly scenario: string;
  readonly valueBytes: number;
  readonly inFlight: number;
  /** mokv's rate is to be so many times etcd's, with a p99 that is not above etcd's. */
  readonly aim: number | undefined;
}

const plain = { nodes: 3, security: 'plain' } as const;
const tls = { nodes: 3, security: 'TLS' } as const;
const single = { nodes: 1, security: 'plain' } as const;

const largeAims = { 16: 1.5, 128: 1.5 };
const none = undefined;

/** Everything that is measured, in the order of the report. */
export const cells: readonly Cell[] = [
  ...row('set', [plain, tls], 128, { 1: 1.2, 16: 2.5, 128: 4, 512: 4 }),
  ...row('set', [single], 128, { 1: 1.2, 16: 2, 128: 3, 512: 3 }),
  ...row('get', [plain, tls], 128, { 1: 2, 16: 4, 128: 4, 512: 4 }),
  ...row('set', [plain, tls, single], 4096, largeAims),
  ...row('get', [plain, tls], 4096, largeAims),
  ...row('pipeline', [plain, tls], 128, { 16: 3 }),
  ...row('follower', [tls], 128, { 1: none, 128: none }),
  // mokv lets a user have four ranges under way.
  ...row('range', [tls], 128, { 4: none }),
  ...row('watch', [tls], 128, { 1: none }),
  ...row('etcd-put', [tls], 128, { 1: none, 128: none }),
  ...row('etcd-range', [tls], 128, { 128: none }),
  ...row('etcd-txn', [tls], 128, { 128: none }),
];

/** `mokv get` is to take at most so many times what `node -e 0` takes. */
export const commandAim = 2.2;

/** @param aims for each number in flight */
function row(
  scenario: string,
  shapes: readonly Shape[],
  valueBytes: number,
  aims: Readonly<Record<number, number | undefined>>,
): Cell[] {
  return shapes.flatMap((shape) =>
    Object.entries(aims).map(([inFlight, aim]) => ({
      ...{ scenario, ...shape, valueBytes },
      ...{ inFlight: Number(inFlight), aim },
    })),
  );
}
