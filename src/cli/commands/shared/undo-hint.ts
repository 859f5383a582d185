import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { type Hint, sh } from '../../../shared/text/hint.ts';
import { kebabCase } from '../../../shared/text/kebab-case.ts';
import { isPasteable, quoteOrPlaceholder, shellWord } from '../../../shared/text/shell-word.ts';
import { connectionSettings, withClient } from '../../framework/arguments/connection-options.ts';
import type { Run } from '../../framework/command-context.ts';
import { writeLines } from '../../framework/output/output.ts';
import { environmentFor } from '../../repl/session/shell-environment.ts';

/** A revision that overwrote a key, or some keys with a prefix. */
type Overwrite = { readonly revision: number } & ({ key: string } | { prefix: string });

/** If a safety check has warned instead of asking, prints the command that undoes the write. */
export async function printUndoHint(run: Run, write: Overwrite): Promise<void> {
  if (!run.warnings?.length || write.revision === 0) return;
  const hint = 'key' in write ? await undoKey(run, write) : undoPrefix(run, write);
  if (hint) await writeLines(run.stderr, [`hint: to undo this write, ${hint}`]);
}

/** Selects a folder, because a revert without a selection requires read access to the whole store. */
function undoPrefix(run: Run, { revision, prefix }: Overwrite & { prefix: string }): string {
  let folder = /^.*[/:]/s.exec(prefix)?.[0] ?? prefix;
  while (!isPasteable(folder)) folder = folder.replace(/[^/:]*.$/s, '');
  const revert = sh`revert --prefix=${folder || undefined} --undo=${revision} --whole`;
  return `except for keys with a TTL or lease, run: ${commandLine(run, revert)}`;
}

/** Returns undefined if the value is the same as before, or if the user cannot read the previous one. */
async function undoKey(run: Run, { revision, key }: Overwrite & { key: string }) {
  const versions = await orFailure(
    withClient(run, (client, call) =>
      Promise.all([revision - 1, revision].map((at) => client.get(key, { ...call, revision: at }))),
    ),
  );
  const [before, after] = versions instanceof MokvError ? [] : versions;
  if (!before || !after || Buffer.compare(before.value, after.value) === 0) return undefined;
  const word = quoteOrPlaceholder(key, '');
  if (!word) return undoPrefix(run, { revision, prefix: key });
  if (![before, after].some((item) => item.expiresAtMs || item.leaseId))
    return `run: ${commandLine(run, `revert ${word} --undo ${revision}`)}`;
  // `revert` skips keys that expire. If `get` fails, --strict keeps `set` from storing its empty output.
  const guard = before.value.length > 0 ? '--strict' : '--allow-empty';
  const get = commandLine(run, `get ${word} --rev ${revision - 1} --raw`);
  const ttl = before.expiresAtMs ? ` --ttl ${Math.ceil((before.remainingMs || 1) / 1000)}s` : '';
  const lease = before.leaseId ? ` --lease ${before.leaseId}` : '';
  return `run: ${get} | ${commandLine(run, `set ${word}${ttl}${lease} --if-rev ${revision} ${guard}`)}`;
}

/** Spells out the connection, because the reader's shell may lack the variables that a script has set. */
function commandLine({ environment, options }: Run, words: Hint): string {
  const settings = environmentFor(environment, options);
  const flags = connectionSettings.flatMap((name) => {
    const value = settings[name];
    if (name === 'insecure') return value === 'true' ? '--insecure' : [];
    return value ? sh`--${kebabCase(name)}=${value}` : [];
  });
  return [shellWord(environment.program ?? 'mokv'), words, ...flags].join(' ');
}
