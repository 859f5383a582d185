import { join } from 'node:path';
import * as z from 'zod';
import { installedFileName } from '../../../shared/cluster/names.ts';
import { replaceFiles } from '../../../shared/files/replace-files.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { tryParseJson } from '../../../shared/formats/json.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';

const versionSchema = z
  .object({ version: z.int(), digest: z.string(), clusterId: z.string().optional() })
  .optional();

const fileSchema = z.object({ policy: versionSchema, gossipKeys: versionSchema });

/**
 * The versions that a member has installed. They are kept in cert-dir, so that they stay with the files when the data
 * directory is replaced. Only the node writes them.
 */
export type InstalledVersions = Readonly<z.infer<typeof fileSchema>>;

/** A missing or damaged file counts as empty, so the member installs the cluster's versions again. */
export async function readInstalledVersions(certDir: string): Promise<InstalledVersions> {
  const text = await readSmallText(join(certDir, installedFileName)).catch(() => '');
  return fileSchema.safeParse(tryParseJson(text)).data ?? {};
}

export function writeInstalledVersions(
  certDir: string,
  versions: InstalledVersions,
): Promise<void> {
  const path = join(certDir, installedFileName);
  const content = JSON.stringify(fileSchema.parse(versions));
  return withConfigurationFile(path, () => replaceFiles({ path, content, mode: 0o644 }));
}
