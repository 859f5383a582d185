import { access, constants, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { type Replacement, replaceFiles } from '../../../shared/files/replace-files.ts';
import { readSmallFile } from '../../../shared/files/small-file.ts';
import { decodeText } from '../../../shared/formats/text.ts';
import { compilePolicy, type Policy, type PolicyText } from './policy.ts';
import { clusterObject } from './policy-file.ts';

export type RuleFiles = Pick<PolicyText, 'modelFile' | 'policyFile'>;

/** The texts of the model and the policy, and what they mean. */
export interface Rules {
  readonly text: PolicyText;
  readonly policy: Policy;
}

/** Reads the rules as a start does. Rejects with CONFIG or FILE_PERMISSION. */
export async function readRules(files: RuleFiles): Promise<Rules> {
  return compileRules(await readRuleFiles(files));
}

export async function readRuleFiles({ modelFile, policyFile }: RuleFiles): Promise<PolicyText> {
  const model = await readText(modelFile);
  return { modelFile, policyFile, model, policy: await readText(policyFile) };
}

/**
 * Refuses a policy without rules, and one that is the policy `before` cut off inside a line. A failed copy or a full
 * disk leaves such files. Rejects with CONFIG.
 */
export async function compileRules(text: PolicyText, before = ''): Promise<Rules> {
  const policy = await compilePolicy(text);
  if (policy.file.rules.length === 0) {
    throw new MokvError('CONFIG', `${text.policyFile} has no rules, so nobody could do anything`, {
      hint: `take those of a node that runs ('mokv acl policy get'), or begin with the line: p, root, ${clusterObject}, admin`,
    });
  }
  const rest = before.startsWith(text.policy) ? before.slice(text.policy.length) : '';
  if (!text.policy.endsWith('\n') && /^[^\r\n]/.test(rest)) {
    throw new MokvError('CONFIG', `${text.policyFile} is the policy in force, cut off in a line`, {
      hint: 'copy it again; if it is meant so, end it with a line break',
    });
  }
  return { text, policy };
}

export async function readText(file: string): Promise<string> {
  const { bytes } = await readSmallFile(file);
  return decodeText(bytes, file);
}

/** Where a node keeps the policy in force, for an operator whose policy file is lost. No start reads it. */
export function policyCopyIn(dataDir: string): string {
  return join(dataDir, 'last-policy.csv');
}

interface FileChange {
  readonly file: string;
  readonly content: string;
}

/** The files that do not hold these rules yet. Rejects with FILE_PERMISSION if one of them cannot be replaced. */
export async function plannedChanges(text: PolicyText): Promise<readonly FileChange[]> {
  const changes: FileChange[] = [];
  for (const change of [
    { file: text.modelFile, content: text.model },
    { file: text.policyFile, content: text.policy },
  ]) {
    if ((await readText(change.file).catch(() => undefined)) === change.content) continue;
    await refuseReadOnly(change.file);
    changes.push(change);
  }
  return changes;
}

async function refuseReadOnly(file: string): Promise<void> {
  const refuse = (cause: unknown): never => {
    throw new MokvError('FILE_PERMISSION', `${file} is read-only for the node`, {
      hint: 'change it where it comes from, such as a ConfigMap or a Secret; a node takes a changed file by itself',
      cause,
    });
  };
  await access(dirname(file), constants.W_OK).catch(refuse);
  // A file that is mounted by itself has a file system of its own. Its mode does not matter to a rename.
  await access(file, constants.W_OK).catch(
    (error) => errnoCodeOf(error) === 'EROFS' && refuse(error),
  );
}

/** Replaces the files together. Each keeps its mode. */
export async function writeChanges(changes: readonly FileChange[]): Promise<void> {
  const files: Replacement[] = [];
  for (const { file: path, content } of changes) {
    const { mode } = await stat(path).catch(() => ({ mode: 0o644 }));
    files.push({ path, content, mode: mode & 0o777, suffix: '.new' });
  }
  await replaceFiles(...files);
}
