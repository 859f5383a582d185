import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../../shared/errors.ts';

stallProofClockForFile();

let home: string;
let first: FakeServer;
let second: FakeServer;
/** Each node's current policy. */
let policies: [string, string];

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  policies = ['p, root, *, consume\n', 'p, root, *, consume\n'];
  first = await startNode(0);
  second = await startNode(1);
  first.status = {
    nodeId: 'n1',
    servers: [
      { id: 'n1', addr: first.endpoint, voter: true },
      { id: 'n2', addr: second.endpoint, voter: true },
    ],
  };
});

afterEach(() => {
  first.stop();
  second.stop();
});

afterAll(() => rm(home, { recursive: true }));

describe('acl', () => {
  it('whoami shows user, roles and rules', async () => {
    first.answers.whoAmI = () => ({ user: 'al', roles: ['ops'], rules: ['p, ops, k, consume'] });
    expect((await mokv('acl whoami')).stdout).toBe('al\nrole ops\np, ops, k, consume\n');
    expect(JSON.parse((await mokv('acl whoami -j')).stdout)).toMatchObject({ user: 'al' });
  });

  it('test exits 4 if the user is denied, and 5 if the caller is', async () => {
    first.answers.explain = () => ({ allowed: true, rules: ['r'] });
    expect(await mokv('acl test al produce k')).toEqual({
      exit: 0,
      stdout: 'allowed\n',
      stderr: '',
    });
    expect(first.changes).toEqual([['explain', { user: 'al', action: 'produce', object: 'k' }]]);
    first.answers.explain = () => ({ allowed: false });
    expect(await mokv('acl test al admin')).toEqual({
      exit: 4,
      stdout: '',
      stderr:
        "mokv: al may not admin the cluster\nhint: run 'mokv acl explain' with the same arguments to see why\n",
    });
    expect((await mokv('acl test al admin -j')).stdout).toBe('{"allowed":false,"rules":[]}\n');
    first.behavior = () => new MokvError('PERMISSION_DENIED', 'you may not');
    expect(await mokv('acl test al admin')).toMatchObject({ exit: 5 });
  });

  it('explain shows the closest rule and the rule that would grant access', async () => {
    first.answers.explain = () => ({
      allowed: false,
      roles: ['ops'],
      nearest: 'p, ops, a*, consume',
      grant: 'p, al, b, consume',
    });
    expect(await mokv('acl explain al consume b')).toEqual({
      exit: 0,
      stdout:
        'al may not consume "b", with the roles ops\n' +
        'nearest: p, ops, a*, consume\n' +
        'grant:   p, al, b, consume\n',
      stderr: '',
    });
    expect(JSON.parse((await mokv('acl explain al consume b -j')).stdout)).toMatchObject({
      allowed: false,
      grant: 'p, al, b, consume',
    });
  });

  it('who-can lists the users', async () => {
    first.answers.whoCan = () => ({ users: ['al', 'bo'] });
    expect((await mokv('acl who-can produce k')).stdout).toBe('al\nbo\n');
    expect((await mokv('acl who-can admin -j')).stdout).toBe(
      '{"users":[{"user":"al","origin":"file"},{"user":"bo","origin":"file"}]}\n',
    );
  });
});

