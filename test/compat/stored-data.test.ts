import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { exitCodeOf } from '../../src/cli/framework/exit-codes.ts';
import { type CommandResult, NodeProcess } from '../support/processes/mokv-process.ts';
import {
  releasedCommits,
  releasedSamples,
  sampleFacts,
} from '../support/processes/released-build.ts';

/** A line of `mokv export`. */
interface Exported {
  readonly key: string;
  readonly value?: string;
  readonly rev: number;
  readonly expires_at_ms?: number | undefined;
  readonly lease_id?: string;
}

/** A line of `mokv user list`, `role list` or `token list`. */
interface Subject {
  readonly certificates?: readonly { readonly expires_ms: number }[];
}

type Run = (...args: readonly string[]) => Promise<CommandResult>;

/** The command that printed each sample file. Older releases lack some of the files. */
const listings = {
  'one-node.history.ndjson': ['history', 'config'],
  'one-node.retention.ndjson': ['retention', 'list'],
} as const;

describe.each(releasedCommits)('data written by %s', (commit) => {
  const sample = (file: string): string => join(releasedSamples, commit, file);
  const backup = sample('backup.mokv');
  const stored = itemsIn(readFileSync(sample('one-node.ndjson'), 'utf8'));
  const { requestId, leaseEndsAtMs } = sampleFacts(commit);
  const contents = stored.filter(isAlive);
  const has = (file: string): boolean => existsSync(sample(file));
  const recorded = <Line = object>(file: string): readonly Line[] =>
    itemsIn<Line>(readFileSync(sample(file), 'utf8'));
  let home: string;
  let node: NodeProcess;

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-sample-'));
    const dataDir = join(home, 'data');
    node = await NodeProcess.create(home, [
      '--insecure',
      '--node-name',
      'n1',
      '--data-dir',
      dataDir,
    ]);
  });

  afterEach(async () => {
    await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('loads completely, including after a restart', async () => {
    execFileSync('tar', ['-xzf', sample('one-node.tar.gz'), '-C', home]);
    await node.start();
    await expectAcrossRestarts(run, async () => {
      expect(await exported()).toEqual(contents);
      for (const [file, command] of Object.entries(listings)) {
        if (has(file)) expect(await list(run, command)).toEqual(recorded(file));
      }
    });
  });

  it('still deduplicates a retried write', async () => {
    execFileSync('tar', ['-xzf', sample('one-node.tar.gz'), '-C', home]);
    await node.start();
    const once = contents.find(({ key }) => key === 'once');
    const { stdout } = await run('set', 'once', `${once?.value}`, '--request-id', requestId);
    expect(stdout).toBe(`OK rev ${once?.rev}\n`);
  });

  if (has('users.tar.gz')) {
    it('keeps its users, roles and tokens across restarts, and enforces their permissions', async () => {
      execFileSync('tar', ['-xzf', sample('users.tar.gz'), '-C', home]);
      node = await NodeProcess.create(home, [
        '--node-name',
        'n1',
        '--data-dir',
        join(home, 'users'),
      ]);
      await node.start();
      const asRoot: Run = (...args) => node.run(args);
      await expectAcrossRestarts(asRoot, async () => {
        for (const kind of ['user', 'role', 'token']) {
          const subjects = await list<Subject>(asRoot, [kind, 'list']);
          const expected = recorded<Subject>(`users.${kind}.ndjson`);
          expect(subjects.map(dropExpiredCertificates)).toEqual(
            expected.map(dropExpiredCertificates),
          );
        }
      });
      expect(await asRoot('cert', 'client', 'sample')).toMatchObject({ code: 0 });
      const asUser: Run = (...args) => node.run(args, { env: node.credentials('sample') });
      expect(await asUser('set', 'jobs/1', 'a')).toMatchObject({ code: 0 });
      expect(await asUser('count', 'bulk/')).toMatchObject({ code: 0 });
      expect(await asUser('set', 'bulk/1', 'a')).toMatchObject({
        code: exitCodeOf('PERMISSION_DENIED', 'client'),
      });
    });
  }

  it('is fully restored from its backup', async () => {
    await node.start();
    for (const command of ['verify', 'inspect']) {
      const { code, stdout } = await run('snapshot', command, backup, '-j');
      expect({ code, ...JSON.parse(stdout) }).toMatchObject({ code: 0, keys: stored.length });
    }
    expect(await run('snapshot', 'restore', backup, '-y')).toMatchObject({ code: 0 });
    const restored = contents
      .map(({ lease_id: lease, ...item }) =>
        lease ? { ...item, expires_at_ms: leaseEndsAtMs } : item,
      )
      .filter(isAlive);
    expect((await exported()).map(withoutRevisions)).toEqual(restored.map(withoutRevisions));
    // A backup has history only for keys with a retention rule.
    if (!has('one-node.retention.ndjson')) return;
    for (const [file, command] of Object.entries(listings)) {
      expect((await list(run, command)).map(withoutRevisions)).toEqual(
        recorded(file).map(withoutRevisions),
      );
    }
  });

  /** Checks the data as the release left it, after a restart, and after a restart from this build's snapshot. */
  async function expectAcrossRestarts(admin: Run, check: () => Promise<void>): Promise<void> {
    await check();
    for (const compacts of [false, true]) {
      if (compacts) expect(await admin('raft', 'compact', 'n1')).toMatchObject({ code: 0 });
      expect(await node.end('SIGTERM')).toBe(0);
      await node.start();
      await check();
    }
  }

  async function exported(): Promise<readonly Exported[]> {
    return itemsIn(Buffer.from((await run('export')).stdout, 'latin1').toString());
  }

  function run(...args: readonly string[]): Promise<CommandResult> {
    return node.run(args, { env: { MOKV_INSECURE: 'true' } });
  }
});

async function list<Line = object>(run: Run, command: readonly string[]): Promise<readonly Line[]> {
  const result = await run(...command, '-o', 'ndjson');
  expect(result).toMatchObject({ code: 0 });
  return itemsIn<Line>(result.stdout);
}

/** The certificates in the samples eventually expire, and a node may then drop them. */
function dropExpiredCertificates({ certificates, ...subject }: Subject): object {
  return { ...subject, certificates: certificates?.filter((one) => one.expires_ms > Date.now()) };
}

/** Parses NDJSON and drops the remaining TTL, which depends on the current time. */
function itemsIn<Line = Exported>(ndjson: string): readonly Line[] {
  return ndjson
    .trimEnd()
    .split('\n')
    .map((line) => {
      const { ttl_ms: _, ...item } = JSON.parse(line);
      return item;
    });
}

/** Keys with a TTL may have expired since the sample was recorded. */
function isAlive({ expires_at_ms: expiresAtMs }: Exported): boolean {
  return expiresAtMs === undefined || expiresAtMs > Date.now();
}

/** A restore resets the revision of every key, and the start of every retention rule. */
function withoutRevisions(item: object): object {
  return { ...item, since_rev: 0, since_ms: 0, rev: 0 };
}
