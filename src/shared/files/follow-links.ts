import { readlink, realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';

/** Maximum number of symlinks to follow, matching the Linux limit. */
const limits = { linksMax: 40 } as const;

/**
 * Like realpath, but the file need not exist, and a link in the directory `stopIn` is not followed. Errors are left for
 * the subsequent read or write to report.
 */
export async function followLinks(target: string, stopIn?: string): Promise<string> {
  let path = absolutePath(target);
  for (let links = 0; links <= limits.linksMax && !path.endsWith('/'); links += 1) {
    const directory = await realpath(dirname(path)).catch(() => undefined);
    if (directory === undefined) break;
    path = join(directory, basename(path));
    const link = await readlink(path).catch(() => undefined);
    if (link === undefined || directory === stopIn) break;
    path = absolutePath(link, directory);
  }
  return path;
}

/** Unlike `resolve`, this preserves `..`, whose meaning depends on any preceding symlinks. */
export function absolutePath(path: string, directory?: string): string {
  return isAbsolute(path) ? path : `${directory ?? process.cwd()}/${path}`;
}
