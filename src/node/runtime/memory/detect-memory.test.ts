import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { detectMemory } from './detect-memory.ts';
import { readLinuxLimits } from './linux-limits.ts';

const MiB = 2 ** 20;
const GiB = 2 ** 30;
const none = Number.POSITIVE_INFINITY;
const machine = { source: 'machine', bytes: 16 * GiB } as const;
const v1 = 'sys/fs/cgroup/memory';
const v2 = 'sys/fs/cgroup';
const v1Unlimited = '9223372036854771712';

type Files = Readonly<Record<string, string | number>>;

function findIn(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'mokv-cgroup-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${content}\n`);
  }
  const limits = [...readLinuxLimits(root), machine];
  const { source, bytes } = detectMemory(none, {
    limits,
    heapBytes: 4 * GiB,
    heapBasisBytes: none,
  });
  return `${source} ${bytes / GiB}`;
}

describe('cgroup v2', () => {
  const service = {
    'proc/self/cgroup': '0::/a.slice/b.slice/mokv.service',
    [`${v2}/a.slice/b.slice/mokv.service/memory.max`]: 'max',
    [`${v2}/a.slice/b.slice/mokv.service/memory.high`]: 'max',
  };

  it.each<[Files, string]>([
    [{}, 'machine 16'],
    [{ 'a.slice/b.slice/mokv.service/memory.max': GiB }, 'container 1'],
    [{ 'a.slice/b.slice/mokv.service/memory.high': GiB }, 'container 1'],
    [{ 'a.slice/memory.max': GiB, 'a.slice/b.slice/memory.max': 2 * GiB }, 'parent-cgroup 1'],
    [{ 'a.slice/b.slice/memory.high': GiB }, 'parent-cgroup 1'],
    [{ 'a.slice/memory.max': GiB, 'a.slice/b.slice/mokv.service/memory.max': GiB }, 'container 1'],
    [{ 'a.slice/memory.max': 64 * GiB, 'other.slice/memory.max': GiB }, 'machine 16'],
    [{ 'a.slice/memory.max': GiB, 'a.slice/b.slice/memory.max/unreadable': '' }, 'parent-cgroup 1'],
  ])('with %o finds %s', (limits, found) => {
    const files = Object.entries(limits).map(([path, bytes]) => [`${v2}/${path}`, bytes]);
    expect(findIn({ ...service, ...Object.fromEntries(files) })).toBe(found);
  });

  it.each([
    ['has a cgroup namespace', '/', 'container 1'],
    ['sees the path that it has on the host', '/docker/abc', 'container 1'],
    ['the process has left', '/../other', 'machine 16'],
  ])('in a container that %s', (_, group, found) => {
    expect(findIn({ 'proc/self/cgroup': `0::${group}`, [`${v2}/memory.max`]: GiB })).toBe(found);
  });

  it('follows a mount from outside of the namespace', () => {
    const files = {
      'proc/self/cgroup': '0::/../other',
      'proc/self/mountinfo': '30 20 0:26 /.. /sys/fs/cgroup rw - cgroup2 cgroup2 rw',
      [`${v2}/other/memory.max`]: GiB,
    };
    expect(findIn(files)).toBe('container 1');
  });

  it('finds an unusual mount point, and a group without the memory controller', () => {
    const files = {
      'proc/self/cgroup': '0::/a:b/c',
      'proc/self/mountinfo': '30 20 0:26 / /my\\040groups rw shared:4 - cgroup2 none rw',
      'my groups/a:b/memory.max': GiB,
      'my groups/a:b/c/cgroup.procs': 1,
    };
    expect(findIn(files)).toBe('parent-cgroup 1');
  });
});

