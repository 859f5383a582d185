import { MokvError } from '../../shared/errors.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { argument } from '../framework/arguments/flags.ts';
import { defineCommand, type GroupDeclaration, type Run } from '../framework/command-context.ts';
import { printNote, printResult } from '../framework/output/output.ts';

export const command: GroupDeclaration = {
  sentence: 'Show or change the cluster leader.',
  examples: ['mokv leader show', 'mokv leader transfer n2', 'mokv leader step-down'],
  subcommands: {
    show: defineCommand({
      sentence: "Print the leader's name and address, as confirmed by the leader.",
      examples: ['mokv leader show', 'mokv leader show | cut -f1'],
      exitCodes: [0, 2, 5, 6],
      schema: ({ z, addressedSchema }) => addressedSchema.extend({ term: z.number() }),
      action: showLeader,
    }),
    transfer: defineCommand({
      sentence: 'Transfer leadership, by default to the voter best fit to lead.',
      examples: ['mokv leader transfer', 'mokv leader transfer n2'],
      exitCodes: [0, 2, 3, 5, 6, 7],
      arguments: [argument('[name]', 'voter to transfer leadership to')],
      timeout: '10s',
      schema: ({ z }) => z.object({ id: z.string() }),
      action: transferLeadership,
    }),
    'step-down': defineCommand({
      sentence: 'Make the leader step down; it may be reelected.',
      examples: ['mokv leader step-down', 'mokv leader step-down && mokv wait --leader'],
      exitCodes: [0, 2, 5, 6, 7],
      schema: ({ z }) => z.object({ stepped_down: z.boolean() }),
      action: stepDown,
    }),
  },
};

async function showLeader(run: Run): Promise<void> {
  const { leaderId, leaderAddr, term } = await withDeadline(run, (client, call) =>
    client.cluster.leaderStatus(call),
  );
  await printResult(run, {
    text: `${escapeLine(leaderId)}\t${escapeLine(leaderAddr)}`,
    record: { id: leaderId, addr: leaderAddr, term },
  });
}

async function transferLeadership(run: Run, target?: string): Promise<void> {
  const id = await withDeadline(run, ({ cluster }, call) =>
    cluster.transferLeadership(target, call).catch(async (error: unknown) => {
      const isRejected = error instanceof MokvError && error.code === 'INVALID_ARGUMENT';
      if (!isRejected || (await cluster.leaderStatus(call)).leaderId !== target) throw error;
      await printNote(run, `${target} is already the leader`);
      return target;
    }),
  );
  await printResult(run, { text: `${escapeLine(id)} leads`, record: { id } });
}

async function stepDown(run: Run): Promise<void> {
  await withDeadline(run, (client, call) => client.cluster.stepDown(call));
  await printResult(run, { text: 'OK', record: { stepped_down: true } });
}
