import { ignoreMokvError } from '../../../shared/errors.ts';
import { Secrets } from '../../../shared/guards/secrets.ts';
import { asFolder, looksLikeFullKey, resolvePath } from '../../../terminal/key-path.ts';
import { trySplitTyped, withoutRepeat, wordsOf } from '../../../terminal/shell-words.ts';
import { commandIndex, sharedFlags } from '../../framework/arguments/command-name.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { type GivenFlag, isFlag, splitWords } from '../../framework/arguments/split-words.ts';
import { type CommandContext, findCommand } from '../../framework/command-context.ts';
import { isCd } from '../session/session.ts';

const limits = { guardsMs: 5000 } as const;

export type Place = Pick<CommandContext, 'commands' | 'folder'>;

/** Whether a line has a private key or a URL with a password, or writes a key or field that `secrets` guards. */
export function writesSecret(place: Place, line: string, secrets: Secrets): boolean {
  const commands = wordsOf(trySplitTyped(line).commands);
  const isSecret = (value: Uint8Array): boolean => secrets.mask('', value) !== value;
  const keys = writtenKeys(place, commands);
  const fields = keys.length > 0 ? commands.flatMap(fieldNames) : [];
  const texts = [...commands.flat(), ...fields.map((name) => `${name}: x`)];
  return (
    texts.some((text) => isSecret(Buffer.from(text))) ||
    [...keys, ...fields.map((name) => `.${name}`)].some((key) => secrets.hasKey(key))
  );
}

/** Returns the parts of each --field path, which may be invalid. */
function fieldNames(words: readonly string[]): string[] {
  const paths = words.filter(
    (word, at) => word.startsWith('--field=') || words[at - 1] === '--field',
  );
  // The line does not show whether an entry of a Kubernetes `env` list is a password.
  return paths.flatMap((path) => path.replace(/\benv\W\d+\W+value$/, 'password').split(/["=[\]]/));
}

/** Like `writesSecret`, with the cluster's guards. True if the line may write to another cluster, or after Ctrl-C. */
export async function writesClusterSecret(context: CommandContext, line: string): Promise<boolean> {
  const commands = wordsOf(trySplitTyped(line).commands);
  if (writtenKeys(context, commands).length === 0) return false;
  if (commands.some(mayChangeCluster)) return true;
  const run = { ...context, options: { timeout: limits.guardsMs } };
  const secrets = await withClient(run, (client, call) => client.guards.secrets(call)).catch(
    ignoreMokvError,
  );
  return context.signal.aborted || writesSecret(context, line, secrets ?? Secrets.builtIn);
}

function mayChangeCluster(words: readonly string[]): boolean {
  const { flags } = splitWords(sharedFlags(), words);
  const isConnection = ({ option }: GivenFlag): boolean =>
    option.helpGroupHeading === 'Connection:' && !/^(timeout|verbose)$/.test(option.name());
  return /^\.(context|read)$/i.test(words[0] ?? '') || flags.some(isConnection);
}

/**
 * Returns the words that may be a key followed by its value. This is loose, so that it also covers a line that fails:
 * an unknown command may be a mistyped one or another tool's, and `a=b` may be meant as a key and a value.
 */
function writtenKeys(place: Place, commands: readonly (readonly string[])[]): string[] {
  let { prefix = '', previous = '' } = place.folder ?? {};
  return commands.map(withoutRepeat).flatMap((words) => {
    const [name = '', ...rest] = words.slice(commandIndex(words));
    if (isCd(words)) {
      const path = rest.find((word) => !isFlag(word)) ?? '~';
      [prefix, previous] = [path === '-' ? previous : asFolder(resolvePath(prefix, path)), prefix];
    }
    const entry = findCommand(place, name.toLowerCase());
    if (name.startsWith('.') || (entry !== undefined && !entry.takesValue)) return [];
    const assigned = rest.flatMap((word) => /^([^-=][^=]*)=/.exec(word)?.[1] ?? []);
    const paths = [...rest.slice(0, -1), ...assigned];
    const fullKeys = paths.filter((path) => looksLikeFullKey(prefix, path));
    return [...paths.map((path) => resolvePath(prefix, path)), ...fullKeys];
  });
}