describe('cgroup v1', () => {
  const hybrid = { 'proc/self/cgroup': '0::/task/app\n5:cpu:/\n4:hugetlb,memory:/task/app' };

  it.each([v1Unlimited, '18446744073709551615', '-1'])(
    'ignores the soft limit, and a hard limit of %s',
    (unlimited) => {
      const files = {
        [`${v1}/task/app/memory.limit_in_bytes`]: unlimited,
        [`${v1}/task/app/memory.soft_limit_in_bytes`]: GiB,
      };
      expect(findIn({ ...hybrid, ...files })).toBe('machine 16');
    },
  );

  it.each<[string, Files, string]>([
    ['without memory.stat', {}, 'parent-cgroup 1'],
    [
      'unless it does not apply to children',
      { [`${v1}/task/app/memory.stat`]: `hierarchical_memory_limit ${2 * GiB}` },
      'container 2',
    ],
  ])("finds a parent's limit %s", (_, stat, found) => {
    const files = {
      [`${v1}/task/memory.limit_in_bytes`]: GiB,
      [`${v1}/task/app/memory.limit_in_bytes`]: 2 * GiB,
    };
    expect(findIn({ ...hybrid, ...files, ...stat })).toBe(found);
  });

  it('finds the limit of a task that its container cannot see', () => {
    const files = {
      'proc/self/mountinfo': `40 36 0:36 /task/app /${v1} ro - cgroup cgroup rw,hugetlb,memory`,
      [`${v1}/memory.limit_in_bytes`]: v1Unlimited,
      [`${v1}/memory.stat`]: `rss 4096\nhierarchical_memory_limit ${GiB}\ntotal_rss 4096`,
      // A group of the same name inside the container.
      [`${v1}/task/app/memory.limit_in_bytes`]: GiB / 2,
    };
    expect(findIn({ ...hybrid, ...files })).toBe('parent-cgroup 1');
  });
});

describe('a ulimit', () => {
  const status = 'VmSize:\t 1048576 kB\nVmData:\t  524288 kB\nRssAnon:\t   20480 kB\nThreads:\t6';
  const maps = [
    '7f7c18000000-7f7c180dc000 rw-p 00000000 00:00 0',
    '7f7c180dc000-7f7c1c000000 ---p 00000000 00:00 0',
    '7f7c20000000-7f7c20080000 rw-p 00000000 00:00 0',
    '7f7c20080000-7f7c2ff00000 ---p 00000000 00:00 0',
  ].join('\n');

  it.each<[string, string, Files, number]>([
    ['on data', 'data size', {}, 512],
    ['on address space', 'address space', {}, 1024 + 4 * 64],
    ['with few arenas', 'address space', { 'proc/self/environ': 'A=b\0MALLOC_ARENA_MAX=3' }, 1088],
    ['without arenas', 'address space', { 'proc/self/maps': '' }, 1024],
  ])('%s is reduced by what is or will be reserved', (_, kind, files, reservedMiB) => {
    const limits = `Max ${kind}  ${2 * GiB}  unlimited  bytes\nMax stack size  8388608  unlimited  bytes`;
    const own = { 'proc/self/limits': limits, 'proc/self/status': status, 'proc/self/maps': maps };
    expect(findIn({ ...own, ...files })).toBe(`ulimit ${(2048 + 20 - 72 - reservedMiB) / 1024}`);
  });
});

it('uses the memory of the machine without /proc', () => {
  expect(findIn({})).toBe('machine 16');
});

it.each([
  ['a low soft limit', none, 256 * MiB, { source: 'heap', suitableHeapBytes: 4 * GiB }],
  [
    'a soft limit below memory-max',
    2 * GiB,
    256 * MiB,
    { source: 'memory-max', suitableHeapBytes: GiB },
  ],
  ['a soft limit that does no harm', GiB, 256 * MiB, { source: 'memory-max' }],
  ['an option', none, none, { source: 'heap' }],
])('checks a heap sized by %s', (_, setting, heapBasisBytes, expected) => {
  const heapBytes = 259 * MiB;
  expect(detectMemory(setting, { limits: [machine], heapBytes, heapBasisBytes })).toEqual({
    bytes: Math.min(setting, 8 * heapBytes),
    heapBytes,
    ...expected,
  });
});
