import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { asOwnerOf } from '../../../test/support/processes/unprivileged.ts';
import { replaceOutputs } from '../../shared/files/outputs/replace-outputs.ts';
import { renderFiles } from './output-files.ts';

let home: string;

beforeEach(() => {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'mokv-output-')));
});

afterEach(() => {
  vi.unstubAllEnvs();
  chmodSync(home, 0o700);
  rmSync(home, { recursive: true });
});

const at = (name: string): string => join(home, name);
const read = (name: string): string => readFileSync(at(name), 'utf8');
const modeOf = (path: string): number => statSync(path).mode & 0o777;

function save(name: string, mode = 0o644): void {
  writeFileSync(at(name), 'old content');
  chmodSync(at(name), mode);
}

interface Delivery {
  readonly text?: string;
  readonly mode?: number;
  readonly validate?: (paths: readonly string[]) => void;
}

async function deliver(names: string[], { text = 'new', mode, validate }: Delivery = {}) {
  const templates = names.map((name) => ({
    render: async () => Buffer.from(text),
    target: at(name),
  }));
  await replaceOutputs(await renderFiles(templates, [], mode), async (paths) => validate?.(paths));
}

it('removes the copies that killed processes left over a day ago, and nothing else', async () => {
  const abandoned = ['.mokv-Ab12Cd.out', '.mokv-Ef34Gh/draft'];
  const foreign = [
    '.mokv-Ab12Cd.other',
    '.mokv-backup/draft',
    '.mokv-backup/notes',
    '.mokv-config',
  ];
  for (const name of [...abandoned, ...foreign]) {
    mkdirSync(dirname(at(name)), { recursive: true });
    save(name);
  }
  const past = new Date(Date.now() - 25 * 60 * 60 * 1000);
  for (const name of readdirSync(home)) utimesSync(at(name), past, past);
  save('.mokv-Recent.out');
  await deliver(['out']);
  expect(readdirSync(home, { recursive: true }).sort()).toEqual(
    [...foreign, '.mokv-backup', '.mokv-Recent.out', 'out'].sort(),
  );
});

describe('links', () => {
  it('creates the target of a dangling chain, relative to the real directory of each link', async () => {
    mkdirSync(at('a/b'), { recursive: true });
    symlinkSync('a/b', at('short'));
    symlinkSync('short/../next', at('out'));
    symlinkSync('../real', at('a/next'));
    await deliver(['out']);
    expect([read('real'), readlinkSync(at('out'))]).toEqual(['new', 'short/../next']);
  });

  it.each([
    ['none/real', 'none/real: no such file or directory'],
    ['none/../out', 'no such file or directory'],
    ['none/', 'it is a directory'],
    ['out', 'too many levels of symbolic links'],
  ])('rejects a link to %s and changes nothing', async (target, message) => {
    symlinkSync(target, at('out'));
    await expect(deliver(['first', 'out'])).rejects.toThrow(message);
    expect([readdirSync(home), readlinkSync(at('out'))]).toEqual([['out'], target]);
  });

  it('rejects two outputs that lead to one file', async () => {
    symlinkSync('real', at('out'));
    await expect(deliver(['real', 'out'])).rejects.toThrow('two templates write to');
  });

  it('leaves the old content to other hard links', async () => {
    save('out');
    linkSync(at('out'), at('backup'));
    await deliver(['out']);
    expect([read('out'), read('backup')]).toEqual(['new', 'old content']);
  });
});

describe('validation', () => {
  it('gets an executable, hidden file alongside OUT that ends with its name', async () => {
    save('start.sh', 0o750);
    const validate = vi.fn(([path = '']: readonly string[]) => {
      expect([dirname(path), modeOf(path), read('start.sh')]).toEqual([home, 0o750, 'old content']);
      expect(basename(path)).toMatch(/^\..+\.start\.sh$/);
      expect(execFileSync(path, { encoding: 'utf8' })).toBe('ran\n');
    });
    await deliver(['start.sh'], { text: '#!/bin/sh\necho ran', validate });
    expect(validate).toHaveBeenCalledOnce();
    expect(readdirSync(home)).toEqual(['start.sh']);
  });

  it('leaves no files behind if it fails', async () => {
    save('out');
    const validate = (): never => {
      throw new Error('invalid');
    };
    await expect(deliver(['out', 'other'], { validate })).rejects.toThrow('invalid');
    expect([readdirSync(home), read('out')]).toEqual([['out'], 'old content']);
  });
});

describe('in a directory without write permission', () => {
  it.each([0o644, 0o440])('writes a file with mode %d in place after validation', async (mode) => {
    save('out.js', mode);
    chmodSync(home, 0o500);
    let copy = '';
    const validate = ([path = '']: readonly string[]): void => {
      copy = path;
      expect([readFileSync(path, 'utf8'), read('out.js')]).toEqual(['new', 'old content']);
      expect(modeOf(path)).toBe(mode & 0o700);
    };
    await asOwnerOf(home, () => deliver(['out.js'], { validate }));
    expect([read('out.js'), modeOf(at('out.js'))]).toEqual(['new', mode]);
    expect(() => statSync(copy)).toThrow(/ENOENT.*\.out\.js/);
  });

  it('changes nothing if another file cannot be created', async () => {
    save('out');
    chmodSync(home, 0o500);
    await expect(asOwnerOf(home, () => deliver(['out', 'other']))).rejects.toThrow('denied');
    expect(read('out')).toBe('old content');
  });
});

it.each([
  { old: '600', mode: '600', isAtomic: true },
  { old: '640', mode: '600', isAtomic: true },
  { old: '640', mode: '640', isAtomic: false },
  { old: '644', mode: '644', isAtomic: true },
  { old: '664', mode: '664', isAtomic: false },
])(
  'without cp, renames only if the group cannot gain access: %j',
  async ({ old, mode, isAtomic }) => {
    save('out', Number.parseInt(old, 8));
    const { ino } = statSync(at('out'));
    vi.stubEnv('PATH', home);
    await deliver(['out'], { mode: Number.parseInt(mode, 8) });
    expect([read('out'), modeOf(at('out')).toString(8)]).toEqual(['new', mode]);
    expect([statSync(at('out')).ino !== ino, readdirSync(home)]).toEqual([isAtomic, ['out']]);
  },
);
