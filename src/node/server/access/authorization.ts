import { isDeepStrictEqual } from 'node:util';
import { ignoreMokvError, MokvError, messageOf } from '../../../shared/errors.ts';
import { readTextFile } from '../../../shared/files/small-file.ts';
import type { Logger } from '../../runtime/logger.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import type { Actor } from '../actor.ts';
import { type FileWatcher, watchFiles } from './file-watcher.ts';
import { compilePolicy, type Policy, type PolicyText } from './policy.ts';
import { hasAdmin } from './policy-explanation.ts';
import { clusterObject } from './policy-file.ts';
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
  /** Why the files on disk are not in use. If set, the other fields hold the active rules instead. */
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
   * admin under them. Rejects with CONFIG or FILE_PERMISSION, or if `author` is no longer authorized.
   */
  replace(rules: NewRules, author: Actor & { readonly user: string }): Promise<void>;
  /**
   * Enforces the rules immediately. They supersede what the files contain now, but not a later edit.
   * @throws CONFIG
   */
  activate(rules: Pick<PolicyText, 'policy' | 'model'>, author: string): void;
  /** Writes the rules from `activate` to the files, unless an edit has replaced them. Rejects like `replace`. */
  save(): Promise<void>;
  close(): void;
}

/**
 * Loads the access control files and watches them for changes.
 * @throws CONFIG if either file is unusable, because a node must not start without a policy.
 */
export async function openAuthorization(options: AuthorizationOptions): Promise<Authorization> {
  const { modelFile, policyFile } = options.files;
  let authorization: FileAuthorization | undefined;
  const watcher = watchFiles([modelFile, policyFile], () => void authorization?.onFileChange());
  const rules = await readRules(options.files).catch((error: unknown) => {
    watcher.close();
    throw error;
  });
  authorization = new FileAuthorization(options, rules, watcher);
  await recordActivePolicy(options, rules);
  const warning = 'nobody may admin the cluster: its members and rules cannot be changed by RPC';
  if (!authorization.activeRules.hasAdmin) options.log.warn(options.files, warning);
  return authorization;
}

class FileAuthorization implements Authorization {
  readonly #options: AuthorizationOptions;
  readonly #watcher: FileWatcher;
  /**
   * Names that count as users when checking that the policy still has an admin user: root, and anyone who has replaced
   * the policy through this node. The policy file itself does not distinguish users from roles.
   */
  readonly #users = new Set(['root']);
  #rules: Rules;
  #refusal: string | undefined;
  #hasAdmin: boolean;
  /** What the files contain, while they lack the active rules. `policy` is set when they are next read. */
  #superseded: { policy?: string } | undefined;

  constructor(options: AuthorizationOptions, rules: Rules, watcher: FileWatcher) {
    this.#options = options;
    this.#watcher = watcher;
    this.#rules = rules;
    this.#hasAdmin = hasAdmin(rules.policy, this.#users);
  }

  get policy(): Policy {
    return this.#rules.policy;
  }

  get activeRules(): ActiveRules {
    return { digest: this.policy.digest, refusal: this.#refusal, hasAdmin: this.#hasAdmin };
  }

  get activeText(): PolicyText {
    return this.#rules.text;
  }

  reload(): Promise<void> {
    return this.#withLock(() => this.#reload());
  }

  onFileChange(): Promise<void> {
    const { files, log, onReloadFailed } = this.#options;
    return this.reload().catch((error: unknown) => {
      onReloadFailed();
      const hint = error instanceof MokvError ? error.hint : undefined;
      log.error(
        { ...files, reason: messageOf(error), hint },
        'access control not reloaded, the old policy stays',
      );
    });
  }

  files(): Promise<AclText> {
    const { files } = this.#options;
    return this.#withLock(async () => {
      const next = this.#rulesFor(await readRuleFiles(files));
      if (next !== this.#rules || this.#superseded === undefined) return next.text;
      return {
        ...next.text,
        refusal: `the cluster's policy is enforced, but not saved to ${files.policyFile}; see 'mokv doctor'`,
      };
    }).catch((error: unknown) => ({ ...this.activeText, refusal: messageOf(error) }));
  }

