import { mokv } from '../../../api/gen/messages.js';
import { clusterService, method } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Command } from '../../kv/commands/command.ts';
import { parseCommandMessage } from '../../kv/commands/command-message.ts';
import { toCommandMessage } from '../../kv/commands/to-command-message.ts';
import { dropStaged } from '../../kv/staged-restore.ts';
import { type Actor, internal } from '../actor.ts';
import { callLeader, isLeader } from '../grpc/leader-calls.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { type LocalNode, propose } from '../local-node.ts';

/** Applies one restore command on the leader. The final command resolves with the store revision. */
export type RestoreStep = (command: Command) => Promise<number>;

const stepMethod = method(
  clusterService.restoreSnapshot.path,
  mokv.v1.Command,
  mokv.v1.RestoreSnapshotResponse,
);

/**
 * Returns a function that applies restore commands. The node serving the call parses the snapshot itself. If it is a
 * follower, it forwards each command to the leader on the caller's behalf.
 */
export function createRestoreStep(node: LocalNode, call: ServedCall): RestoreStep {
  const { leaderCalls, caller, clientRetries } = call;
  return async (command) => {
    // Staged keys are invisible to clients, and must be dropped even if the caller has lost access.
    const actor = command === dropStaged ? internal : caller;
    if (leaderCalls === undefined || isLeader(node)) return apply(node, actor, command);
    // Don't forward the call's deadline. If the restore times out, the cleanup command that discards the partially
    // restored keys must still reach the leader.
    const options = { caller, clientRetries };
    const step = callLeader(leaderCalls, stepMethod, toCommandMessage(command), options);
    return (await step).revision;
  };
}

/** The leader's handler for restore steps forwarded by followers. Shares the RestoreSnapshot method path. */
export function restoreStepRpc(node: LocalNode): Rpc {
  return unary({
    method: stepMethod,
    requires: { type: 'cluster', actions: ['admin'] },
    audit: {
      type: 'admin',
      objectOf: ({ finishRestore }) =>
        finishRestore
          ? { keys: finishRestore.keys ?? 0, ...(finishRestore.subjects && { with_users: true }) }
          : undefined,
    },
    handle: async (message, { caller }) => ({
      revision: await apply(node, caller, parseRestoreCommand(message)),
    }),
  });
}

async function apply(node: LocalNode, actor: Actor, command: Command): Promise<number> {
  const outcome = await propose(node, actor, command);
  return outcome.type === 'restored' ? outcome.revision : 0;
}

function parseRestoreCommand(message: mokv.v1.ICommand): Command {
  const command = parseCommandMessage(message);
  if (command.type === 'stageRestore' || command.type === 'finishRestore') return command;
  throw new MokvError('INVALID_ARGUMENT', 'expected a restore command');
}
