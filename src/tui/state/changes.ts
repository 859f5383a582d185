import { joinCommands, quoteWord } from '../../terminal/shell-words.ts';
import type { NodeRow } from '../lists/nodes.ts';

/** What a single key changes. It is a line for the shell, which the user confirms and then sees in the console. */
export interface Change {
  /** Begins with the verb for the button. */
  readonly title: string;
  readonly command: string;
  /** A line that changes nothing, and says what the change would cost. */
  readonly cost?: string | undefined;
  /** For the console's history, so that Up brings back a value that could not be set. It works in any folder. */
  readonly retry?: string;
  /** The key that is selected afterwards. */
  readonly made?: string | undefined;
  /** Nothing changes until the user saves there, so Enter alone confirms. */
  readonly opensEditor?: boolean;
}

/** With a revision the key must still have it, and keeps its time to live. Without one it must be new. */
export function setKey(key: string, value: string, revision: number | undefined): Change {
  const isNew = revision === undefined;
  const flags = isNew ? '--if-absent' : `--if-rev ${revision} --keep-ttl`;
  return {
    title: `Set ${key}`,
    command: line(`set ${flags}`, key, value),
    retry: line(`set ${flags}`, `~/${key}`, value),
    made: isNew ? key : undefined,
  };
}

export function editKey(key: string): Change {
  return { title: `Edit ${key}`, command: line('edit', key), opensEditor: true };
}

export function moveKey(verb: 'copy' | 'rename', key: string, to: string): Change {
  return {
    title: `${verb === 'copy' ? 'Copy' : 'Rename'} ${key}`,
    command: line(verb, key, to),
    made: to,
  };
}

/** `ttl` is a duration such as 30s, or `never`. */
export function expireKey(key: string, ttl: string): Change {
  const command = line(ttl === 'never' ? 'ttl --clear' : `ttl --set ${quoteWord(ttl)}`, key);
  return { title: `Change the time to live of ${key}`, command };
}

export function deleteKey(key: string, revision: number | undefined): Change {
  return withDryRun(`Delete ${key}`, revision ? `delete --if-rev ${revision}` : 'delete', key);
}

/** `last` is the revision of the last change that the user has seen. The plan has values, so -q hides it with them. */
export function revertKey(key: string, to: number, last: number, showsValues: boolean): Change {
  const start = `revert -y${showsValues ? '' : ' -q'} --to ${to} --if-rev ${last}`;
  return withDryRun(`Revert ${key} to revision ${to}`, start, key);
}

export function deleteFolder(prefix: string): Change {
  return withDryRun(
    `Delete all keys below ${prefix}`,
    joinCommands([['delete', '-y', `--prefix=${prefix}`]]),
  );
}

export function revokeLease(id: number): Change {
  const title = `Revoke lease ${id} with its keys, though its holder may work on`;
  return { title, command: `lease revoke ${id}`, cost: `lease show ${id}` };
}

/** Hands leadership to this voter or, if it leads, to the voter with most of the log. */
export function transferLeadership({ id, raft }: NodeRow): Change {
  return raft === 'leader'
    ? { title: `Transfer leadership away from ${id}`, command: 'leader transfer' }
    : { title: `Transfer leadership to ${id}`, command: line('leader transfer', id) };
}

/** What can be done with a node as it is now. */
export function nodeChanges(node: NodeRow): readonly Change[] {
  const { id, raft, addr = '', drained } = node;
  if (raft === undefined)
    return addr ? [withDryRun(`Add ${id} to the cluster`, 'member add', id, addr)] : [];
  return [
    raft === 'non-voter'
      ? withDryRun(`Promote ${id} to a voter`, 'member promote', id)
      : transferLeadership(node),
    ...(raft === 'voter' ? [withDryRun(`Demote ${id} to a non-voter`, 'member demote', id)] : []),
    withDryRun(`Remove ${id} from the cluster`, 'member remove -y', id),
    drained
      ? { title: `Undrain ${id}`, command: line('node undrain', id) }
      : {
          title: `Drain ${id}`,
          command: line('node drain', id),
          cost: line('node ok-to-stop', id),
        },
  ];
}

function withDryRun(title: string, start: string, ...operands: readonly string[]): Change {
  return {
    title,
    command: line(start, ...operands),
    cost: line(`${start} --dry-run`, ...operands),
  };
}

/** After `--`, no operand is taken for a flag or a file. */
function line(start: string, ...operands: readonly string[]): string {
  const dashes = operands.some((word) => /^[-@]/.test(word)) ? ['--'] : [];
  return operands.length === 0 ? start : `${start} ${joinCommands([[...dashes, ...operands]])}`;
}
