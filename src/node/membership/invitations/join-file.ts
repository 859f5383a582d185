import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { makePrivateDirectory } from '../../../pki/private-file.ts';
import { MokvError } from '../../../shared/errors.ts';
import { replaceFiles, syncPath } from '../../../shared/files/replace-files.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { tryParseJson } from '../../../shared/formats/json.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { exists } from '../../storage/directory.ts';
import { readDataOwner } from '../../storage/node-file.ts';

const installationSchema = z.object({
  clusterId: z.string(),
  /** What to move into `aside-LABEL` first: files in cert-dir, and the data in `dataDir`. */
  aside: z.object({
    label: z.string(),
    files: z.array(z.string()),
    dataDir: z.string().optional(),
  }),
  /** Base64 contents by file name. */
  files: z.record(z.string(), z.string()),
  managed: z.object({
    settings: z.record(z.string(), z.union([z.string(), z.array(z.string()).readonly()])),
    members: z.array(z.string()),
    invitation: z.string(),
    invitedBy: z.array(z.string()),
  }),
});

const joinFileSchema = z.object({
  /** The secret that lets this machine, and no other, redeem the invitation again. */
  attempt: z.string(),
  /** The default name for a retry, because a new container has a new host name. */
  name: z.string(),
  /** Set once the leader has responded. The remaining steps then need neither the cluster nor a valid invitation. */
  installation: installationSchema.optional(),
});

export type Installation = z.infer<typeof installationSchema>;

/** The write-ahead record of a join. It is in cert-dir from before the first request until the last file is written. */
export type JoinFile = z.infer<typeof joinFileSchema>;

export async function readJoinFile(certDir: string): Promise<JoinFile | undefined> {
  const path = joinFileIn(certDir);
  // An unusable cert-dir is reported by the startup checks.
  if (!(await exists(path).catch(() => false))) return undefined;
  const text = await readSmallText(path);
  const { data } = joinFileSchema.safeParse(tryParseJson(text));
  if (data !== undefined) return data;
  throw new MokvError('CONFIG', `${path} is corrupt`, {
    hint: 'delete it, and join with a new invitation',
  });
}

export async function writeJoinFile(certDir: string, file: JoinFile): Promise<void> {
  await makePrivateDirectory(certDir);
  await replaceFiles({ path: joinFileIn(certDir), content: JSON.stringify(file), suffix: '.tmp' });
}

export async function removeJoinFile(certDir: string): Promise<void> {
  await rm(joinFileIn(certDir), { force: true });
  await syncPath(certDir);
}

/** Keeps a node whose join was interrupted from creating its own cluster, or from starting with a mix of files. */
export async function rejectUnfinishedJoin({ managed, dataDir }: NodeConfig): Promise<void> {
  const file = managed && (await readJoinFile(managed.directory));
  if (!managed || !file) return;
  const isUntouched = file.installation === undefined;
  if (isUntouched && (await readDataOwner(dataDir)) !== undefined) return;
  const alternative = isUntouched ? `, or delete ${joinFileIn(managed.directory)} to give up` : '';
  throw new MokvError('CONFIG', `${file.name} was interrupted while joining a cluster`, {
    hint: `run the command with --join again, using the same invitation or a new one${alternative}`,
  });
}

function joinFileIn(certDir: string): string {
  return join(certDir, 'joining.json');
}
