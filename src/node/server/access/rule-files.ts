import { access, constants, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { type Replacement, replaceFiles } from '../../../shared/files/replace-files.ts';
import { readTextFile } from '../../../shared/files/small-file.ts';
import { compilePolicy, type Policy, type PolicyText } from './policy.ts';
import { clusterObject } from './policy-file.ts';

export type RuleFiles = Pick<PolicyText, 'modelFile' | 'policyFile'>;

/** The model and policy source, and the compiled policy. */
export interface Rules {
  readonly text: PolicyText;
  readonly policy: Policy;
}

/** Reads and compiles the rules as at startup. Rejects with CONFIG or FILE_PERMISSION. */
export async function readRules(files: RuleFiles): Promise<Rules> {
  return compileRules(await readRuleFiles(files));
}

export async function readRuleFiles({ modelFile, policyFile }: RuleFiles): Promise<PolicyText> {
  const model = await readTextFile(modelFile);
  return { modelFile, policyFile, model, policy: await readTextFile(policyFile) };
}

/**
 * Compiles the rules. Throws CONFIG if the policy is empty or is the previous policy (`before`) truncated
 * mid-line, which indicates a failed copy or a full disk.
 */
export function compileRules(text: PolicyText, before = ''): Rules {
  const policy = compilePolicy(text);
  if (policy.file.rules.length === 0) {
    throw new MokvError(
      'CONFIG',
      `${text.policyFile} has no rules, so all access would be denied`,
      {
        hint: `copy the policy from a running node ('mokv acl policy get'), or start with the line: p, root, ${clusterObject}, admin`,
      },
    );
  }
  const rest = before.startsWith(text.policy) ? before.slice(text.policy.length) : '';
  if (!text.policy.endsWith('\n') && /^[^\r\n]/.test(rest)) {
    throw new MokvError(
      'CONFIG',
      `${text.policyFile} looks like a truncated copy of the active policy`,
      {
        hint: 'copy the file again, or end it with a newline if the change is intentional',
      },
    );
  }
  return { text, policy };
}

/** Path to a copy of the active policy, for manual recovery if the policy file is lost. Never loaded at startup. */
export function policyCopyPath(dataDir: string): string {
  return join(dataDir, 'last-policy.csv');
}

interface FileChange {
  readonly file: string;
  readonly content: string;
}

/** Returns the files whose contents differ from `text`. Rejects with FILE_PERMISSION if any cannot be replaced. */
export async function plannedChanges(text: PolicyText): Promise<readonly FileChange[]> {
  const changes: FileChange[] = [];
  for (const change of [
    { file: text.modelFile, content: text.model },
    { file: text.policyFile, content: text.policy },
  ]) {
    if ((await readTextFile(change.file).catch(() => undefined)) === change.content) continue;
    await assertWritable(change.file);
    changes.push(change);
  }
  return changes;
}

async function assertWritable(file: string): Promise<void> {
  const fail = (cause: unknown): never => {
    throw new MokvError('FILE_PERMISSION', `${file} is read-only for the node`, {
      hint: 'edit the file at its source, such as a ConfigMap or Secret; the node reloads it automatically',
      cause,
    });
  };
  await access(dirname(file), constants.W_OK).catch(fail);
  // Check the file too, because it may be a read-only bind mount (EROFS) in a writable directory. Ignore other errors:
  // the file is replaced by a rename, which does not need write permission on the file.
  await access(file, constants.W_OK).catch(
    (error) => errnoCodeOf(error) === 'EROFS' && fail(error),
  );
}

/** Replaces the files together, preserving their modes. */
export async function writeChanges(changes: readonly FileChange[]): Promise<void> {
  const files: Replacement[] = [];
  for (const { file: path, content } of changes) {
    const { mode } = await stat(path).catch(() => ({ mode: 0o644 }));
    files.push({ path, content, mode: mode & 0o777, suffix: '.new' });
  }
  await replaceFiles(...files);
}
