import { beforeAll, describe, expect, it, vi } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import { nodeForFile } from '../../../test/support/cli/command-node.ts';
import { KvClient } from '../../client/kv-client.ts';

const cluster = commandsForEachTest();

async function imported(stdin: string | Buffer, words = 'import -') {
  const { exit, stderr } = await cluster.run(words, { stdin });
  const items = [...cluster.store.items].map(([key, { value }]) => [key, value]);
  return {
    exit,
    stderr: Buffer.from(stderr, 'latin1').toString(),
    keys: Object.fromEntries(items),
  };
}

function lines(records: readonly object[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join('');
}

describe('a mokv export', () => {
  it('preserves text, binary values and TTLs, and skips leased keys', async () => {
    const stdin = lines([
      { key: 'a', value: '1', rev: 7 },
      { key: 'b', value_b64: 'AP8=', ttl_ms: 50_000, expires_at_ms: 1 },
      { key: 'c', value: '', lease_id: '7' },
    ]);
    expect(await imported(stdin)).toEqual({
      exit: 0,
      stderr: 'mokv: 1 key ("c") skipped: leases cannot be imported\n',
      keys: { a: '1', b: '\0\xff' },
    });
    expect(JSON.parse((await cluster.run('get b --meta -j')).stdout)).toHaveProperty(
      'expires_at_ms',
    );
  });

  it.each(['import -', 'apply - -y'])(
    '%s leaves a live key alone if its record has expired',
    async (words) => {
      cluster.setKeys({ a: 'live' });
      const stdin = lines([{ key: 'a', value: 'old', rev: 7, create_rev: 7, ttl_ms: 1 }]);
      const stderr = expect.stringContaining('1 key ("a") skipped: already expired');
      expect(await imported(stdin, words)).toEqual({ exit: 0, stderr, keys: { a: 'live' } });
    },
  );

  it('may contain null fields and escaped surrogate pairs', async () => {
    const line =
      '{"key":"a","value":"\\ud83d\\ude00","value_b64":null,"ttl_ms":null,"lease_id":null}';
    expect(await imported(line)).toEqual({ exit: 0, stderr: '', keys: { a: '\xf0\x9f\x98\x80' } });
  });

  it('triggers a warning for unknown fields', async () => {
    expect(await imported('{"key":"a","value":"1","expires":5}')).toEqual({
      exit: 0,
      stderr: 'mokv: ignoring unknown fields: "expires"\n',
      keys: { a: '1' },
    });
  });

  it.each([
    ['{"key":"a","value":"x\\ud83d"}', 'value: \\ud83d is an unpaired surrogate'],
    ['{"key":"\\uDE00","value":""}', 'key: \\ude00 is an unpaired surrogate'],
    ['{"key":"a","value":"","ttl":"30s"}', 'unknown field "ttl": use ttl_ms to set a TTL'],
    ['mokv snapshot 1', 'this is a snapshot, not an export'],
    ['x', 'Unexpected character'],
    ['{"value":"1"}', 'key: '],
    ['{"key":"","value":"1"}', 'the key is empty'],
    ['{"key":"a"}', 'expected exactly one of value and value_b64'],
    ['{"key":"a","value":null}', 'expected exactly one of value and value_b64'],
    ['{"key":"a","value":"","value_b64":""}', 'expected exactly one of value and value_b64'],
    ['{"key":"a","value":"","ttl_ms":0}', 'ttl_ms: '],
    ['{"key":"a","value":"","value_type":"set"}', 'value_type: '],
    ['{"key":"a","value":"1","value":""}', 'duplicate field "value"'],
    ['{"key":"a","flags":0}', 'value: '],
    ['{"header":"a","footer":"b"}', 'header: '],
  ])('%s is rejected', async (text, message) => {
    const stderr = expect.stringContaining(`mokv: line 3: ${message}`);
    expect(await imported(`\n# mine\n${text}\n`)).toEqual({ exit: 2, stderr, keys: {} });
  });
});

describe('an export with types', () => {
  const node = nodeForFile();
  const yaml = 'empty: []\npin: "482913"\nratio: 0.3\n';
  const run = async (line: string, stdin = '') => (await node.run(line, { stdin })).stdout;
  beforeAll(() => run('apply - --prefix p/', yaml));

  it.each(['import', 'apply'])('keeps them through %s --prefix', async (command) => {
    await run(`${command} - --prefix ${command}/`, await run('export p/'));
    expect(await run(`export ${command}/p/ -o yaml`)).toBe(yaml);
  });

  it('keeps them if its .env form is applied with --prune', async () => {
    const env = await run('export p/ -o env');
    expect(env).not.toContain('EMPTY');
    expect(await run('apply - --prefix p/ --prune -y', env)).toContain('3 unchanged');
    expect(await run('export p/ -o yaml')).toBe(yaml);
  });

  it('is imported without markers if the cluster cannot record them', async () => {
    using _old = vi.spyOn(KvClient.prototype, 'recordsValueTypes').mockResolvedValue(false);
    const { keys } = await imported(await run('export p/'));
    expect(keys).toEqual({ 'p/pin': '482913', 'p/ratio': '0.3' });
  });
});

describe('a Consul export', () => {
  const records = [
    { key: 'app/', flags: 0, value: '' },
    { key: 'app/bytes', flags: 0, value: 'AP8=' },
    { key: 'app/db', flags: 42, value: 'cG9zdGdyZXM=' },
  ];
  const ofApi = records.map(({ key, flags, value }) => ({
    LockIndex: 0,
    Key: key,
    Flags: flags,
    Value: value || null,
  }));

  it.each([
    ['in its original form', JSON.stringify(records, undefined, '\t')],
    ['on one line', JSON.stringify(records)],
    ['after jq', lines(records)],
    [
      'with reordered fields',
      lines(records.map(({ key, value, flags }) => ({ key, value, flags }))),
    ],
    ['with flags as text', lines(records.map((one) => ({ ...one, flags: `${one.flags}` })))],
    ['from its API', JSON.stringify(ofApi)],
  ])('is decoded %s', async (_, stdin) => {
    expect(await imported(stdin)).toEqual({
      exit: 0,
      stderr:
        'mokv: detected Consul export format; decoding Base64\n' +
        'mokv: 1 key ("app/db") with Consul flags dropped: mokv does not support them\n',
      keys: { 'app/': '', 'app/bytes': '\0\xff', 'app/db': 'postgres' },
    });
  });

  it.each(['web-1', 'true'])('is not decoded again after a script has done so: %s', async (b) => {
    const stdin = lines([
      { key: 'a', flags: 0, value: '8080' },
      { key: 'b', flags: 0, value: b },
    ]);
    expect(await imported(stdin)).toEqual({ exit: 0, stderr: '', keys: { a: '8080', b } });
  });

  it('is decoded after a script has added a field', async () => {
    const stdin = lines(records.map((one) => ({ ...one, env: 'prod', lease_id: null })));
    expect((await imported(stdin)).keys).toMatchObject({ 'app/db': 'postgres' });
  });

  it('rejects a value that was edited by hand and happens to be Base64', async () => {
    const stdin = JSON.stringify([...records, { key: 'port', flags: 0, value: '8080' }]);
    expect((await imported(stdin)).stderr).toContain(
      '1 key ("port") decoded from Base64 to binary',
    );
  });

  it('is rejected if only some of it is Base64', async () => {
    expect(
      await imported(
        JSON.stringify([...records, { key: 'b', flags: 0, value: 'web-1' }]).replaceAll(
          '},',
          '},\n',
        ),
      ),
    ).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('line 4: the value is not valid Base64'),
    });
  });
});

