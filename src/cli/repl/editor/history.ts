import { appendFile, chmod } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makePrivateDirectory, writeNewFile } from '../../../pki/private-file.ts';
import { ignoreMissingFile, rethrowFileError } from '../../../shared/files/file-error.ts';
import { followLinks } from '../../../shared/files/follow-links.ts';
import { checkPrivateDirectory } from '../../../shared/files/private-mode.ts';
import { readSmallFile } from '../../../shared/files/small-file.ts';
import { isStream } from '../../../shared/files/stream-file.ts';
import { Secrets } from '../../../shared/guards/secrets.ts';
import { hasSecret } from '../../../shared/text/secret-text.ts';
import { joinLines, splitText, trySplitTyped } from '../../../terminal/shell-words.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
import { type Place, writesClusterSecret, writesSecret } from './secret-lines.ts';

const limits = {
  entriesMax: 1000,
  /** Maximum length of an entry in the history file. Longer entries are kept in memory only. */
  savedEntryChars: 10_000,
  fileBytesMax: 64 * 1024 * 1024,
} as const;

/** Command history, kept in memory and in a file that only its owner can read. Lines with secrets are not saved. */
export class History {
  readonly #path: string | undefined;
  readonly #place: Place;
  readonly #entries: string[];
  /** Entries that write a secret of the cluster, or may turn out to. */
  readonly #hidden = new Set<string>();

  private constructor(path: string | undefined, place: Place, entries: string[]) {
    this.#path = path;
    this.#place = place;
    this.#entries = entries;
  }

  /**
   * Loads the history file, or creates an in-memory history if `path` is undefined or a stream such as /dev/null. Rejects
   * with a FILE_PERMISSION, CONFIG or DISK error.
   */
  static async open(path: string | undefined, commands: Place['commands'] = []): Promise<History> {
    const place = { commands };
    if (path === undefined || (await isStream(path))) return new History(undefined, place, []);
    await checkPrivateDirectory(dirname(path));
    await makePrivateDirectory(dirname(path));
    const entries = await readEntries(path, place).catch(rethrowFileError('read', path));
    return new History(path, place, entries.reverse().slice(0, limits.entriesMax));
  }

  /** History entries, newest first. */
  get entries(): readonly string[] {
    return this.#entries;
  }

  /** Returns the rest of the newest entry that starts with `text`, except for secrets and multiline entries. */
  suggest(text: string): string {
    const isMatch = (entry: string): boolean =>
      entry.startsWith(text) &&
      !/\p{Cc}/u.test(entry) &&
      !this.#hidden.has(entry) &&
      mayBeSaved(this.#place, entry);
    return text === '' ? '' : (this.#entries.find(isMatch)?.slice(text.length) ?? '');
  }

  /**
   * Adds an entry. The file has one entry per line, so a multiline entry is joined there. With the `context`
   * in which the line is about to run, the cluster's guards and the current folder count too.
   */
  async add(text: string, context?: CommandContext): Promise<void> {
    const entry = toSingleLine(text);
    if (entry.trim() === '' || text === this.#entries[0]) return;
    this.#entries.unshift(text);
    for (const old of this.#entries.splice(limits.entriesMax))
      if (!this.#entries.includes(old)) this.#hidden.delete(old);
    if (!mayBeSaved(this.#place, entry)) return;
    this.#hidden.add(text);
    if (context && (await writesClusterSecret(context, entry))) return;
    this.#hidden.delete(text);
    if (this.#path === undefined) return;
    await appendFile(this.#path, `${entry}\n`, { mode: 0o600 }).catch(
      rethrowFileError('write', this.#path),
    );
  }
}

/** Returns the history file's path, or undefined if history is not saved. */
export function historyPath(environment: Environment): string | undefined {
  const { historyFile, stateHome, home } = environment;
  if (historyFile !== undefined) return historyFile === '/dev/null' ? undefined : historyFile;
  const directory = stateHome ?? (home === undefined ? undefined : join(home, '.local', 'state'));
  return directory === undefined ? undefined : join(directory, 'mokv', 'history');
}

/**
 * Reads the entries, oldest first. Trims a file that exceeds twice the entry limit, and removes stored entries that
 * contain secrets.
 */
async function readEntries(path: string, place: Place): Promise<string[]> {
  const file = await readSmallFile(path, { bytesMax: limits.fileBytesMax }).catch(
    ignoreMissingFile,
  );
  if (file === undefined) return [];
  if ((file.stats.mode & 0o077) !== 0) await chmod(path, 0o600);
  const saved = `${file.bytes}`.split('\n').filter((line) => line !== '');
  const entries = saved.filter((entry) => mayBeSaved(place, entry));
  if (entries.length === saved.length && saved.length <= 2 * limits.entriesMax) return entries;
  const kept = entries.slice(-limits.entriesMax);
  const cut = kept.map((entry) => `${entry}\n`).join('');
  await writeNewFile({
    path: await followLinks(path),
    text: cut,
    access: 'private',
    ifPresent: 'replace',
  });
  return kept;
}

function toSingleLine(text: string): string {
  if (!text.includes('\n')) return text;
  // Drop the pipe (`|`), if there is one, and everything after it. Otherwise, joining the lines would make later REPL
  // commands part of the pipe's /bin/sh command.
  const end = trySplitTyped(text).commands.flat().at(-1)?.end ?? 0;
  const start = text.startsWith(' ') ? ' ' : '';
  return `${start}${joinLines(text.slice(0, end))}`;
}

/** Lines that start with a space are not saved, as in other shells. Neither are lines that contain a secret. */
function mayBeSaved(place: Place, entry: string): boolean {
  if (/^\s/.test(entry) || entry.length > limits.savedEntryChars || hasSecret(entry)) return false;
  if (writesSecret(place, entry, Secrets.builtIn)) return false;
  return splitText(entry).commands.every((command) => {
    const words = command.map(({ value }) => value.toLowerCase());
    const isPolicy = words.join(' ').includes('acl policy set');
    return !isPolicy && !hasGossipKey(words) && !hasPassword(words);
  });
}

/**
 * Whether a command appears to contain a password. No mokv command accepts a password as an argument, but users of
 * other tools may type one out of habit.
 */
function hasPassword(words: readonly string[]): boolean {
  const flag = /^(--secret|-a|--user|--(new-user-)?pass(word)?|--?token)(=|$)/;
  const userCommand = /(^| )user (passwd \S+ [^-]|add [^-]\S*(:| [^-]))/;
  return (
    words[0] === 'auth' ||
    userCommand.test(words.join(' ')) ||
    words.some((word) => flag.test(word))
  );
}

/**
 * Whether a command contains a gossip encryption key (`gossip keys install|use|remove`). The match is loose, so that it
 * still works with flags between the words or a misspelled `gossip`.
 */
function hasGossipKey(words: readonly string[]): boolean {
  const after = words.slice(words.indexOf('keys') + 1);
  return words.includes('keys') && after.some((word) => /^(install|use|remove)$/.test(word));
}
