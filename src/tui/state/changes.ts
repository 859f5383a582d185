import type { Secrets } from '../../shared/guards/secrets.ts';
import { count } from '../../shared/text/quantity.ts';
import { joinCommands, quoteWord } from '../../terminal/shell-words.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueDiff } from '../../terminal/value-diff.ts';
import { findJsonDefect } from '../../terminal/value-lines.ts';
import type { NodeRow } from '../lists/nodes.ts';
import { type Sealed, sealLines } from '../lists/sealed.ts';

/**
 * A change triggered by a shortcut, expressed as a REPL command that the user confirms and then sees in the console.
 */
export interface Change {
  readonly title: string;
  /** The label of the confirm button. Defaults to the title's first word. */
  readonly button?: string;
  readonly command: string;
  /** The command as the console shows it, if it contains a value. */
  readonly echo?: (secrets: Secrets) => string;
  /** A read-only command that previews the change's impact. */
  readonly previewCommand?: string | undefined;
  /** The impact, if it is known without a command. */
  readonly preview?: Sealed<readonly Line[]>;
  /** The revision that the change undoes, of which it may cover only one key. */
  readonly undoes?: number;
  /** Confirms the success of a command that prints nothing. */
  readonly doneText?: string;
  /**
   * A command to add to the console history, so that the user can press Up to retry a failed save. It works from any
   * folder.
   */
  readonly retry?: string;
  /** The key to select after the change succeeds. */
  readonly selectAfter?: string | undefined;
  /**
   * Whether the command opens an editor. If so, Confirm is preselected, because nothing changes until the user saves.
   */
  readonly opensEditor?: boolean;
}

type PreviewedChange = Change & { readonly previewCommand: string };

/**
 * Builds a conditional `set` command. With `revision`, the key must still be at that revision, and its TTL is
 * preserved. Without `revision`, the key must not exist. No shell was involved, so `--` skips the checks of spelling.
 */
export function setKey(
  key: string,
  value: string,
  revision: number | undefined,
  stored?: Uint8Array,
): Change {
  const isNew = revision === undefined;
  const flags = isNew ? '--if-absent' : `--if-rev ${revision} --keep-ttl`;
  const after = Buffer.from(value);
  const commandFor = (...words: string[]): string => `set ${flags} -- ${joinCommands([words])}`;
  const defect = stored && findJsonDefect(stored, after);
  return {
    title: `${isNew ? 'Create' : 'Set'} ${key}`,
    preview: sealLines([key], (secrets) => [
      ...(defect ? [plain(`The value is no longer valid JSON: ${defect}`, 'bad')] : []),
      ...valueDiff(...secrets.maskChange(key, stored, after)),
    ]),
    command: commandFor(key, value),
    echo: (secrets) => commandFor(key, Buffer.from(secrets.mask(key, after)).toString()),
    retry: commandFor(`~/${key}`, value),
    selectAfter: isNew ? key : undefined,
  };
}

/** While values are hidden, passes -q so that `edit` does not print its diff. */
export function editKey(key: string, showsValues: boolean): Change {
  return {
    title: `Edit ${key}`,
    command: buildCommand(showsValues ? 'edit' : 'edit -q', key),
    opensEditor: true,
  };
}

export function moveKey(verb: 'copy' | 'rename', key: string, to: string): Change {
  return {
    title: `${verb === 'copy' ? 'Copy' : 'Rename'} ${key} to ${to}`,
    command: buildCommand(verb, key, to),
    selectAfter: to,
  };
}

/** `ttl` is a duration such as 30s, or `never`. */
export function expireKey(key: string, ttl: string): Change {
  const command = buildCommand(
    ttl === 'never' ? 'ttl --clear' : `ttl --set ${quoteWord(ttl)}`,
    key,
  );
  return {
    title: ttl === 'never' ? `Clear the TTL of ${key}` : `Expire ${key} in ${ttl}`,
    command,
  };
}

export function deleteKey(key: string, revision: number | undefined): Change {
  return withDryRun(`Delete ${key}`, revision ? `delete --if-rev ${revision}` : 'delete', key);
}

/** Reverts a key to revision `to`. `last` is the latest revision that the user has seen. */
export function revertKey(key: string, to: number, last: number): Change {
  const start = `revert -y -q --to ${to} --if-rev ${last}`;
  return {
    ...withDryRun(`Revert ${key} to revision ${to}`, start, key),
    doneText: `reverted ${key} to revision ${to}`,
  };
}

type KeyAt = { readonly key: string; readonly revision: number };

/** Like `revertKey`, but restores the state before `revision`, which also discards any changes up to `last`. */
export function undoChange({ key, revision }: KeyAt, last: number): Change {
  const [force, later] = last > revision ? [' --force', ' and all later changes'] : ['', ''];
  const start = `revert -y -q --undo ${revision}${force} --if-rev ${last}`;
  const what = `revision ${revision}${later} of ${key}`;
  return {
    ...withDryRun(`Undo ${what}`, start, key),
    button: 'Undo this key',
    undoes: revision,
    doneText: `undid ${what}`,
  };
}

/** Undoes the whole command that wrote `revision`. It fails if one of the keys has changed since. */
export function undoCommand(revision: number, prefix: string, keys?: number): PreviewedChange {
  const words = ['revert', '-y', '-q', '--undo', `${revision}`, '--whole'];
  const start = joinCommands([prefix === '' ? words : [...words, `--prefix=${prefix}`]]);
  const all = keys === undefined ? 'all keys' : `all ${count(keys, 'key')}`;
  const what = `the command at revision ${revision} for ${all}`;
  return { ...withDryRun(`Undo ${what}`, start), button: `Undo ${all}`, doneText: `undid ${what}` };
}

export function deleteFolder(prefix: string): Change {
  return withDryRun(
    `Delete all keys under ${prefix}`,
    joinCommands([['delete', '-y', `--prefix=${prefix}`]]),
  );
}

export function revokeLease(id: number): Change {
  const title = `Revoke lease ${id} and its keys (its holder may still be running)`;
  return { title, command: `lease revoke ${id}`, previewCommand: `lease show ${id}` };
}

/** Transfers leadership to this node or, if it is the leader, to the best other voter. */
export function transferLeadership({ id, raft }: NodeRow): Change {
  return raft === 'leader'
    ? { title: `Transfer leadership away from ${id}`, command: 'leader transfer' }
    : { title: `Transfer leadership to ${id}`, command: buildCommand('leader transfer', id) };
}

/** Returns the actions available for a node in its current state. */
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
      ? { title: `Undrain ${id}`, command: buildCommand('node undrain', id) }
      : {
          title: `Drain ${id}`,
          command: buildCommand('node drain', id),
          previewCommand: buildCommand('node ok-to-stop', id),
        },
  ];
}

function withDryRun(title: string, start: string, ...operands: readonly string[]): PreviewedChange {
  return {
    title,
    command: buildCommand(start, ...operands),
    previewCommand: buildCommand(`${start} --dry-run`, ...operands),
  };
}

/** Builds a command line, inserting `--` if an operand would be parsed as a flag or @file. */
function buildCommand(start: string, ...operands: readonly string[]): string {
  const dashes = operands.some((word) => /^[-@]/.test(word)) ? ['--'] : [];
  return operands.length === 0 ? start : `${start} ${joinCommands([[...dashes, ...operands]])}`;
}