describe('NDJSON with custom fields', () => {
  it.each([
    [[{ key: 'a', value: 'aGk=', flags: 1 }]],
    [[{ key: 'a', flags: 1, value: 'aGk=', owner: 'ann' }]],
    [[{ key: 'a', flags: 0, value: 'd41d8cd98f00b204e9800998ecf8427e' }]],
    [
      [
        { key: 'a', flags: 0, value: 'aGk=' },
        { key: 'b', flags: 2, value: 'web-1' },
      ],
    ],
    [['aGk=', 'aG8=', 'web-1'].map((value, at) => ({ key: `k${at}`, value, flags: 0 }))],
  ])('needs --format if it could be from Consul: %j', async (records) => {
    const keys = Object.fromEntries(records.map(({ key, value }) => [key, value]));
    const stderr = expect.stringContaining('[ambiguous-value]');
    expect(await imported(lines(records))).toEqual({ exit: 2, stderr, keys: {} });
    expect(await imported(lines(records), 'import - --format mokv')).toMatchObject({
      exit: 0,
      keys,
    });
  });

  it.each([{ kvs: [1] }, { flags: 0 }])('is stored as written with %j', async (fields) => {
    const stdin = lines([{ key: 'a', value: 'web-1', ...fields }]);
    expect(await imported(stdin)).toMatchObject({ exit: 0, keys: { a: 'web-1' } });
  });

  it.each([
    ['mokv', '{"key":"a","value":"aGk="}\n', 'aGk='],
    ['consul', '[{"key":"a","value":"aGk="}]', 'hi'],
    ['consul', '{"key":"a","value":"aGk=","flags":1}\n', 'hi'],
  ])('suggests and obeys --format %s', async (format, stdin, a) => {
    expect((await imported(stdin)).stderr).toContain(`--format ${format}`);
    expect((await imported(stdin, `import - --format ${format}`)).keys).toEqual({ a });
  });
});

