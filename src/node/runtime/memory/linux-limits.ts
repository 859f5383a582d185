import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesUnderUlimits } from './ulimits.ts';

export interface LinuxLimit {
  /** `container` is the process's own cgroup, which may also belong to a systemd service. */
  readonly source: 'container' | 'parent-cgroup' | 'ulimit';
  /** The limit in bytes, or Infinity if unlimited. */
  readonly bytes: number;
}

interface Mount {
  /** The cgroup that is mounted, in the notation of /proc/self/cgroup. */
  readonly group: string;
  readonly directory: string;
}

/**
 * Reads the memory limits that Linux enforces on this process. `process.constrainedMemory()` is not enough: it misses
 * parent cgroups, and reports the cgroup v1 soft limit, which a process may exceed. A parent's limit is shared with its
 * other children, so it is only an upper bound. No limits are found without /proc.
 * @param root the directory that contains `proc` and `sys`
 */
export function readLinuxLimits(root = '/'): LinuxLimit[] {
  const ulimits = bytesUnderUlimits((file) => read(root, `proc/self/${file}`));
  return [
    ...readCgroupLimits(root),
    ...ulimits.map((bytes) => ({ source: 'ulimit', bytes }) as const),
  ];
}

function readCgroupLimits(root: string): LinuxLimit[] {
  const groups = read(root, 'proc/self/cgroup');
  // A hybrid host lists both cgroup versions. Prefer v1, since controllers attached to it are unavailable in v2.
  const v1Group = /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1];
  const isV1 = v1Group !== undefined;
  const group = v1Group ?? /^0::(.*)$/m.exec(groups)?.[1];
  if (group === undefined) return [];
  // Treat memory.high as a limit too, because the kernel throttles a process severely above it.
  const files = isV1 ? ['memory.limit_in_bytes'] : ['memory.max', 'memory.high'];
  const lowestIn = (directories: readonly string[]): number =>
    Math.min(...directories.flatMap((path) => files.map((file) => parseLimit(read(path, file)))));
  for (const mount of readMounts(root, isV1)) {
    const directories = listAncestors(group, mount).filter((path) => existsSync(path));
    const [own, ...parents] = directories;
    const hasFiles = directories.some((path) => files.some((file) => existsSync(join(path, file))));
    if (own === undefined || !hasFiles) continue;
    // `hierarchical_memory_limit` accounts for parent cgroups, even those not visible inside a container. It ignores
    // parents that have `use_hierarchy` disabled.
    const inherited = /^hierarchical_memory_limit (\d+)$/m.exec(read(own, 'memory.stat'))?.[1];
    return [
      { source: 'container', bytes: lowestIn([own]) },
      { source: 'parent-cgroup', bytes: inherited ? parseLimit(inherited) : lowestIn(parents) },
    ];
  }
  return [];
}

/**
 * Lists cgroup mounts, with the default location last as a fallback for sandboxes with missing or incomplete mountinfo.
 */
function readMounts(root: string, isV1: boolean): Mount[] {
  const type = isV1 ? / - cgroup \S* (\S*,)?memory(,|$)/ : / - cgroup2 /;
  const listed = read(root, 'proc/self/mountinfo')
    .split('\n')
    .filter((line) => type.test(line))
    .map((line) => {
      const [, , , group = '', directory = ''] = line.split(' ').map(unescapeOctal);
      return { group, directory: join(root, directory) };
    });
  const usual = { group: '/', directory: join(root, 'sys/fs/cgroup', isV1 ? 'memory' : '') };
  // A later mount shadows an earlier one at the same mount point.
  return [...listed.reverse(), usual];
}

/** Lists the directories of a cgroup and its ancestors, innermost first. Empty if the cgroup is outside the mount. */
function listAncestors(group: string, mount: Mount): string[] {
  const names = group.split('/').filter(Boolean);
  const mountNames = mount.group.split('/').filter(Boolean);
  const below = names.slice(mountNames.length);
  // A path containing ".." is outside the process's cgroup namespace.
  if (mountNames.some((name, at) => name !== names[at]) || below.includes('..')) return [];
  const paths = below.map((_, at) => join(mount.directory, ...below.slice(0, at + 1)));
  return [mount.directory, ...paths].reverse();
}

/** "No limit" is `max` in cgroup v2, and -1 or a number near 2^63 or 2^64 in v1. */
function parseLimit(text: string | undefined): number {
  const bytes = Number(text);
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : Number.POSITIVE_INFINITY;
}

function unescapeOctal(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
}

/** Returns the file's contents. A missing or unreadable file is treated as empty (no limit). */
function read(directory: string, file: string): string {
  try {
    return readFileSync(join(directory, file), 'utf8');
  } catch {
    return '';
  }
}
