import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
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

describe.each(releasedCommits)('what %s has stored', (commit) => {
  const sample = (file: string): string => join(releasedSamples, commit, file);
  const backup = sample('backup.mokv');
  const stored = itemsIn(readFileSync(sample('one-node.ndjson'), 'utf8'));
  const { requestId, leaseEndsAtMs } = sampleFacts(commit);
  const contents = stored.filter(isAlive);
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

  it('opens whole, and again after a restart', async () => {
    execFileSync('tar', ['-xzf', sample('one-node.tar.gz'), '-C', home]);
    await node.start();
    expect(await exported()).toEqual(contents);
    expect(await node.end('SIGTERM')).toBe(0);
    await node.start();
    expect(await exported()).toEqual(contents);
  });

  it('still knows the answer to a write that is sent again', async () => {
    execFileSync('tar', ['-xzf', sample('one-node.tar.gz'), '-C', home]);
    await node.start();
    const once = contents.find(({ key }) => key === 'once');
    const { stdout } = await run('set', 'once', `${once?.value}`, '--request-id', requestId);
    expect(stdout).toBe(`OK rev ${once?.rev}\n`);
  });

  const history = sample('one-node.history.ndjson');
  if (existsSync(history)) {
    it('still has the changes of a key from before its snapshot', async () => {
      execFileSync('tar', ['-xzf', sample('one-node.tar.gz'), '-C', home]);
      await node.start();
      const { stdout } = await run('history', 'config', '-o', 'ndjson');
      expect(itemsIn(stdout)).toEqual(itemsIn(readFileSync(history, 'utf8')));
    });
  }

  it('is restored whole from its backup', async () => {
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
  });

  async function exported(): Promise<readonly Exported[]> {
    return itemsIn(Buffer.from((await run('export')).stdout, 'latin1').toString());
  }

  function run(...args: readonly string[]): Promise<CommandResult> {
    return node.run(args, { env: { MOKV_INSECURE: 'true' } });
  }
});

/** Without the time that is left, which depends on when it was asked for. */
function itemsIn(ndjson: string): readonly Exported[] {
  return ndjson
    .trimEnd()
    .split('\n')
    .map((line) => {
      const { ttl_ms: _, ...item } = JSON.parse(line);
      return item;
    });
}

/** Samples outlive the keys in them that end. */
function isAlive({ expires_at_ms: expiresAtMs }: Exported): boolean {
  return expiresAtMs === undefined || expiresAtMs > Date.now();
}

/** All that is restored was last changed at the revision at which it was restored. */
function withoutRevisions(item: Exported): object {
  return { ...item, rev: 0 };
}