it('reports how many keys were written before a bad record', async () => {
  expect((await imported('{"key":"a","value":"1","rev":1}\nx\n')).stderr).toContain(
    '0 keys imported before this error',
  );
});

describe('an etcd export', () => {
  const revisions = { create_revision: 3, mod_revision: 3, version: 1 };
  const empty = { key: 'ZW1wdHk=', ...revisions };
  const kvs = [
    empty,
    { key: 'ZS9kYg==', ...revisions, value: 'cG9zdGdyZXM=' },
    { key: 'bG9jaw==', ...revisions, lease: 7 },
  ];
  const header = { cluster_id: 1, revision: 3 };

  it.each([
    ['in its original form', JSON.stringify({ header, kvs, count: 3 })],
    ['indented', JSON.stringify({ header, kvs, count: 3 }, undefined, 2)],
    ['after jq', lines(kvs)],
    ['as an array', JSON.stringify(kvs)],
  ])('is decoded %s, by import and apply', async (_, stdin) => {
    const stderr =
      'mokv: detected etcd export format; decoding Base64\n' +
      'mokv: 1 key ("lock") skipped: leases cannot be imported\n';
    expect(await imported(stdin)).toEqual({
      exit: 0,
      stderr,
      keys: { empty: '', 'e/db': 'postgres' },
    });
    expect(await cluster.run('diff -', { stdin })).toEqual({
      exit: 0,
      stderr,
      stdout: '0 to create, 0 to update, 0 to delete, 2 unchanged\n',
    });
  });

  it('continues past a non-UTF-8 key and exits with an error', async () => {
    const stdin = JSON.stringify({ header, kvs: [{ key: 'cC//', ...revisions }, ...kvs] });
    expect(await imported(stdin)).toEqual({
      exit: 2,
      stderr: expect.stringContaining('1 key ("p/\ufffd") skipped: non-UTF-8 keys'),
      keys: { empty: '', 'e/db': 'postgres' },
    });
  });

  it('is rejected if a script has decoded only its keys', async () => {
    expect(await imported(lines([{ key: 'e/x', ...revisions, value: 'AP8=' }]))).toEqual({
      exit: 2,
      stderr: expect.stringContaining('line 1: the key is not valid Base64'),
      keys: {},
    });
  });

  it('does not clear values if it was created with --keys-only', async () => {
    cluster.setKeys({ empty: 'precious' });
    expect(await imported(JSON.stringify({ header, kvs: [empty] }))).toEqual({
      exit: 2,
      stderr: expect.stringContaining('the export contains no values'),
      keys: { empty: 'precious' },
    });
  });

  it('may be empty or partial', async () => {
    expect(await imported(JSON.stringify({ header }))).toEqual({ exit: 0, stderr: '', keys: {} });
    expect((await imported(JSON.stringify({ header, kvs, more: true }))).stderr).toContain(
      'only some of the selected keys',
    );
  });

  it.each(['import -', 'apply -', 'snapshot inspect -', 'snapshot restore - --yes'])(
    '%s recognizes an etcd snapshot',
    async (words) => {
      const stdin = Buffer.alloc(4096);
      stdin.write('00000000000000000400000000000000edda0ced0200000000100000', 'hex');
      expect(await imported(stdin, words)).toEqual({
        exit: 2,
        stderr: expect.stringMatching(
          /^mokv: stdin is an etcd snapshot.*\nhint: .*mokv from-etcd HOST:2379\n$/,
        ),
        keys: {},
      });
    },
  );
});

it('limits the tokens of a record, but not the commas in its value', async () => {
  const list = `[${'1,'.repeat(1_000_000)}1]`;
  expect((await imported(`{"key":"a","value":"","x":${list}}`)).stderr).toContain(
    'more than 1000000 tokens',
  );
  expect((await imported(lines([{ key: 'a', value: ','.repeat(1_000_001) }]))).exit).toBe(0);
});
