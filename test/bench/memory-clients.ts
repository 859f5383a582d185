// A child process of memory.ts that runs a watcher fleet, a connection flood or the probe. See
// memory/client-process.ts.
import { createInterface } from 'node:readline';
import { messageOf } from '../../src/shared/errors.ts';
import { flood } from './memory/flood.ts';
import { Probe } from './memory/probe.ts';
import { type FleetPlan, WatchingFleet } from './memory/watching-fleet.ts';

const [, , home = ''] = process.argv;
const fleet = new WatchingFleet(home);
const probe = new Probe(home);

const orders = {
  startProbe: (endpoints: string) => probe.start(endpoints),
  latenciesSince: (unixMs: number) => probe.latenciesSince(unixMs),
  checkProbe: (_: undefined) => probe.check(),
  openFleet: (plan: FleetPlan) => fleet.open(plan),
  checkFleet: (value: string) => fleet.check(value),
  flood: (plan: Parameters<typeof flood>[1]) => flood(home, plan),
};

export type Orders = typeof orders;

export interface Order {
  readonly id: number;
  readonly name: keyof Orders;
  readonly argument: unknown;
}

createInterface(process.stdin)
  .on('close', () => process.exit())
  .on('line', async (line) => {
    const { id, name, argument } = JSON.parse(line) as Order;
    const answer = await Promise.resolve(orders[name](argument as never)).then(
      (result) => ({ result }),
      (error) => ({ error: messageOf(error) }),
    );
    process.stdout.write(`${JSON.stringify({ id, ...answer })}\n`);
  });
