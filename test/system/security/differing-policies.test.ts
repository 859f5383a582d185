import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import type { CommandResult, NodeProcess } from '../../support/processes/mokv-process.ts';
import { createThreeNodes, formCluster } from '../../support/processes/node-clusters.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, root, cluster, admin
p, some, app/*, produce
`;

let home: string;
let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-rules-'));
  const [first, second, third] = await createThreeNodes(home);
  const model = await readFile(join(home, '.mokv', 'model.conf'));
  await Promise.all([1, 2, 3].map((number) => writeFile(fileOf('model', number), model)));
  await writeAll();
  const withFiles = (node: NodeProcess, number: number) =>
    node.with(
      ...['--acl-model-file', fileOf('model', number)],
      ...['--acl-policy-file', fileOf('policy', number)],
    );
  nodes = [withFiles(first, 1), withFiles(second, 2), withFiles(third, 3)];
  await formCluster(home, nodes);
  for (const user of ['some', 'nobody']) await run(`cert client ${user}`);
});

afterAll(async () => {
  await Promise.all((nodes ?? []).map((node) => node.end('SIGTERM')));
  await rm(home, { recursive: true });
});

describe('a node with different access rules', () => {
  beforeEach(async () => {
    await writeAll();
    // Force a reload, or the nodes may still agree on the previous test's rules.
    await untilRun('node reload --all', 0);
    await untilRun('check', 0);
  });

  it("is detected and synced to the other nodes' rules", async () => {
    expect(new Set(await hashes()).size).toBe(1);
    await writeFile(fileOf('policy', 2), policy.replace('p, some, app/*, produce', '# none'));
    const { stdout: checks } = await untilRun('check', 8);
    expect(checks).toContain('warning   access: access rules on n2 differ');
    const { stdout } = await run('doctor');
    expect(stdout).toContain('warning: access rules on n2 differ from those on n1, n3');
    expect(stdout).toContain('do:   mokv acl policy sync --from n1');
    expect(new Set(await hashes()).size).toBe(2);
    expect(await run('acl policy sync --from n1')).toEqual({
      code: 0,
      stdout: 'n1: unchanged\nn2: set as on n1\nn3: unchanged\n',
      stderr: '',
    });
    expect(await readFile(fileOf('policy', 2), 'utf8')).toBe(policy);
    await untilRun('check', 0);
  });

  it('also receives the model if that differs', async () => {
    const model = await readFile(fileOf('model', 1), 'utf8');
    const withRoles = model
      .replace('\n[policy_effect]', '\n[role_definition]\ng = _, _\n\n[policy_effect]')
      .replace('m = r.sub == p.sub', 'm = g(r.sub, p.sub)');
    await writeFile(fileOf('model', 1), withRoles);
    await writeFile(fileOf('policy', 1), `${policy}g, some, root\n`);
    await untilRun('acl test some produce b', 0);
    expect(await run('acl policy sync --from n1')).toMatchObject({ code: 0 });
    expect(await readFile(fileOf('model', 3), 'utf8')).toBe(withRoles);
    expect(await run(`acl test some produce b -e ${nodes[2].endpoint}`)).toMatchObject({ code: 0 });
    await untilRun('check', 0);
  });

  it('is detected when it rejected a file that removes the last admin', async () => {
    await writeFile(fileOf('policy', 3), policy.replace('p, root, cluster, admin\n', ''));
    const findings = await until('the refusal', async () => {
      const { stdout } = await run('doctor');
      return stdout.includes('would leave the cluster without an admin') ? stdout : undefined;
    });
    expect(findings).toContain('the access control files on n3 were rejected');
    expect(await run('check')).toMatchObject({ code: 8 });
    const atThird = `acl whoami -e ${nodes[2].endpoint}`;
    expect((await run(atThird)).stdout).toContain('p, root, cluster, admin');
    expect(await run('acl policy sync -y')).toMatchObject({ code: 0 });
    await untilRun('check', 0);
  });
});

describe('a write that is denied', () => {
  const lines = 'set b/1 1\nset b/2 2\nset b/3 3\n';

  it.each([
    ['set b/1 1', ''],
    ['batch', lines],
    ['batch -j', lines],
    ['import -', '{"key":"b/1","value":"1"}\n{"key":"b/2","value":"2"}\n'],
    ['apply -', 'b/1: "1"\nb/2: "2"\n'],
    ['delete b/1 b/2', ''],
    ['delete --prefix b/ -y', ''],
    ['txn', 'then:\n- {op: set, key: b/1, value: "1"}\n'],
    ['repl', lines],
    ['bench --duration 1s --keys 10', ''],
    ['bench --duration 1s --keys 10 --prefix b/', ''],
  ])('exits 5 and changes nothing: %s', async (line, stdin) => {
    for (const user of ['nobody', 'some']) {
      const { code, stdout, stderr } = await run(line, { user, stdin });
      expect({ user, code }).toEqual({ user, code: 5 });
      expect(stdout + stderr).not.toMatch(
        /may have been applied|failed to delete the benchmark keys/,
      );
    }
    expect(await run('count b/')).toMatchObject({ stdout: '0\n' });
  });

  it('fails a benchmark that has no read permission', async () => {
    const line = 'bench --duration 1s --keys 10 --prefix app/ --read 100%';
    const { code, stderr } = await run(line, { user: 'some' });
    expect({ code, stderr }).toEqual({
      code: 5,
      stderr: expect.stringMatching(/PERMISSION_DENIED/),
    });
  });

  it('sets the exit code of a batch whose other writes succeed', async () => {
    const stdin = 'set app/1 1\nset b/1 1\nset app/2 1\n';
    const { code, stdout } = await run('batch', { user: 'some', stdin });
    expect(code).toBe(5);
    expect(stdout).toMatch(/^OK rev \d+\nERR PERMISSION_DENIED .*\nOK rev \d+\n$/);
  });
});

function fileOf(name: 'model' | 'policy', node: number): string {
  return join(home, `${name}-${node}`);
}

async function writeAll(): Promise<void> {
  await Promise.all([1, 2, 3].map((number) => writeFile(fileOf('policy', number), policy)));
}

interface RunOptions {
  readonly user?: string;
  readonly stdin?: string;
}

function run(line: string, { user = 'root', stdin = '' }: RunOptions = {}): Promise<CommandResult> {
  const [first] = nodes;
  return first.run(line.split(' '), { stdin, env: first.credentials(user) });
}

/** Retries the command until it exits with `code`, because changed files are reloaded asynchronously. */
function untilRun(line: string, code: number): Promise<CommandResult> {
  return until(`${line} to end with ${code}`, async () => {
    const result = await run(line);
    return result.code === code ? result : undefined;
  });
}

function hashes(): Promise<(string | undefined)[]> {
  return Promise.all(
    nodes.map(async ({ ports }) => {
      const answer = await fetch(`http://127.0.0.1:${ports.metrics}/metrics`);
      return /^mokv_acl_rules_hash (\d+)$/m.exec(await answer.text())?.[1];
    }),
  );
}
