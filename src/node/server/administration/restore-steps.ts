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
import type { AccessWriter } from './access-writer.ts';

/**
 * Applies one restore command on the leader. The final command resolves with the store revision. If it replaces the
 * users, pass the version from which it was planned.
 */
export type RestoreStep = (command: Command, usersVersion?: number) => Promise<number>;

export interface RestoreTarget {
  readonly node: LocalNode;
  readonly writer: Pick<AccessWriter, 'replaceUsers'>;
}

const stepMethod = method(
  clusterService.restoreSnapshot.path,
  mokv.v1.Command,
  mokv.v1.RestoreSnapshotResponse,
);

/**
 * Returns a function that applies restore commands. The node serving the call parses the snapshot itself. If it is a
 * follower, it forwards each command to the leader on the caller's behalf.
 */
export function createRestoreStep(target: RestoreTarget, call: ServedCall): RestoreStep {
  const { leaderCalls, caller, clientRetries } = call;
  return async (command, usersVersion) => {
    // Staged keys are invisible to clients, and must be dropped even if the caller has lost access.
    const actor = command === dropStaged ? internal : caller;
    if (leaderCalls === undefined || isLeader(target.node))
      return apply(target, actor, command, usersVersion);
    const message = toCommandMessage(command);
    const { finishRestore } = message;
    if (finishRestore?.subjects)
      finishRestore.subjects = { ...finishRestore.subjects, version: usersVersion ?? 0 };
    // Don't forward the call's deadline. If the restore times out, the cleanup command that discards the partially
    // restored keys must still reach the leader.
    const options = { caller, clientRetries };
    return (await callLeader(leaderCalls, stepMethod, message, options)).revision;
  };
}

/** The leader's handler for restore steps forwarded by followers. Shares the RestoreSnapshot method path. */
export function restoreStepRpc(target: RestoreTarget): Rpc {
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
    handle: async (message, { caller }) => {
      const usersVersion = message.finishRestore?.subjects?.version;
      return { revision: await apply(target, caller, parseRestoreCommand(message), usersVersion) };
    },
  });
}

async function apply(
  { node, writer }: RestoreTarget,
  actor: Actor,
  command: Command,
  usersVersion: number | null | undefined,
): Promise<number> {
  const submit = () => propose(node, actor, command);
  // At version 0, the cluster had no credential to withdraw.
  const outcome = await (usersVersion
    ? writer.replaceUsers(actor, usersVersion, submit)
    : submit());
  return outcome.type === 'restored' ? outcome.revision : 0;
}

function parseRestoreCommand(message: mokv.v1.ICommand): Command {
  const command = parseCommandMessage(message);
  if (command.type === 'stageRestore' || command.type === 'finishRestore') return command;
  throw new MokvError('INVALID_ARGUMENT', 'expected a restore command');
}
