import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { mokv as runMokv } from '../../support/processes/mokv-process.ts';
import { createAdditionalNode } from '../../support/processes/node-clusters.ts';
import { type Cluster, startEtcdCluster, startMokvCluster } from './clusters.ts';
import { Etcdctl, withoutIdsAndTimes } from './etcdctl.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from './programs.ts';

// Each test depends on the state left by earlier tests, so none can be retried.
describe.runIf(hasEtcdPrograms('tests with etcdctl'))('etcdctl', () => {
  const clusters: Cluster[] = [];
  let etcd: Etcdctl;
  let mokv: Etcdctl;

  beforeAll(async () => {
    const shape = { nodes: 3, security: 'TLS' } as const;
    etcd = await atFollower(await startEtcdCluster(shape));
    mokv = await atFollower(await startMokvCluster(shape));
  }, buildMs);

  afterAll(() => Promise.all(clusters.map((cluster) => cluster.end())));

  async function atFollower(cluster: Cluster): Promise<Etcdctl> {
    clusters.push(cluster);
    const leader = await cluster.leader();
    const follower = cluster.nodes.find((node) => node !== leader) ?? leader;
    return new Etcdctl(await etcdProgram('etcdctl'), cluster, follower);
  }

  /** Asserts that both clusters produce the same output, and returns it. */
  async function expectSameOutput(script: (etcdctl: Etcdctl) => Promise<string>): Promise<string> {
    const [real, ours] = await Promise.all([script(etcd), script(mokv)]);
    expect(withoutIdsAndTimes(ours)).toBe(withoutIdsAndTimes(real));
    return ours;
  }

  it('put, get and del', async () => {
    const lines = [
      ...['get a -w json', 'put a 1', 'put a 3 --prev-kv', 'put ab 2 -w json', 'put b 1 -w fields'],
      ...['put a --ignore-value', 'put none --ignore-value', 'put a 4 --lease=7b', 'put  empty'],
      ...[
        'get a',
        'get a b -w json',
        'get a --prefix --keys-only',
        'get a --rev=2',
        'get a --rev=99',
      ],
      ...[
        'get a --from-key --limit=2 -w json',
        'get a z --count-only -w fields',
        'get a z --stream',
      ],
      ...['get a z --sort-by=VALUE --order=DESCEND', 'get a z --min-mod-rev=5 --max-create-rev=4'],
      ...['get a --consistency=s --print-value-only --hex', 'get a --user=someone:secret'],
      ...['del none', 'del b --prev-kv', 'del a --prefix --prev-kv -w json'],
    ];
    expect(await expectSameOutput(each(lines))).toContain('$ get a --rev=2\na\n1\n');
  });

  it('txn', async () => {
    const txn =
      'ver("t") = "0"\nmod("u") < "9"\n\nput t 1\nput "\\xff" 2\nget t\n\nget "\\xff"\ndel t\n\n';
    expect(await expectSameOutput((one) => one.run('txn', txn))).toMatch(/^SUCCESS/);
    expect(await expectSameOutput((one) => one.run('txn -w json', txn))).toContain('"deleted":1');
    expect(await expectSameOutput((one) => one.run('txn', '\nput t 1\nput t 2\n\n\n'))).toContain(
      'duplicate',
    );
  });

  it('watch', async () => {
    const output = await expectSameOutput(async (one) => {
      const watch = one.start('watch -i');
      watch.stdin.write('watch a --prefix --rev=2 --prev-kv\n');
      await one.run('put az last');
      await watch.printed('last');
      watch.stdin.write('progress\n');
      await watch.printed('progress notify');
      return watch.end('SIGINT');
    });
    expect(output).toContain('DELETE\nab\n2\n');
  });

  it('compaction', async () => {
    const lines = [
      'compaction 4 --physical',
      'compaction 4',
      'compaction 99',
      'get a --rev=3',
      'get a --rev=4',
      'watch a --rev=3',
    ];
    expect(await expectSameOutput(each(lines))).toContain('compacted revision 4');
  });

  it('lease', async () => {
    const output = await expectSameOutput(async (one) => {
      const granted = await one.run('lease grant 600');
      const [, id] = granted.split(' ');
      const looks = [
        'get l -w json',
        'lease list',
        `lease timetolive ${id} --keys`,
        `lease keep-alive --once ${id}`,
        `lease revoke ${id}`,
      ];
      const lines = [
        `put l 1 --lease ${id}`,
        'put l 2 --ignore-lease',
        ...looks,
        ...looks,
        `lease keep-alive ${id}`,
      ];
      return granted + (await each(lines)(one));
    });
    expect(output).toContain('attached keys([l])');
  });

  it('lock', async () => {
    const output = await expectSameOutput(async (one) => {
      const first = one.start('lock door');
      await first.printed('door/');
      const second = one.run('lock door printenv ETCD_LOCK_REV');
      await untilCount(one, 'door/', 2);
      return (await first.end('SIGINT')) + (await second);
    });
    expect(output).toMatch(/^door\/\w+\n\n\d+\n$/);
  });

  it('elect', async () => {
    const output = await expectSameOutput(async (one) => {
      const listener = one.start('elect --listen chair');
      const first = one.start('elect chair first');
      await Promise.all([first.printed('first'), listener.printed('first')]);
      const second = one.start('elect chair second');
      await untilCount(one, 'chair/', 2);
      await first.end('SIGINT');
      await Promise.all([second.printed('second'), listener.printed('second')]);
      await second.end('SIGINT');
      return listener.end('SIGKILL');
    });
    expect(output).toMatch(/^chair\/\w+\nfirst\nchair\/\w+\nsecond\n$/);
  });

  it('make-mirror', async () => {
    const output = await expectSameOutput(async (one) => {
      const { ca, cert, key } = one.cluster.tls ?? {};
      const files = `--dest-cacert=${ca} --dest-cert=${cert} --dest-key=${key}`;
      await one.run('put from/a 1');
      const mirror = one.start(
        `make-mirror --prefix=from/ --dest-prefix=to/ ${files} ${one.node.url}`,
      );
      await untilCount(one, 'to/', 1);
      await one.run('put from/b 2');
      await untilCount(one, 'to/', 2);
      await mirror.end('SIGINT');
      return one.run('get to/ --prefix');
    });
    expect(output).toBe('to/a\n1\nto/b\n2\n');
  });

  it('alarm, defrag and endpoint health', async () => {
    const lines = [
      'alarm list',
      'alarm disarm',
      'defrag --cluster',
      'endpoint health --cluster',
      'auth status',
    ];
    expect((await expectSameOutput(each(lines))).match(/is healthy/g)).toHaveLength(3);
  });

  it('endpoint status, except for sizes, log length and patch version', async () => {
    const own = /^"(DBSize\w*|Raft\w*Index|Leader|Version)".*/gm;
    await expectSameOutput(async (one) =>
      (await one.run('endpoint status -w fields')).replaceAll(own, '$1'),
    );
    const rows = (await mokv.run('endpoint status --cluster')).split('\n');
    expect(
      rows.filter((row) => row.includes('true')).map((row) => row.split(', ').slice(0, 3)),
    ).toEqual([[(await mokv.cluster.leader()).url, expect.any(String), '3.7.0']]);
  });

  it('endpoint hashkv, except for the hash value, which matches across nodes', async () => {
    const lines = [0, 3, 5, 999].map((revision) => `endpoint hashkv --rev=${revision} -w json`);
    await expectSameOutput(async (one) => (await each(lines)(one)).replaceAll(/"hash":\d+/g, ''));
    const hashes = await each(
      [5, 6].map((revision) => `endpoint hashkv --cluster --rev=${revision} -w json`),
    )(mokv);
    const all: string[] = hashes.match(/"hash":\d+/g) ?? [];
    expect(all.map((hash) => all.indexOf(hash))).toEqual([0, 0, 0, 3, 3, 3]);
  });

  it('check datascale passes', async () => {
    expect(await mokv.run('check datascale')).toContain('PASS: Approximate system memory used');
  });

  it('snapshot save writes a file that mokv can restore', async () => {
    const large = Buffer.alloc(1_500_000, 0xfe);
    expect(await expectSameOutput((one) => one.run('put large', large))).toBe('OK\n');
    expect(await expectSameOutput(each(['snapshot save backup']))).toContain(
      'Snapshot saved at backup',
    );
    const saved = await mokv.run('get  --prefix');
    const fresh = await atFollower(await startMokvCluster({ nodes: 1, security: 'TLS' }));
    const env = { HOME: fresh.cluster.home, MOKV_ENDPOINTS: new URL(fresh.node.url).host };
    const file = join(mokv.cluster.home, 'backup');
    const restored = await runMokv(['snapshot', 'restore', file, '--yes'], { env });
    expect(restored.code, restored.stderr).toBe(0);
    expect((await fresh.run('get  --prefix')) === saved).toBe(true);
  });

  it('downgrade is rejected with a hint', async () => {
    expect(await etcd.run('downgrade validate 3.6')).toContain('success');
    for (const action of ['validate 3.6', 'enable 3.6', 'cancel']) {
      expect(await mokv.run(`downgrade ${action}`)).toContain(
        "restore a backup from 'mokv snapshot save'",
      );
    }
  });

  it('move-leader', async () => {
    await expectSameOutput(async (one) => {
      const leader = await one.cluster.leader();
      const next = one.cluster.nodes.find((node) => node !== leader && node !== one.node);
      const ids = ['1', await one.memberId(leader.name), await one.memberId(`${next?.name}`)];
      const output = await each(ids.map((id) => `move-leader ${id}`))(one.at(leader));
      expect(await one.cluster.leader()).toBe(next);
      return output;
    });
  });

  it('member list, update and promote', async () => {
    await expectSameOutput(async (one) =>
      withoutIdsAndTimes(await one.run('member list'))
        .split('\n')
        .sort()
        .join('\n'),
    );
    const output = await expectSameOutput(async (one) => {
      const [first, second] = (await one.json('member list --hex')).members;
      const url = `--peer-urls=${first.peerURLs}`;
      return each([
        ...[first.ID, second.ID, 1].map((id) => `member update ${id} ${url}`),
        ...[`member promote ${first.ID}`, 'member promote 1', 'member remove 1'],
      ])(one);
    });
    expect(output).toContain('updated in cluster');
  });

  it('member add (requires a running, named node) and member remove', async () => {
    const node = await createAdditionalNode(mokv.cluster.home, 'n4');
    onTestFinished(async () => void (await node.end('SIGKILL')));
    const add = (name: string) =>
      `member add n4 --learner --peer-urls=https://${name}${node.endpoint}`;
    expect(await mokv.run(add(''))).toContain(
      `put its name in the URL: https://NAME@${node.endpoint}`,
    );
    node.spawn();
    await node.logged('"msg":"serving"');
    const output = await expectSameOutput(async (one) => {
      // etcd rejects membership changes until its members have been connected for a few seconds.
      const added = await until('the cluster to be healthy', async () => {
        const answer = await one.run(add(one === mokv ? 'n4@' : ''));
        return answer.includes('unhealthy') ? undefined : answer;
      });
      const [, id] = added.split(/ +/);
      if (one === mokv) expect(await one.run(`member promote ${id}`)).toContain('promoted');
      return added.replaceAll(/n\d[=@]/g, '') + (await one.run(`member remove ${id}`));
    });
    expect(output).toContain('removed from cluster');
  });

  it('member remove of the leader', async () => {
    const { name } = await mokv.cluster.leader();
    const other = mokv.at(mokv.cluster.nodes.find((node) => node.name !== name) ?? mokv.node);
    expect(await other.run(`member remove ${await other.memberId(name)}`)).toContain(
      'removed from',
    );
    expect(await other.run('member list')).not.toContain(name);
  });

  it('alarm NOSPACE is active only while the store is full', async () => {
    const shape = { nodes: 1, security: 'plain' } as const;
    const small = await atFollower(await startMokvCluster(shape, ['--store-bytes-max=1000000']));
    expect(await small.run('endpoint status')).toContain('1.0 MB, true');
    await small.run('put large', Buffer.alloc(1_000_000));
    expect(await small.run('put a 1')).toContain('database space exceeded');
    expect(await small.run('alarm list')).toMatch(/^memberID:\d+ +alarm:NOSPACE/);
    expect(await small.run('endpoint status')).toContain('alarm:NOSPACE');
    expect(await small.run('alarm disarm')).toContain('the store is still full; delete keys');
    await small.run('del large');
    expect(await small.run('alarm list')).toBe('');
  });

  it('endpoint status without a leader', async () => {
    for (const node of mokv.cluster.nodes) if (node !== mokv.node) await node.kill();
    await expect
      .poll(() => mokv.run('endpoint status'), { timeout: 30_000 })
      .toMatch(/3\.7\.0.*etcdserver: no leader/);
  });
});

/** Returns a script that runs the commands and echoes each one with its output. */
function each(lines: readonly string[]): (etcdctl: Etcdctl) => Promise<string> {
  return async (etcdctl) => {
    let output = '';
    for (const line of lines) output += `$ ${line}\n${await etcdctl.run(line)}`;
    return output;
  };
}

async function untilCount(etcdctl: Etcdctl, prefix: string, count: number): Promise<void> {
  await until(
    `${count} keys below ${prefix}`,
    async () => (await etcdctl.json(`get ${prefix} --prefix`)).count === count || undefined,
  );
}
