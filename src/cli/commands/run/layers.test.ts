import { readdirSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { logging, runForEachTest } from '../../../../test/support/cli/run-command.ts';

const { cluster, at, save, read, holds, run, start, expectRefusal } = runForEachTest();

const layers = '--prefix base/ --prefix prod/';

async function apply(prefix: string, stdin: string): Promise<void> {
  const applied = await cluster.run(`apply - --format yaml --prune -y --prefix ${prefix}`, {
    stdin,
  });
  expect(applied).toMatchObject({ exit: 0 });
}

beforeEach(() => save('in', '{{ data | json }}'));

describe('a list in a later prefix', () => {
  const document = '{"allow":["c"],"deny":[],"pin":"1"}';
  const line = `${layers} --template ~/in --once --cache ~/copy`;
  beforeEach(async () => {
    await apply('base/', '{allow: [a, b], deny: [a]}');
    await apply('prod/', '{allow: [c], deny: [], pin: "1"}');
  });

  it('replaces the earlier one in every output, none of which has a marker', async () => {
    const { stdout } = await run(`${line} --dir ~/d --env -- sh -c 'env > ~/env'`);
    expect(stdout).toBe(document);
    expect(read('env').match(/^(ALLOW|DENY).*/gm)).toEqual(['ALLOW_0=c']);
    expect(readdirSync(at('d/..data'), { recursive: true }).sort()).toEqual([
      'allow',
      'allow/0',
      'pin',
    ]);
  });

  it('is cached with its types, for the same flags only', async () => {
    await run(line);
    cluster.server.stop();
    expect(await run(line)).toMatchObject({ exit: 0, stdout: document });
    await expectRefusal(`${line} --merge-lists`, 6, 'list flags');
  });

  it('replaces the items that a cache of 0.6.0 has merged', async () => {
    await run(`${line} --merge-lists`);
    const { source, revision } = JSON.parse(read('copy')).mokv_run_cache;
    const keys = [
      ['prod/allow/0', 'allow/0', btoa('c')],
      ['base/allow/1', 'allow/1', btoa('b')],
    ];
    const old = { source: { ...source, lists: undefined }, revision, keys };
    save('copy', JSON.stringify({ mokv_run_cache: old }));
    cluster.server.stop();
    expect((await run(line)).stdout).toBe('{"allow":["c"]}');
    expect((await run(`${line} --merge-lists`)).stdout).toBe('{"allow":["c","b"]}');
  });

  it('takes effect if it is empty and all that its prefix has, and outlasts the prefix', async () => {
    start(`${layers} --template ~/in:~/out --strict`);
    await holds('out', document);
    await apply('prod/', 'deny: []');
    await holds('out', '{"allow":["a","b"],"deny":[]}');
    cluster.store.delete('prod/deny/');
    cluster.setKeys({ 'base/allow/0': 'new' });
    await holds('out', '{"allow":["new","b"],"deny":[]}');
  });
});

describe('a list of maps that would lose a field', () => {
  beforeEach(() => cluster.setKeys({ 'base/u/0/admin': 'true', 'prod/u/0/name': 'guest' }));

  it('needs a flag at startup', async () => {
    const line = `${layers} --template ~/in --once`;
    expect(await run(line)).toMatchObject({
      exit: 2,
      stderr: expect.stringMatching(
        /"base\/u\/0\/admin".*\[ambiguous-list].*--replace-lists.*--merge-lists/s,
      ),
    });
    expect((await run(`${line} --replace-lists`)).stdout).toBe('{"u":[{"name":"guest"}]}');
    expect((await run(`${line} --merge-lists`)).stdout).toContain('"admin":true');
  });

  it.each(['', '--rolling r --reload true --min-uptime 0'])(
    'skips updates until it is fixed: %j',
    async (flags) => {
      cluster.setKeys({ 'prod/u/0/admin': 'false' });
      const told = start(`${layers} --template ~/in:~/out ${flags}`);
      const before = '{"u":[{"admin":false,"name":"guest"}]}';
      await holds('out', before);
      cluster.store.delete('prod/u/0/admin');
      await told('[ambiguous-list]');
      expect(read('out')).toBe(before);
      cluster.store.delete('base/u/0/admin');
      await holds('out', '{"u":[{"name":"guest"}]}');
    },
  );
});

it('restarts nothing for a change of type that no output shows', async () => {
  const told = start(`--prefix c/ --cache ~/copy --dir ~/d --env -- ${logging}`);
  await holds('log', '1');
  await apply('c/', '{a: "1", b: []}');
  await expect.poll(() => read('copy')).toMatch(/"string".*"list"/);
  await apply('c/', '{a: "2", b: []}');
  await told('restarting');
  await holds('log', '12');
});

describe('an override that only has the same variable name', () => {
  beforeEach(() =>
    cluster.setKeys({ 'base/db/host': 'old', 'base/a': '1', 'prod/DB_HOST': 'new' }),
  );

  it.each(['--template ~/in', '--dir ~/d --env -- true', '--env --template ~/in -- true'])(
    'is refused with %s',
    async (flags) => {
      await expectRefusal(
        `${layers} --once ${flags}`,
        2,
        '"prod/DB_HOST" overrides "base/db/host"',
      );
      expect(readdirSync(at('.'))).toEqual(['in']);
    },
  );

  it('is accepted if no file gets the overridden value', async () => {
    const program = `-- sh -c 'test $DB_HOST = new'`;
    expect(await run(`${layers} ${program}`)).toMatchObject({ exit: 0 });
    save('in', '{{ data.a }} {{ data.DB_HOST }}');
    const { exit, stdout } = await run(`${layers} --once --env --template ~/in ${program}`);
    expect([exit, stdout]).toEqual([0, '1 new']);
  });

  it.each(['--keep-names', '--skip-var prod/DB_HOST'])('is no override with %s', async (flag) => {
    expect(await run(`${layers} --env --dir ~/d ${flag} -- true`)).toMatchObject({ exit: 0 });
  });
});
