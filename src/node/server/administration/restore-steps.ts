import { mokv } from '../../../api/gen/messages.js';
import { clusterService, method } from '../../../api/services.ts';
import { notLeader } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { bytesOf } from '../../../shared/keys/byte-string.ts';
import type { Command } from '../../kv/commands/command.ts';
import { loggedCommand, messageOfCommand } from '../../kv/commands/command-message.ts';
import { callLeader, isLeader } from '../grpc/leader-calls.ts';
import { type Rpc, type ServedCall, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';

/** Has the leader apply a command of a restore. Resolves with the revision of the store, if that is the last one. */
export type RestoreStep = (command: Command) => Promise<number>;

const stepMethod = method(
  clusterService.restoreSnapshot.path,
  mokv.v1.Command,
  mokv.v1.RestoreSnapshotResponse,
);

/** The node that has the call reads the snapshot, and a follower forwards each command in the name of the caller. */
export function restoreStepOf(node: LocalNode, call: ServedCall): RestoreStep {
  const { leaderCalls, identity, repeatsItself } = call;
  return async (command) => {
    if (leaderCalls === undefined || isLeader(node)) return apply(node, command);
    // Not with the deadline of the call: its staged keys are dropped after that, too.
    const options = { identity, repeatsItself };
    const step = callLeader(leaderCalls, stepMethod, messageOfCommand(command), options);
    const { revision } = await step.catch((error: unknown) => {
      // A leader of 0.2.0 takes no such step.
      const isOld = error instanceof MokvError && error.code === 'UNIMPLEMENTED';
      throw isOld ? notLeader(node.leader) : error;
    });
    return revision;
  };
}

/** What the leader serves to other nodes in place of RestoreSnapshot. */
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
    handle: async (message) => ({ revision: await apply(node, commandOf(message)) }),
  });
}

async function apply(node: LocalNode, command: Command): Promise<number> {
  const outcome = await node.propose(command);
  return outcome.type === 'restored' ? outcome.revision : 0;
}

function commandOf(message: mokv.v1.ICommand): Command {
  const command = loggedCommand(message);
  if (command.type === 'finishRestore') return command;
  if (command.type === 'stageRestore') {
    const keys = command.keys.map((staged) => ({ ...staged, value: bytesOf(staged.value) }));
    return { ...command, keys };
  }
  throw new MokvError('INVALID_ARGUMENT', 'a command that is not of a restore');
}
