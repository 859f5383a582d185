import { isDeepStrictEqual } from 'node:util';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Logger } from '../../runtime/logger.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import { watchFiles } from './file-watcher.ts';
import type { Policy, PolicyText } from './policy.ts';
import { hasAdmin, type Question } from './policy-explanation.ts';
import { type Action, clusterObject, wordOf } from './policy-file.ts';
import {
  compileRules,
  plannedChanges,
  type RuleFiles,
  type Rules,
  readRuleFiles,
  readRules,
  readText,
  writeChanges,
} from './rule-files.ts';

export interface AclText extends Omit<PolicyText, 'modelFile'> {
  /** Why the files cannot be used, if so. The texts are then those in force. */
  readonly refusal?: string;
}

export interface AuthorizationOptions {
  readonly files: RuleFiles;
  /** A file that gets a copy of each policy in force. */
  readonly copyFile?: string;
  readonly log: Logger;
  /** Called when a changed file could not be used. The earlier policy stays in force. */
  onReloadFailed(): void;
  /** Called when a changed file has taken effect, but not after `replace`. */
  onFilesChanged(text: AclText, before: AclText): void;
}

/** Rules that are to replace those of the files. */
export interface NewRules {
  readonly policy: string;
  /** Undefined if the model file stays as it is. */
  readonly model?: string | undefined;
  /** Makes `compile` refuse the rules if the files could not take them. */
  readonly isToBeWritten?: boolean;
}

/** The access rules in force, as the node reports them. */
export interface RulesInForce {
  /** Nodes with the same rules have the same digest. */
  readonly digest: string;
  /** Why the present files are not in force; undefined when they are. */
  readonly refusal: string | undefined;
  /** Whether anybody may administer the cluster. */
  readonly hasAdmin: boolean;
}

export interface Authorization {
  /** The policy in force. Read it again for each decision, so that a revoked right ends at once. */
  readonly policy: Policy;
  readonly inForce: RulesInForce;
  /** Reads the files again. Rejects with CONFIG or FILE_PERMISSION; the earlier policy then stays in force. */
  reload(): Promise<void>;
  /**
   * The current content of the files, or the rules in force if the node refuses that content. So the shell, which empties
   * the file for `mokv acl policy get > policy.csv`, gets the policy back into it.
   */
  files(): Promise<AclText>;
  /** Compiles rules without putting them in force. Rejects with CONFIG or FILE_PERMISSION. */
  compile(rules: NewRules): Promise<Policy>;
  /**
   * Writes the rules to the files, each of them whole or not at all, and puts them in force. The caller has checked
   * that `author` may still administer the cluster under them. Rejects with CONFIG or FILE_PERMISSION.
   */
  replace(rules: NewRules, author: string): Promise<void>;
  close(): void;
}

/**
 * Loads the access control files and follows their changes. @throws CONFIG if either file cannot be used, because a
 * node without a policy must not start.
 */
export async function openAuthorization(options: AuthorizationOptions): Promise<Authorization> {
  const { files, log } = options;
  const watcher = watchFiles([files.modelFile, files.policyFile], () => void followChange());
  /** Names that are certainly users, even when a role has the same name. */
  const users = new Set(['root']);
  let rules = await readRules(files).catch((error: unknown) => {
    watcher.close();
    throw error;
  });
  await record(options, rules);
  let refusal: string | undefined;
  let isAdministered = hasAdmin(rules.policy, users);
  if (!isAdministered) {
    log.warn(files, 'nobody may admin the cluster: its members and rules cannot be changed by RPC');
  }
  const readSuccessor = async (): Promise<Rules> => {
    const text = await readRuleFiles(files);
    if (isDeepStrictEqual(text, rules.text)) return rules;
    const next = await compileRules(text, rules.text.policy);
    if (!isAdministered || hasAdmin(next.policy, users, rules.policy)) return next;
    throw withoutAdmin(files.policyFile);
  };
  /** `written` is what this node has just put into the files. */
  const readAgain = async (written?: PolicyText) => {
    const before = rules;
    rules = await readSuccessor().catch((error: unknown) => {
      refusal = messageOf(error);
      throw error;
    });
    refusal = undefined;
    isAdministered ||= hasAdmin(rules.policy, users, before.policy);
    await record(options, rules);
    const known = written ?? before.text;
    if (!isDeepStrictEqual(rules.text, known)) options.onFilesChanged(rules.text, known);
    log.info(files, 'access control reloaded');
  };
  const turn = <Result>(work: () => Promise<Result>) =>
    withConfigurationFile(files.policyFile, work);
  const reload = () => turn(() => readAgain());
  const followChange = () =>
    reload().catch((error: unknown) => {
      options.onReloadFailed();
      const hint = error instanceof MokvError ? error.hint : undefined;
      log.error(
        { ...files, reason: messageOf(error), hint },
        'access control not reloaded, the old policy stays',
      );
    });
  const compile = async ({ policy, model, isToBeWritten }: NewRules): Promise<Rules> => {
    const text = { ...files, policy, model: model ?? (await readText(files.modelFile)) };
    // A mistake is not in the file of this node.
    const next = await compileRules({ ...text, policyFile: 'the new policy' }, rules.text.policy);
    if (isToBeWritten) await plannedChanges(text);
    return { ...next, text };
  };
  return {
    get policy() {
      return rules.policy;
    },
    get inForce() {
      return { digest: rules.policy.digest, refusal, hasAdmin: isAdministered };
    },
    reload,
    files: () =>
      turn(readSuccessor).then(
        ({ text }) => text,
        (error: unknown) => ({ ...rules.text, refusal: messageOf(error) }),
      ),
    compile: async (wanted) => (await turn(() => compile(wanted))).policy,
    replace: (wanted, author) =>
      turn(async () => {
        const { text } = await compile(wanted);
        await writeChanges(await plannedChanges(text));
        users.add(author);
        await readAgain(text);
      }),
    close: () => watcher.close(),
  };
}

