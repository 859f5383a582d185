import { existsSync } from 'node:fs';
import { type InvitationToken, parseInvitation } from '../../../api/invitation-token.ts';
import { readContexts } from '../../../client/contexts/context-file.ts';
import type { SavedContexts } from '../../../client/contexts/parse-contexts.ts';
import type { ConfigInput } from '../../../node/config/config-source.ts';
import { readManagedFile } from '../../../node/config/managed-file.ts';
import {
  checkJoin,
  type JoinInput,
  joinCluster,
} from '../../../node/start/joining/join-cluster.ts';
import {
  type ConfigLoader,
  loadExplicitConfig,
} from '../../../node/start/joining/joiner-config.ts';
import { readLineBatches } from '../../../shared/files/input.ts';
import { parseEnvelope } from '../../../shared/text/envelope.ts';
import { invitationPrefix } from '../../../shared/text/secret-text.ts';
import { openInput, readDocument } from '../../framework/arguments/read-input.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { printWarning, writeLines } from '../../framework/output/output.ts';
import { withStatusLine } from '../../framework/output/progress.ts';
import { checkConfig, printConfig } from './check-config.ts';
import { loadNodeConfig } from './node-config.ts';

export interface JoinOption {
  /** The flag or variable, for messages. */
  readonly name: string;
  readonly value: string;
}

type Flags = ConfigInput['flags'];

/** Implements --join, up to the point where the node can start normally. Resolves with notes for the operator. */
export async function join(
  run: LocalRun,
  flags: Flags,
  option: JoinOption,
  dropPrivileges?: (certDir: string) => void,
): Promise<string[]> {
  const input = await readInput(run, flags, option);
  if (input === undefined) return [];
  const { current, contexts } = await readSavedContexts(run);
  // Not earlier, because only root may be able to read the invitation's file.
  dropPrivileges?.((await loadExplicitConfig(input.load)).values['cert-dir']);
  const moved = await withStatusLine(run, 'redeeming the invitation', () => joinCluster(input));
  if (moved === undefined) return [];
  const { clusterId } = input.token;
  const notes = [
    `received the files of cluster ${clusterId}; later starts do not need ${option.name}`,
  ];
  if (moved.length > 0) notes.push(`the previous files were moved to ${moved.join(' and ')}`);
  if (current !== undefined && contexts[current]?.cluster !== clusterId)
    notes.push(
      `mokv commands on this machine still use the saved context "${current}", not this node`,
    );
  return notes;
}

/** Implements --check-config with --join. */
export async function checkJoinConfig(
  run: LocalRun,
  flags: Flags,
  option: JoinOption,
): Promise<void> {
  const input = await readInput(run, flags, option);
  const loaded = input && (await checkJoin(input));
  if (!input || !loaded) return checkConfig(run, await loadNodeConfig(run, flags));
  await printConfig(run, loaded);
  if (run.options.quiet) return;
  await writeLines(run.stderr, [
    `would join cluster ${input.token.clusterId} at startup; no member was contacted`,
  ]);
}

/** Resolves with undefined if the invitation's file was deleted after the node joined. */
async function readInput(
  run: LocalRun,
  flags: Flags,
  option: JoinOption,
): Promise<JoinInput | undefined> {
  const load: ConfigLoader = (managedFile) => loadNodeConfig(run, flags, managedFile);
  const file = fileOf(run, option);
  if (file !== undefined && !existsSync(file)) {
    const { values } = await loadExplicitConfig(load);
    if ((await readManagedFile(values['cert-dir']))?.invitation !== undefined) {
      await printWarning(
        run,
        `${file} does not exist; ignoring ${option.name}, because this node has joined before`,
      );
      return undefined;
    }
  }
  const token = await readToken(run, option, file);
  const uses = Object.entries((await readSavedContexts(run)).contexts).flatMap(
    ([name, { cacert, cert, key }]) =>
      [cacert, cert, key].flatMap((path) => (path === undefined ? [] : [[path, name] as const])),
  );
  return { token, load, signal: run.signal, contextsByFile: new Map(uses) };
}

/** Expands ~ as well, which shells leave alone after an @. */
function fileOf(
  { environment: { home = '~' } }: LocalRun,
  { value }: JoinOption,
): string | undefined {
  return value.startsWith('@') ? value.slice(1).replace(/^~(?=\/)/, () => home) : undefined;
}

async function readToken(
  run: LocalRun,
  { name, value }: JoinOption,
  file: string | undefined,
): Promise<InvitationToken> {
  if (file !== undefined) return parseInvitation(await readDocument(run, file), file);
  if (value !== '-') return parseInvitation(value, `the value of ${name}`);
  return parseInvitation(
    await (run.stdin.isTTY ? readPasted(run) : readDocument(run, '-')),
    'the input',
  );
}

/** Reads until the token is complete or a line is empty, so that the user need not press Ctrl-D. */
async function readPasted(run: LocalRun): Promise<string> {
  await writeLines(run.stderr, ['Paste the invitation, followed by an empty line:']);
  let text = '';
  for await (const lines of readLineBatches(openInput(run, '-'))) {
    text += lines.join('');
    if (/\n\s*\n$/.test(text) || Buffer.isBuffer(parseEnvelope(invitationPrefix, text))) break;
  }
  return text;
}

/** An unusable contexts file must not keep a node from joining. */
function readSavedContexts({ environment }: LocalRun): Promise<SavedContexts> {
  return readContexts(environment).catch(() => ({ contexts: {} }));
}
