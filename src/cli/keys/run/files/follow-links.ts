import { readlink, realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';

/** The same limit as in Linux. */
const limits = { linksMax: 40 } as const;

/** Like realpath, but the file need not exist. It leaves errors to the read or write that follows. */
export async function followLinks(target: string): Promise<string> {
  let path = absolutePath(target);
  for (let links = 0; links <= limits.linksMax && !path.endsWith('/'); links += 1) {
    const directory = await realpath(dirname(path)).catch(() => undefined);
    if (directory === undefined) break;
    path = join(directory, basename(path));
    const link = await readlink(path).catch(() => undefined);
    if (link === undefined) break;
    path = absolutePath(link, directory);
  }
  return path;
}

/** Unlike `resolve`, it keeps `..`, whose meaning depends on the links before it. */
export function absolutePath(path: string, directory?: string): string {
  return isAbsolute(path) ? path : `${directory ?? process.cwd()}/${path}`;
}