  async compile(wanted: NewRules): Promise<Policy> {
    return (await this.#withLock(() => this.#compile(wanted))).policy;
  }

  replace(wanted: NewRules, author: Parameters<Authorization['replace']>[1]): Promise<void> {
    return this.#withLock(async () => {
      const { text } = await this.#compile(wanted);
      author.reauthorize();
      await this.#write(text);
      this.#users.add(author.user);
      await this.#reload(text);
    });
  }

  activate({ policy, model }: Pick<PolicyText, 'policy' | 'model'>, author: string): void {
    const text = { ...this.#options.files, policy, model };
    const rules = { text, policy: compilePolicy(text) };
    this.#superseded = {};
    this.#users.add(author);
    this.#use(rules);
  }

  save(): Promise<void> {
    return this.#withLock(async () => {
      // The watcher may not have noticed an edit since the last attempt.
      if (this.#superseded !== undefined) await this.#load().catch(ignoreMokvError);
      if (this.#superseded === undefined) return;
      const { text } = this.#rules;
      await this.#write(text).catch(async (error: unknown) => {
        // A read-only file may differ only in comments or order.
        const onDisk = await readRules(this.#options.files).catch(ignoreMokvError);
        if (onDisk?.policy.digest !== this.policy.digest) throw error;
        this.#superseded = undefined;
      });
      await this.#reload(text);
    });
  }

  close(): void {
    this.#watcher.close();
  }

  #withLock<Result>(work: () => Promise<Result>): Promise<Result> {
    return withConfigurationFile(this.#options.files.policyFile, work);
  }

  async #compile({ policy, model, checkWritable }: NewRules): Promise<Rules> {
    const { files } = this.#options;
    const active = this.#superseded && this.activeText.model;
    const text = {
      ...files,
      policy,
      model: model ?? active ?? (await readTextFile(files.modelFile)),
    };
    // Attribute errors to the submitted policy, not to this node's policy file.
    const next = compileRules({ ...text, policyFile: 'the new policy' }, this.activeText.policy);
    if (checkWritable) await plannedChanges(text);
    return { ...next, text };
  }

  /** Rules that are activated during the write supersede it. */
  async #write(text: PolicyText): Promise<void> {
    const before = this.#superseded;
    await writeChanges(await plannedChanges(text));
    if (this.#superseded === before) this.#superseded = undefined;
  }

  async #reload(written?: PolicyText): Promise<void> {
    await this.#load(written);
    await recordActivePolicy(this.#options, this.#rules);
    this.#options.log.info(this.#options.files, 'access control reloaded');
  }

  /** `written` is the new text if this node has just written the files itself. */
  async #load(written?: PolicyText): Promise<void> {
    try {
      const text = await readRuleFiles(this.#options.files);
      const [before, next] = [this.#rules, this.#rulesFor(text)];
      this.#refusal = undefined;
      if (next === before) return;
      this.#superseded = undefined;
      this.#use(next);
      const known = written ?? before.text;
      if (!isDeepStrictEqual(text, known)) this.#options.onFilesChanged(text, known);
    } catch (error) {
      this.#refusal = messageOf(error);
      throw error;
    }
  }

  /** The rules that apply if the files contain `text`. */
  #rulesFor(text: PolicyText): Rules {
    const rules = this.#rules;
    if (this.#superseded !== undefined) this.#superseded.policy ??= text.policy;
    if (text.policy === this.#superseded?.policy || isDeepStrictEqual(text, rules.text))
      return rules;
    const next = compileRules(text, rules.text.policy);
    if (!this.#hasAdmin || hasAdmin(next.policy, this.#users, rules.policy)) return next;
    throw noAdminError(text.policyFile);
  }

  #use(rules: Rules): void {
    this.#hasAdmin ||= hasAdmin(rules.policy, this.#users, this.policy);
    this.#rules = rules;
  }
}

/** Logs policy warnings and saves a copy of the newly active policy. Never rejects. */
async function recordActivePolicy(
  { log, copyFile }: AuthorizationOptions,
  { policy, text }: Rules,
): Promise<void> {
  for (const warning of policy.file.warnings) log.warn({ warning }, 'access control policy');
  if (
    copyFile === undefined ||
    (await readTextFile(copyFile).catch(() => undefined)) === text.policy
  )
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
