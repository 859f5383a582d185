import { isDeepStrictEqual } from 'node:util';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { readTextFile } from '../../../shared/files/small-file.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Logger } from '../../runtime/logger.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import { watchFiles } from './file-watcher.ts';
import type { Policy, PolicyText } from './policy.ts';
import { type AccessQuery, hasAdmin } from './policy-explanation.ts';
import { type Action, clusterObject, formatAction } from './policy-file.ts';
import {
  compileRules,
  plannedChanges,
  type RuleFiles,
  type Rules,
  readRuleFiles,
  readRules,
  writeChanges,
} from './rule-files.ts';

export interface AclText extends Omit<PolicyText, 'modelFile'> {
  /** Why the files on disk were rejected. If set, the other fields hold the active rules instead. */
  readonly refusal?: string;
}

export interface AuthorizationOptions {
  readonly files: RuleFiles;
  /** Where to save a copy of the active policy. */
  readonly copyFile?: string;
  readonly log: Logger;
  /** Called when a changed file fails to load. The previous policy stays active. */
  onReloadFailed(): void;
  /** Called when a changed file has taken effect, but not after `replace`. */
  onFilesChanged(text: AclText, before: AclText): void;
}

/** Replacement contents for the policy and model files. */
export interface NewRules {
  readonly policy: string;
  /** Undefined leaves the model file unchanged. */
  readonly model?: string | undefined;
  /** If set, `compile` also checks that the files are writable. */
  readonly checkWritable?: boolean;
}

/** Status of the active access rules. */
export interface ActiveRules {
  /** Nodes with the same rules have the same digest. */
  readonly digest: string;
  /** Why the files on disk were rejected; undefined if they are active. */
  readonly refusal: string | undefined;
  /** Whether at least one user has the admin permission. */
  readonly hasAdmin: boolean;
}

export interface Authorization {
  /** The active policy. Do not cache it: revocations must take effect immediately. */
  readonly policy: Policy;
  readonly activeRules: ActiveRules;
  readonly activeText: PolicyText;
  /** Reloads the files. On failure, rejects with CONFIG or FILE_PERMISSION and keeps the previous policy. */
  reload(): Promise<void>;
  /**
   * Returns the contents of the policy and model files, or the active rules if the files are invalid. The fallback lets
   * an operator redirect `mokv acl policy get` to the node's own policy file, which the shell truncates before the
   * command runs.
   */
  files(): Promise<AclText>;
  /** Compiles rules without activating them. Rejects with CONFIG or FILE_PERMISSION. */
  compile(rules: NewRules): Promise<Policy>;
  /**
   * Writes each file atomically and activates the new rules. The caller must have checked that `author` remains an
   * admin under them. Rejects with CONFIG or FILE_PERMISSION.
   */
  replace(rules: NewRules, author: string): Promise<void>;
  close(): void;
}

/**
 * Loads the access control files and watches them for changes.
 * @throws CONFIG if either file is unusable, because a node must not start without a policy.
 */
export async function openAuthorization(options: AuthorizationOptions): Promise<Authorization> {
  const { files, log } = options;
  const watcher = watchFiles([files.modelFile, files.policyFile], () => void onFileChange());
  /**
   * Names that count as users when checking that the policy still has an admin user: root, and anyone who has replaced
   * the policy through this node. The policy file itself does not distinguish users from roles.
   */
  const users = new Set(['root']);
  let rules = await readRules(files).catch((error: unknown) => {
    watcher.close();
    throw error;
  });
  await recordActivePolicy(options, rules);
  let refusal: string | undefined;
  let isAdministered = hasAdmin(rules.policy, users);
  if (!isAdministered) {
    log.warn(files, 'nobody may admin the cluster: its members and rules cannot be changed by RPC');
  }
  const readNextRules = async (): Promise<Rules> => {
    const text = await readRuleFiles(files);
    if (isDeepStrictEqual(text, rules.text)) return rules;
    const next = await compileRules(text, rules.text.policy);
    if (!isAdministered || hasAdmin(next.policy, users, rules.policy)) return next;
    throw noAdminError(files.policyFile);
  };
  /** Reloads the rules from disk. `written` is the new text if this node has just written the files itself. */
  const reloadRules = async (written?: PolicyText) => {
    const before = rules;
    rules = await readNextRules().catch((error: unknown) => {
      refusal = messageOf(error);
      throw error;
    });
    refusal = undefined;
    isAdministered ||= hasAdmin(rules.policy, users, before.policy);
    await recordActivePolicy(options, rules);
    const known = written ?? before.text;
    if (!isDeepStrictEqual(rules.text, known)) options.onFilesChanged(rules.text, known);
    log.info(files, 'access control reloaded');
  };
  const withFileLock = <Result>(work: () => Promise<Result>) =>
    withConfigurationFile(files.policyFile, work);
  const reload = () => withFileLock(() => reloadRules());
  const onFileChange = () =>
    reload().catch((error: unknown) => {
      options.onReloadFailed();
      const hint = error instanceof MokvError ? error.hint : undefined;
      log.error(
        { ...files, reason: messageOf(error), hint },
        'access control not reloaded, the old policy stays',
      );
    });
  const compile = async ({ policy, model, checkWritable }: NewRules): Promise<Rules> => {
    const text = { ...files, policy, model: model ?? (await readTextFile(files.modelFile)) };
    // Attribute errors to the submitted policy, not to this node's policy file.
    const next = await compileRules({ ...text, policyFile: 'the new policy' }, rules.text.policy);
    if (checkWritable) await plannedChanges(text);
    return { ...next, text };
  };
  return {
    get policy() {
      return rules.policy;
    },
    get activeRules() {
      return { digest: rules.policy.digest, refusal, hasAdmin: isAdministered };
    },
    get activeText() {
      return rules.text;
    },
    reload,
    files: () =>
      withFileLock(readNextRules).then(
        ({ text }) => text,
        (error: unknown) => ({ ...rules.text, refusal: messageOf(error) }),
      ),
    compile: async (wanted) => (await withFileLock(() => compile(wanted))).policy,
    replace: (wanted, author) =>
      withFileLock(async () => {
        const { text } = await compile(wanted);
        await writeChanges(await plannedChanges(text));
        users.add(author);
        await reloadRules(text);
      }),
    close: () => watcher.close(),
  };
}

