import { MokvError } from '../../shared/errors.ts';
import { decodeCommands } from '../kv/commands/command-codec.ts';
import { type Entry, entryTypes } from '../raft/entry.ts';
import type { Replica } from '../replica/replica.ts';
import { poll } from '../runtime/poll.ts';
import type { LogEntry, LogInspection } from '../server/administration/observation-service.ts';

export function createLogInspection(replica: Replica): LogInspection {
  return {
    hashAt: (index) => replica.hashAt(index),
    whenApplied: async (index, timeoutMs) => {
      if (await poll(timeoutMs, () => replica.summary.appliedIndex >= index || undefined)) return;
      throw notAppliedError(index, replica.summary.appliedIndex);
    },
    lastEntries: (count) => {
      const { entries, firstIndex } = replica.lastEntries(count);
      return { entries: entries.map(describeEntry), firstIndex };
    },
  };
}

function describeEntry({ index, term, type, data }: Entry): LogEntry {
  const commands = type === entryTypes.command ? decodeCommands(data).commands.length : 0;
  return { index, term, type: typeNames[type], bytes: data.length, commands };
}

const typeNames = {
  [entryTypes.command]: 'command',
  [entryTypes.noop]: 'noop',
  [entryTypes.barrier]: 'barrier',
  [entryTypes.configuration]: 'configuration',
  [entryTypes.cluster]: 'cluster',
} as const;

function notAppliedError(index: number, applied: number): MokvError {
  return new MokvError(
    'DEADLINE_EXCEEDED',
    `index ${index} is not applied yet (applied index: ${applied})`,
    {
      hint: 'the node is behind or has no leader; retry later',
    },
  );
}