/** Logs what is odd about rules that have taken effect, and keeps the copy. It never rejects. */
async function record(
  { log, copyFile }: AuthorizationOptions,
  { policy, text }: Rules,
): Promise<void> {
  for (const warning of policy.file.warnings) log.warn({ warning }, 'access control policy');
  if (copyFile === undefined || (await readText(copyFile).catch(() => '')) === text.policy) return;
  await writeChanges([{ file: copyFile, content: text.policy }]).catch((error: unknown) =>
    log.warn({ reason: messageOf(error) }, 'no copy of the policy is kept'),
  );
}

/** A policy without an admin is nearly always a mistake, and could only be corrected by hand on each node. */
function withoutAdmin(policyFile: string): MokvError {
  return new MokvError('CONFIG', `${policyFile} leaves nobody who may admin the cluster`, {
    hint: `add a line such as: p, root, ${clusterObject}, admin; a node that starts takes the file as it is`,
  });
}

type Subjects = Pick<Policy, 'subjects' | 'isInDoubt'>;

/** The error names the user, the action and the object, and what would grant the right. */
export function permissionDenied(
  policy: Subjects,
  user: string,
  action: Action,
  object: string,
): MokvError {
  const isKey = action === 'produce' || action === 'consume';
  const what = isKey ? `key ${quoted(object)}` : `the ${object}`;
  return denial(policy, { user, action, object }, what);
}

/** Like permissionDenied, for a method that needs the right on any one key. */
export function noKeyAllowed(policy: Subjects, user: string, action: Action): MokvError {
  const hint = `to grant all keys, add to the policy file: p, ${user}, *, ${action}`;
  return denial(policy, { user, action, object: '' }, 'any key', hint);
}

/** A user of the cluster hears the words of `mokv user`, and any other those of the policy file. */
export function denial(
  policy: Subjects,
  question: Question,
  what: string,
  hintOfFile?: string,
): MokvError {
  const { user, action, object } = question;
  if (policy.isInDoubt(user)) {
    const message = `this node is out of touch, and cannot tell whether "${user}" may ${wordOf(action)} ${what}`;
    return new MokvError('UNAVAILABLE', message, {
      hint: 'ask another server',
      metadata: { reason: 'behind' },
    });
  }
  const command = grantCommand(policy, question);
  const hint = command
    ? `to grant it: ${command}`
    : (hintOfFile ?? `to grant it, add to the policy file: ${policyLine(user, action, object)}`);
  return new MokvError(
    'PERMISSION_DENIED',
    `user "${user}" may not ${command ? wordOf(action) : action} ${what}`,
    { hint },
  );
}

/** Undefined unless the user is one of the cluster. It names only a key that is safe to paste into a shell. */
export function grantCommand(
  { subjects }: Subjects,
  { user, action, object }: Question,
): string | undefined {
  const subject = subjects.get(user);
  if (subject === undefined || action === 'peer') return undefined;
  const command = `mokv ${subject.isRole ? 'role' : 'user'} grant ${user} --${wordOf(action)}`;
  if (action === 'admin' || action === 'observe') return command;
  if (!/^(?:[\w/][\w./:@=+-]{0,127})?[\w*]$/.test(object)) return `${command} PREFIX/`;
  return `${command} ${object.endsWith('*') ? `'${object}'` : object}`;
}

export function policyLine(user: string, action: Action, object: string): string {
  const plain = /^[^\s",*\p{C}]{1,128}$/u.test(object);
  return `p, ${user}, ${plain ? object : '<key or prefix*>'}, ${action}`;
}