describe('acl policy', () => {
  const next = 'p, root, *, consume\np, al, cfg/*, produce\n';

  it('get prints the file as it is', async () => {
    expect((await mokv('acl policy get')).stdout).toBe(policies[0]);
    policies[1] = 'other';
    expect((await mokv('acl policy get --node n2')).stdout).toBe('other');
    expect(JSON.parse((await mokv('acl policy get -j')).stdout)).toMatchObject({
      policy: policies[0],
      file: 'policy.csv',
    });
  });

  it('set writes to every node, conditional on its current policy', async () => {
    policies[1] = next;
    const { exit, stdout, stderr } = await mokv('acl policy set -', { stdin: next });
    expect({ exit, stdout, stderr }).toEqual({
      exit: 0,
      stdout: 'n1: set\nn2: unchanged\n',
      stderr: '',
    });
    expect(policies).toEqual([next, next]);
    expect(first.calls.filter((call) => call === 'setPolicy')).toHaveLength(2);
  });

  it('set writes only to the managed members that the commit has not reached', async () => {
    const versions = [1, 1];
    for (const [index, node] of [first, second].entries()) {
      const { getPolicy } = node.answers;
      node.answers.getPolicy = (...all) => ({ ...getPolicy?.(...all), version: versions[index] });
      // Another administrator has meanwhile committed the old rules again.
      node.answers.commitPolicy = () => {
        versions[0] = 3;
        return {};
      };
    }
    const [before] = policies;
    expect(await mokv('acl policy set -', { stdin: next })).toMatchObject({ exit: 0, stderr: '' });
    expect(policies).toEqual([before, next]);
  });

  it('set changes nothing if a node rejects the policy or is unreachable', async () => {
    second.answers.setPolicy = () => {
      throw new MokvError('INVALID_ARGUMENT', 'line 2: unknown action');
    };
    expect(await mokv('acl policy set -', { stdin: next })).toMatchObject({
      exit: 2,
      stderr: 'mokv: n2: line 2: unknown action\n',
    });
    second.stop();
    const { exit, stderr } = await mokv('acl policy set -', { stdin: next });
    expect({ exit, hint: stderr.split('\n')[1] }).toEqual({
      exit: 6,
      hint: 'hint: start the node first, or skip it with --skip-silent',
    });
    expect(policies[0]).not.toBe(next);
    const skipping = await mokv('acl policy set - --skip-silent', { stdin: next });
    expect(skipping).toMatchObject({ exit: 0, stdout: 'n1: set\n' });
    expect(skipping.stderr).toMatch(/^skipping n2: /);
    expect(policies[0]).toBe(next);
  });

  it('set reports which node was modified concurrently', async () => {
    const behind = second.answers.setPolicy;
    second.answers.setPolicy = (request: { validateOnly: boolean }) => {
      if (!request.validateOnly) policies[1] = 'of somebody else';
      return behind?.(request as never) ?? {};
    };
    expect(await mokv('acl policy set -', { stdin: next })).toEqual({
      exit: 4,
      stdout: 'n1: set\n',
      stderr: 'mokv: n2: the policy was modified concurrently\n',
    });
  });

  it('set handles nodes that share a file', async () => {
    const own = first.answers.setPolicy;
    first.answers.setPolicy = (request) => {
      const answer = own?.(request) ?? {};
      policies[1] = policies[0];
      return answer;
    };
    expect((await mokv('acl policy set -', { stdin: next })).stdout).toBe('n1: set\nn2: set\n');
  });

  it('validate checks the policy on every node', async () => {
    expect(await mokv('acl policy validate -', { stdin: next })).toMatchObject({
      exit: 0,
      stdout: 'n1: valid\nn2: valid\n',
    });
    expect(policies[0]).not.toBe(next);
    expect(await mokv(`acl policy validate ${join(home, 'none')}`)).toMatchObject({ exit: 2 });
  });

  it('diff shows differing lines and groups identical diffs', async () => {
    const file = join(home, 'policy.csv');
    await writeFile(file, next);
    expect(await mokv(`acl policy diff ${file}`)).toMatchObject({
      exit: 4,
      stdout: 'n1, n2:\n+p, al, cfg/*, produce\n',
    });
    policies = [next, 'p, bo, *, consume\n'];
    const { exit, stdout } = await mokv(`acl policy diff ${file} -j`);
    expect({ exit, ...JSON.parse(stdout) }).toEqual({
      exit: 4,
      nodes: [
        { id: 'n1', differs: false, lines: [] },
        {
          id: 'n2',
          differs: true,
          lines: ['-p, bo, *, consume', '+p, root, *, consume', '+p, al, cfg/*, produce'],
        },
      ],
    });
    policies = [next, next];
    expect(await mokv(`acl policy diff ${file}`)).toEqual({
      exit: 0,
      stdout: 'n1, n2: the same\n',
      stderr: '',
    });
  });
});