/** Logs policy warnings and saves a copy of the newly active policy. Never rejects. */
async function recordActivePolicy(
  { log, copyFile }: AuthorizationOptions,
  { policy, text }: Rules,
): Promise<void> {
  for (const warning of policy.file.warnings) log.warn({ warning }, 'access control policy');
  if (copyFile === undefined || (await readTextFile(copyFile).catch(() => '')) === text.policy)
    return;
  await writeChanges([{ file: copyFile, content: text.policy }]).catch((error: unknown) =>
    log.warn({ reason: messageOf(error) }, 'no copy of the policy is kept'),
  );
}

/**
 * The error for a policy without an admin. Such a policy is nearly always a mistake, and could only be corrected by
 * editing the file on each node.
 */
function noAdminError(policyFile: string): MokvError {
  return new MokvError('CONFIG', `${policyFile} would leave the cluster without an admin`, {
    hint: `add an admin rule such as "p, root, ${clusterObject}, admin" (the admin check is skipped at startup)`,
  });
}

type Subjects = Pick<Policy, 'subjects' | 'mayBeStaleFor'>;

/** Builds an error with the user, action and object, and a hint on how to grant the permission. */
export function permissionDenied(
  policy: Subjects,
  user: string,
  action: Action,
  object: string,
): MokvError {
  const isKey = action === 'produce' || action === 'consume';
  const what = isKey ? `key ${quoted(object)}` : `the ${object}`;
  return denialError(policy, { user, action, object }, what);
}

/** Like `permissionDenied`, for a method that requires the permission on at least one key. */
export function noKeyAccessError(policy: Subjects, user: string, action: Action): MokvError {
  const hint = `to grant access to all keys, add to the policy file: p, ${user}, *, ${action}`;
  return denialError(policy, { user, action, object: '' }, 'any key', hint);
}

/**
 * Builds a denial error. Uses `mokv user` terms (read, write) for cluster users and policy file terms (consume,
 * produce) for all others.
 */
export function denialError(
  policy: Subjects,
  question: AccessQuery,
  what: string,
  policyFileHint?: string,
): MokvError {
  const { user, action, object } = question;
  if (policy.mayBeStaleFor(user)) {
    const message = `this node is stale and cannot determine whether "${user}" may ${formatAction(action)} ${what}`;
    return new MokvError('UNAVAILABLE', message, {
      hint: 'try another server',
      metadata: { reason: 'behind' },
    });
  }
  const command = grantCommand(policy, question);
  const hint = command
    ? `to grant it: ${command}`
    : (policyFileHint ??
      `to grant it, add to the policy file: ${policyLine(user, action, object)}`);
  return new MokvError(
    'PERMISSION_DENIED',
    `user "${user}" may not ${command ? formatAction(action) : action} ${what}`,
    { hint },
  );
}

/**
 * Returns the command that grants the permission, or undefined if the user is not a cluster user. The key is included
 * only if it is safe to paste into a shell.
 */
export function grantCommand(
  { subjects }: Subjects,
  { user, action, object }: AccessQuery,
): string | undefined {
  const subject = subjects.get(user);
  if (subject === undefined || action === 'peer') return undefined;
  const command = `mokv ${subject.isRole ? 'role' : 'user'} grant ${user} --${formatAction(action)}`;
  if (action === 'admin' || action === 'observe') return command;
  if (!/^(?:[\w/][\w./:@=+-]{0,127})?[\w*]$/.test(object)) return `${command} PREFIX/`;
  return `${command} ${object.endsWith('*') ? `'${object}'` : object}`;
}

export function policyLine(user: string, action: Action, object: string): string {
  const plain = /^[^\s",*\p{C}]{1,128}$/u.test(object);
  return `p, ${user}, ${plain ? object : '<key or prefix*>'}, ${action}`;
}
