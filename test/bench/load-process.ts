// The child process of load/load-generator.ts. Runs one load at a time against a system and replies to each command.
import { setTimeout as delay } from 'node:timers/promises';
import type { LoadCommand, Reply } from './load/load-generator.ts';
import { RunningLoad } from './load/running-load.ts';
import { scenarioOf } from './scenarios/scenarios.ts';

let running: RunningLoad | undefined;

process.on('message', async (order: LoadCommand) => process.send?.(await obey(order)));
process.on('disconnect', () => process.exit());
process.on('uncaughtException', ({ message }) => {
  process.send?.({ error: message } satisfies Reply, () => process.exit(1));
});

async function obey(order: LoadCommand): Promise<Reply> {
  if (order.type === 'begin') {
    const { plan } = order;
    const load = scenarioOf(plan.scenario).loads[plan.system];
    if (load === undefined)
      throw new Error(`${plan.system} does not support scenario "${plan.scenario}"`);
    running = new RunningLoad(plan, load);
    await running.begin();
    return {};
  }
  if (running === undefined) throw new Error('no load is running');
  if (order.type === 'end') {
    await Promise.race([running.over, delay(order.afterMs)]);
    return { measured: await running.end() };
  }
  running.meter.restart();
  return {};
}
