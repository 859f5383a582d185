import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';

describe('with a cluster', () => {
  const cluster = commandsForEachTest({ sharesClient: true });

  it('export -o env reports a changed case, and keeps names on request', async () => {
    cluster.setKeys({ 'p/TF_VAR_region': 'north', 'p/db/host': 'h' });
    expect((await cluster.run('export p/ -o env')).stderr).toContain(
      'TF_VAR_region -> TF_VAR_REGION',
    );
    const { stdout, stderr } = await cluster.run('export p/ -o env --keep-names');
    expect([stdout, stderr]).toEqual(['TF_VAR_region=north\n# key: db/host\ndb_host=h\n', '']);
    await cluster.run('apply - --format env --prefix q/', { stdin: stdout });
    expect([...cluster.store.items.keys()]).toEqual(
      expect.arrayContaining(['q/TF_VAR_region', 'q/db/host']),
    );
  });

  it.each([
    [
      'p/ -o yaml',
      { 'p/a': '1', 'p/a/b': '' },
      '"p/a" cannot be both a value and the parent of "p/a/b"',
    ],
    ['p/ -o env', { 'p/a': '', 'p/b c': '' }, 'cannot convert key "p/b c" to a variable name'],
    ['p/ -o env', { 'p/a': '\0' }, 'cannot write the value of "p/a"'],
    ['p -o yaml', { 'p/a': '' }, 'does not end with /'],
  ])('export %s prints no key for %j', async (words, keys, message) => {
    cluster.setKeys(keys);
    expect(await cluster.run(`export ${words}`)).toEqual({
      exit: 2,
      stdout: expect.stringMatching(/^.*export is incomplete.*\n$/),
      stderr: expect.stringContaining(message),
    });
  });

  it.each([
    ['yaml', '# empty key: ""\n# empty key: "db"\n# empty key: "db/"\ndb:\n  host: x\n'],
    ['env', '# empty key: ""\n# empty key: "db/"\n# key: db\nDB=\'\'\n# key: db/host\nDB_HOST=x\n'],
  ])('folder keys and empty sections survive an export as %s', async (format, stdin) => {
    cluster.setKeys({ 'p/': '', 'p/db': '', 'p/db/': '', 'p/db/host': 'x' });
    expect(await cluster.run(`export p/ -o ${format}`)).toEqual({
      exit: 0,
      stdout: stdin,
      stderr: '',
    });
    await cluster.run('apply - --prefix q/', { stdin });
    expect((await cluster.run('diff -r p/ q/')).exit).toBe(0);
  });

  it('numbers and Kubernetes labels are exported as they were applied', async () => {
    const stdin =
      'labels:\n  example.com/tier: web\npod:\n  app.kubernetes.io/name: a\nratio: 0.25\nv: "1.0"\n';
    await cluster.run('apply - --prefix p/', { stdin });
    expect(await cluster.run('export p/ -o yaml --unquote-numbers')).toMatchObject({
      stdout: stdin,
      stderr: '',
    });
  });

  it('export -o yaml quotes decimals, which may be versions, and names their keys', async () => {
    cluster.setKeys({ 'p/new': '3.10', 'p/old': '3.7', 'p/port': '80' });
    const { stdout, stderr } = await cluster.run('export p/ -o yaml');
    expect(stdout).toBe('new: "3.10"\nold: "3.7"\nport: 80\n');
    expect(stderr).toMatch(/1 key \("p\/old"\) quoted.*\n.*--unquote-numbers/);
  });

  it.each([
    ['yaml', 'db:\n  "": ""\nk8s.io:\n  name: a\n'],
    ['env', "# key: db/\nDB_=''\n# key: k8s.io/name\nK8S_IO_NAME=a\n"],
  ])('export -o %s --literal-keys prints what 0.3 did', async (format, stdout) => {
    cluster.setKeys({ 'p/db/': '', 'p/k8s.io/name': 'a' });
    expect((await cluster.run(`export p/ -o ${format} --literal-keys`)).stdout).toBe(stdout);
  });

  it('apply summarizes the changed keys that will not round-trip', async () => {
    const stdin = 'a:\nb: "5432"\nc: 1.10\nd: no\ne: {text/html: x}\nf: {0: x}\ng/h: 1';
    const { stderr } = await cluster.run('apply -', { stdin });
    expect(stderr).toBe('mokv: export -o yaml will print 1 key ("e/text/html") nested at each /\n');
    expect((await cluster.run('apply -', { stdin })).stderr).toBe('');
  });

  it('a variable updates the key that it maps to', async () => {
    cluster.setKeys({ 'p/db/host': 'old', 'p/proxy': '1' });
    const apply = (stdin: string) => cluster.run('apply - --prefix p/ --prune -y', { stdin });
    expect((await apply('DB_HOST=\nproxy=1')).stderr).toContain('would clear 1 key ("p/db/host")');
    expect((await apply('DB_HOST=new\nproxy=1\nPROXY=2')).stdout).toContain(
      '+ p/PROXY\n~ p/db/host\n1 created',
    );
    cluster.setKeys({ 'p/db-host': '' });
    expect((await apply('DB_HOST=x')).stderr).toContain('both map to the variable DB_HOST');
  });
});
