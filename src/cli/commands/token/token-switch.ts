import { MokvError } from '../../../shared/errors.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { flag } from '../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { printResult, printWarning } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { callEveryNode, failuresOf, printOutcomes, successesOf } from '../shared/call-nodes.ts';
import { printWarnings } from '../shared/users/subject-output.ts';

const limits = {
  /** A node that is down must not hold up the change. */
  responseTimeoutMs: 2000,
} as const;

const shared = {
  exitCodes: [0, 2, 4, 5, 6, 7],
  notes: 'Takes effect without a restart, except on nodes that set client-auth.',
  schema: ({ z }: SchemaParts) =>
    z.object({
      enabled: z.boolean(),
      overridden_on: z.array(z.string()).describe('nodes whose client-auth setting differs'),
      unchecked: z.array(z.string()).describe('nodes that did not respond'),
    }),
} as const;

export const switchCommands = {
  enable: defineCommand({
    ...shared,
    sentence: 'Accept tokens and passwords on all nodes.',
    examples: ['mokv token enable'],
    action: (run) => switchTokens(run, { enabled: true }),
  }),
  disable: defineCommand({
    ...shared,
    sentence: 'Stop accepting tokens and passwords, and close their connections.',
    examples: ['mokv token disable'],
    flags: [flag('--force', 'disable tokens even if you are using one')],
    action: (run) => switchTokens(run, { enabled: false, force: run.options.force === true }),
  }),
  status: defineCommand({
    sentence: 'Show whether each node accepts tokens and passwords.',
    examples: ['mokv token status'],
    exitCodes: [0, 2, 5, 6],
    schema: (parts) =>
      parts.nodesSchemas({
        enabled: parts.z.boolean().optional(),
        configured: parts.z
          .boolean()
          .optional()
          .describe("whether the node's client-auth setting decides"),
      }),
    action: printStatus,
  }),
};

function stateText(enabled: boolean): string {
  return enabled ? 'enabled' : 'disabled';
}

async function printStatus(run: Run): Promise<void> {
  const outcomes = await callEveryNode(run, async ({ access }, call) => {
    const { takesTokens: enabled, hasClientAuth } = await access.whoAmI(call);
    const configured = hasClientAuth ?? false;
    const text = `${stateText(enabled)}${configured ? ' by client-auth' : ''}`;
    return { text, record: { enabled, configured } };
  });
  await printOutcomes(run, outcomes);
}

async function switchTokens(
  run: Run,
  change: { readonly enabled: boolean; readonly force?: boolean },
): Promise<void> {
  const { enabled } = change;
  // Ask the nodes first, because the change may lock the caller out.
  const outcomes = await callEveryNode(run, ({ access }, call) =>
    access.whoAmI({ ...call, perfDeadline: performance.now() + limits.responseTimeoutMs }),
  );
  const overridden = successesOf(outcomes)
    .filter(({ answer }) => answer.hasClientAuth)
    .flatMap(({ id, answer }) => (answer.takesTokens === enabled ? [] : id));
  const names = overridden.join(', ');
  const conflict = `the client-auth setting keeps tokens ${stateText(!enabled)} on ${names}`;
  const fix = `remove client-auth from the flags, config file or managed.yaml on ${names} and restart`;
  if (names && overridden.length === outcomes.length)
    throw new MokvError('CONDITION_FAILED', conflict, { hint: `${fix}, then retry` });

  const { warnings } = await withDeadline(run, ({ access }, call) =>
    access.setTokenAuth(change, call),
  );
  const unchecked = failuresOf(outcomes);
  await printResult(run, {
    lines: [`OK tokens and passwords are ${stateText(enabled)}${names && `, except on ${names}`}`],
    record: { enabled, overridden_on: overridden, unchecked: unchecked.map(({ id }) => id) },
  });
  if (names) await printWarning(run, conflict, fix);
  await printWarnings(run, [
    ...warnings,
    ...unchecked.map(
      ({ id, failure }) => `cannot check whether ${id} sets client-auth: ${failure.message}`,
    ),
  ]);
}