describe('acl policy sync', () => {
  const right = '# a comment\np, root, *, consume\np, al, a, produce\n';
  const preview = 'n1: the same\nn2:\n+# a comment\n+p, al, a, produce\n';

  beforeEach(() => {
    policies[0] = right;
  });

  it("copies one node's policy to nodes with different rules", async () => {
    const dry = await mokv('acl policy sync --from n1 --dry-run');
    expect(dry).toEqual({ exit: 0, stdout: preview, stderr: '' });
    expect(policies[1]).not.toBe(right);
    const { exit, stdout } = await mokv('acl policy sync --from n1 -j');
    expect({ exit, ...JSON.parse(stdout) }).toEqual({
      exit: 0,
      nodes: [
        { id: 'n1', error: null, from: 'n1', changed: false, lines: [] },
        {
          id: 'n2',
          error: null,
          from: 'n1',
          changed: true,
          lines: ['+# a comment', '+p, al, a, produce'],
        },
      ],
    });
    expect(policies).toEqual([right, right]);
  });

  it('treats equivalent files as equal', async () => {
    policies[1] = 'p,al,a,produce\r\n\r\np, root, *, consume';
    expect(await mokv('acl policy sync -y')).toEqual({
      exit: 0,
      stdout: 'n1: unchanged\nn2: unchanged\n',
      stderr: '',
    });
    expect(policies[1]).not.toBe(right);
  });

  it('requires --from if there is no majority', async () => {
    const { exit, stderr } = await mokv('acl policy sync -y');
    expect({ exit, stderr }).toEqual({
      exit: 2,
      stderr: `${preview}mokv: no policy is shared by a majority of nodes: n1 and n2 differ
hint: choose the source node: 'mokv acl policy sync --from NODE'
`,
    });
    expect(await mokv('acl policy sync --from n9')).toMatchObject({ exit: 3 });
    expect(policies[1]).not.toBe(right);
  });

  it("proposes the majority's policy and applies it after confirmation", async () => {
    first.status = {
      ...first.status,
      servers: [...(first.status.servers ?? []), { id: 'n3', addr: first.endpoint, voter: true }],
    };
    expect(await mokv('acl policy sync')).toMatchObject({ exit: 2 });
    expect(await mokv('acl policy sync', { typed: 'no\n' })).toMatchObject({ exit: 9 });
    expect(policies[1]).not.toBe(right);
    const { exit, stdout, stderr } = await mokv('acl policy sync', { typed: 'y\n' });
    expect({ exit, stdout }).toEqual({
      exit: 0,
      stdout: 'n1: unchanged\nn2: set as on n1\nn3: unchanged\n',
    });
    expect(stderr).toContain('Copy the policy from n1 to n2? [y/N]');
    expect(policies[1]).toBe(right);
  });

  it('changes nothing if a node rejects the policy or cannot update its model', async () => {
    second.answers.setPolicy = () => {
      throw new MokvError('INVALID_ARGUMENT', 'line 2: unknown action');
    };
    expect(await mokv('acl policy sync --from n1')).toMatchObject({ exit: 2 });
    second.answers.getPolicy = () => ({ policy: right, model: 'another', digest: 'd' });
    second.answers.setPolicy = () => ({ digest: 'd' });
    expect(await mokv('acl policy sync --from n1')).toEqual({
      exit: 1,
      stdout: '',
      stderr: expect.stringContaining('n2: the server does not support this call'),
    });
  });
});

async function startNode(index: 0 | 1): Promise<FakeServer> {
  const node = await new FakeServer({ home }).start();
  const digestOf = (text: string) => createHash('sha256').update(text).digest('hex');
  node.answers.getPolicy = () => {
    const policy = policies[index];
    return { policy, model: 'm', digest: digestOf(policy), file: 'policy.csv' };
  };
  node.answers.setPolicy = (request: {
    readonly policy: string;
    readonly validateOnly: boolean;
    readonly expectedDigest: string;
  }) => {
    const digest = digestOf(request.policy);
    if (request.validateOnly) return { digest };
    if (request.expectedDigest !== digestOf(policies[index])) {
      throw new MokvError('CONDITION_FAILED', 'the policy was modified concurrently');
    }
    policies[index] = request.policy;
    return { digest };
  };
  return node;
}

function mokv(line: string, options: CommandRun = {}): Promise<CommandResult> {
  const environment = { home, endpoints: first.endpoint };
  return runCommand(line.split(' '), { environment, ...options });
}
