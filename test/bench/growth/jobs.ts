import { lock } from '../../../src/client/index.ts';
import { until } from '../../support/poll.ts';
import { itemsOf } from './items.ts';
import type { Job, Lab } from './lab.ts';
import type { LibraryCall } from './library-calls.ts';

/** Jobs that share their data. Each must also work without the others. */
export interface Group {
  readonly name: string;
  /** Ten times this must be within the documented limits. */
  readonly usualSize: number;
  readonly prepare: (lab: Lab) => Promise<unknown>;
  readonly jobs: Readonly<Record<string, Job>>;
}

type Check = Job['isWhole'];

const hourMs = 3_600_000;

const printsAll: Check = ({ size }, output) =>
  new Set(output.match(/(?<=item)\d{6}/gi)).size === size;
const printsAllOrSaysSo: Check = (lab, output) =>
  printsAll(lab, output) || /\d more lines/.test(output);
const printsSize: Check = ({ size }, output) =>
  new RegExp(`\\b${size}\\b`).test(output.replaceAll(/(?<=\d),(?=\d{3})/g, ''));
const printsLines: Check = ({ size }, output) => output.split('\n').length > size;
const prints = (text: RegExp) => (_: Lab, output: string) => text.test(output);
/** Checks that another command prints every name afterward. */
const after = (line: string) => async (lab: Lab) => printsAll(lab, await lab.shell(line));
const fillsOut: Check = async (lab) => (await lab.count('out/')) === lab.size;
const emptiesOut: Check = async (lab) => (await lab.count('out/')) === 0;

const fill = (prefix: string, value?: string) => (lab: Lab) =>
  lab.kv.import(itemsOf(lab.names, prefix, value));
const withOut = { before: fill('out/', 'another value') };
const differs = { ...withOut, exitCode: 4 };
const first = (line: string) => ({ before: (lab: Lab) => lab.shell(line) });

function job(line: string, isWhole = printsAll, rest: Partial<Job> = {}): Job {
  return { line, isWhole, ...rest };
}

function library(call: LibraryCall, rest: Partial<Job> = {}): Job {
  return job(`node "$LIBRARY_CALLS" ${call}`, printsSize, { only: 'pipe', ...rest });
}

/** Opens a view of the dashboard, and quits at the first frame that shows its data. */
function dashboard(view: string, shown = /item\d{6}/): Job {
  const dialog = () => [[shown, 'q'] as const];
  return job(`mokv top --view ${view}`, prints(shown), { only: 'terminal', dialog });
}

const reads: Group = {
  name: 'reads',
  usualSize: 10_000,
  prepare: fill('keys/'),
  jobs: {
    list: job('mokv list keys/'),
    'list-values': job('mokv list keys/ --values'),
    'list-delimiter': job('mokv list keys/ --delimiter /'),
    'get-prefix': job('mokv get --prefix keys/ -j'),
    count: job("mokv count --match '*/host'", printsSize),
    du: job('mokv du keys/ --limit $N'),
    grep: job('mokv grep usual'),
    hash: job('mokv hash --contents', prints(/[\da-f]{16}/)),
    export: job('mokv export keys/'),
    'export-yaml': job('mokv export keys/ -o yaml'),
    'export-env': job('mokv export keys/ -o env'),
    'export-sh': job('mokv export keys/ -o sh'),
    'watch-initial': job('mokv watch keys/ --initial --count $N'),
    'repl-ls': job('mokv repl -c "ls keys"'),
    'repl-tree': job('mokv repl -c "tree keys --limit 1000000"'),
    // Completion offers only the first keys, and none if a busy machine makes it miss its short deadline.
    complete: job('until mokv __complete -- get keys/ | grep item; do :; done', prints(/item/)),
    'top-keys': dashboard('keys', /keys\//),
    'kv.rangeAll': library('rangeAll'),
    'kv.list': library('list'),
    'kv.entries': library('entries'),
    'kv.follow': library('follow'),
  },
};

const writes: Group = {
  name: 'writes',
  usualSize: 3000,
  prepare: async (lab) => {
    await fill('keys/')(lab);
    await lab.write('names', lab.lines('NAME/host'));
    await lab.write('schema', '{"type": "number"}');
    await lab.write('sets', lab.lines('set out/NAME value'));
    await lab.shell('mokv export keys/ > keys.ndjson');
  },
  jobs: {
    'get-names': job('mokv get -j $(sed s,^,keys/, names)'),
    'exists-names': job('mokv exists $(sed s,^,keys/, names) && echo all', prints(/all/)),
    'delete-names': job('mokv delete $(sed s,^,out/, names)', emptiesOut, withOut),
    'delete-prefix': job('mokv delete --prefix out/ -y', emptiesOut, withOut),
    'delete-match': job("mokv delete --match 'out/*/host' -y", emptiesOut, withOut),
    import: job('mokv import keys.ndjson --prefix out/', fillsOut),
    batch: job('mokv batch sets', fillsOut),
    'diff-trees': job('mokv diff -r keys/ out/', printsAll, differs),
    copy: job('mokv copy -r keys/ out/ -y', fillsOut),
    rename: job('mokv rename -r out/a/ out/b/ -y', after('mokv list out/b/'), {
      before: fill('out/a/'),
    }),
    revert: job('mokv revert --prefix out/ -y', fillsOut, {
      before: (lab) => fill('out/')(lab).then(() => lab.kv.deleteRange({ prefix: 'out/' })),
    }),
    'guard-schema': job('mokv guard set keys/ --schema schema --dry-run', printsSize, differs),
    purge: job('mokv retention purge --prefix out/ -y', prints(/forgotten/), {
      before: (lab) => withOut.before(lab).then(() => fill('out/')(lab)),
    }),
    'kv.get': library('get'),
    'kv.set': library('set'),
    'kv.batch': library('batch'),
    'kv.import': library('import'),
    'kv.deleteRange': library('deleteRange', withOut),
  },
};

const files: Group = {
  name: 'files',
  usualSize: 2000,
  prepare: async (lab) => {
    await fill('keys/')(lab);
    const tree = Object.fromEntries(lab.names.map((name) => [name, { host: 'web' }]));
    await lab.write('keys.json', JSON.stringify(tree));
    await lab.write('keys.yaml', lab.lines('NAME:\n  host: web'));
    await lab.write('keys.toml', lab.lines('[NAME]\nhost = "web"'));
    await lab.write('keys.properties', lab.lines('NAME.host=web'));
    await lab.write('keys.env', lab.lines('NAME=web'));
    await lab.shell('mokv export keys/ > keys.ndjson');
    await lab.callForEach((name) => lab.write(`folder/${name}`, 'web'));
    await lab.write('loop.in', '{% for one in folders %}{{ one.name }}\n{% endfor %}');
    await lab.write('ifs.in', lab.lines('{% if data.NAME.host %}NAME{% endif %}'));
  },
  jobs: {
    ...Object.fromEntries(
      ['json', 'yaml', 'toml', 'properties', 'env', 'ndjson'].map((format) => [
        `apply-${format}`,
        job(`mokv apply keys.${format} --prefix out/ -y`, fillsOut),
      ]),
    ),
    'apply-directory': job('mokv apply folder --prefix out/ -y', fillsOut),
    'diff-file': job('mokv diff keys.yaml --prefix out/ --prune', printsAll, differs),
    'run-loop': job('mokv run --prefix keys/ --template loop.in --once'),
    'run-conditions': job('mokv run --prefix keys/ --template ifs.in --once'),
  },
};

/** Jobs that are limited to some thousand things, or that cost much for each one. */
const small: Group = {
  name: 'small',
  usualSize: 400,
  prepare: async (lab) => {
    await fill('keys/')(lab);
    const compares = lab.lines('- {key: out/NAME, exists: false}');
    const sets = lab.lines('- {op: set, key: out/NAME, value: web}');
    await lab.write('txn.yaml', `compares:\n${compares}then:\n${sets}`);
    await lab.write('script', lab.lines('set out/NAME web'));
  },
  jobs: {
    txn: job('mokv txn txn.yaml', fillsOut),
    'repl-script': job('mokv repl < script', fillsOut),
    'repl-continue': job('mokv repl --continue < script', fillsOut),
    'repl-multi': job('(echo multi; cat script; echo exec) | mokv repl', fillsOut),
    'run-variables': job('mokv run --prefix keys/ -- env'),
    'run-files': job('mokv run --prefix keys/ --dir out/run --once', after('ls out/run/')),
    'kv.txn': library('txn'),
    'kv.range': library('range'),
  },
};

const changes: Group = {
  name: 'changes',
  usualSize: 3000,
  prepare: (lab) => lab.callForEach((name) => lab.kv.set('keys/one', name)),
  jobs: {
    history: job('mokv history keys/one'),
    'history-diff': job('mokv history --prefix keys/ --diff'),
    'watch-replay': job('mokv watch keys/ --from-rev 1 --count $N'),
    'top-changes': dashboard('changes', /keys\/one/),
    'kv.history': library('history'),
  },
};

const backups: Group = {
  name: 'backups',
  usualSize: 10_000,
  prepare: async (lab) => {
    await fill('keys/')(lab);
    await lab.shell('mokv snapshot save keys.snap && mokv data restore keys.snap --data-dir data');
  },
  jobs: {
    'snapshot-save': job('mokv snapshot save out/keys.snap', printsSize),
    'snapshot-inspect': job('mokv snapshot inspect keys.snap', printsSize),
    'snapshot-restore': job('mokv snapshot restore keys.snap -y', printsSize),
    'export-backup': job('mokv export --from-backup keys.snap'),
    'data-export': job('mokv data export --data-dir data'),
    'data-restore': job('mokv data restore keys.snap --data-dir out/data', printsSize),
    'from-etcd': job(
      'mokv from-etcd $MOKV_ENDPOINTS --etcd-cacert $MOKV_CACERT --etcd-cert $MOKV_CERT --etcd-key $MOKV_KEY -y',
      printsSize,
    ),
  },
};

/** The size is the number of lines. */
const largeValue: Group = {
  name: 'large-value',
  usualSize: 5000,
  prepare: async (lab) => {
    const yaml = lab.lines('NAME: up');
    const edited = yaml.replace('up', 'down').replace(/up\n$/, 'down\n');
    await lab.write('value.yaml', yaml);
    await lab.kv.set('json', JSON.stringify({ hosts: lab.names }));
    await lab.kv.set('yaml', `hosts:\n${lab.lines('  NAME: up')}`);
    await lab.kv.set('old', yaml);
    await lab.kv.set('rewritten', yaml.replaceAll('up', 'down'));
    for (const value of [yaml, edited]) await lab.kv.set('edited', value);
  },
  jobs: {
    set: job('mokv set out/value @value.yaml', after('mokv get out/value')),
    'get-value': job('mokv get json'),
    'field-json': job('mokv get json --field hosts'),
    'field-yaml': job('mokv get yaml --field hosts'),
    'grep-value': job('mokv grep item old'),
    'diff-edited': job('mokv diff old edited', prints(/down/), { exitCode: 4 }),
    'diff-rewritten': job('mokv diff old rewritten', printsAllOrSaysSo, { exitCode: 4 }),
    'history-value': job('mokv history edited --diff --limit 1', prints(/down/)),
    edit: job("EDITOR='sed -i s/up/on/' mokv edit out/a", after('mokv get out/a | grep on'), {
      ...first('mokv set out/a @value.yaml'),
      only: 'terminal',
    }),
    // A command line may be much longer than a value, so this one is canceled once the prompt shows its end.
    'repl-paste': job('mokv repl', prints(/the end/), {
      only: 'terminal',
      dialog: (lab) => [
        [/> /, `set out/a '\x1b[200~${lab.lines('NAME'.padEnd(200, '.'))}the end\x1b[201~`],
        [/the end/, '\x03\x04'],
      ],
    }),
  },
};

const leases: Group = {
  name: 'leases',
  usualSize: 1000,
  prepare: (lab) => lab.callForEach(() => lab.kv.grantLease(hourMs)),
  jobs: {
    'lease-list': job('mokv lease list', printsLines),
    'top-leases': dashboard('leases', /root.*\b(1h|5\dm)/),
    'kv.leases': library('leases'),
    'lease-show': job('mokv lease show $(cat lease)', printsAll, { before: fillLease }),
    'lease-revoke': job('mokv lease revoke $(cat lease)', emptiesOut, { before: fillLease }),
  },
};

async function fillLease(lab: Lab): Promise<void> {
  const { id: leaseId } = await lab.kv.grantLease(hourMs);
  await lab.callForEach((name) => lab.kv.set(`out/${name}`, 'web', { leaseId }));
  await lab.write('lease', `${leaseId}`);
}

const locks: Group = {
  name: 'locks',
  usualSize: 200,
  prepare: async (lab) => {
    const take = (name: string) => lock(lab.kv, name, { ttlMs: hourMs });
    await lab.callForEach((name) => take(`locks/${name}`));
    // The waiters fail when the client closes.
    void Promise.allSettled(lab.names.map(() => take('queue')));
    await until('the waiters', async () => (await lab.count('queue/')) === lab.size || undefined);
    // A cluster with more locks also has a longer history.
    for (let round = 0; round < 10; round += 1) await fill('keys/')(lab);
  },
  jobs: {
    'lock-list': job('mokv lock --list locks/'),
    'lock-waiters': job('mokv lock --list queue', printsLines),
    elect: job('mokv elect queue --observe --count 1 -j', prints(/token/)),
    'top-locks': dashboard('locks'),
  },
};

const revokeMany = 'seq -f A%031g $N | xargs -n 200 mokv cert revoke --dir . --force';

const access: Group = {
  name: 'access',
  usualSize: 200,
  prepare: (lab) =>
    lab.callForEach(async (name) => {
      const [role, grant] = [`role-${name}`, [{ action: 'read', object: 'keys/*' }]];
      await lab.kv.access.changeSubject({ name: role, isRole: true, add: true, grant });
      await lab.kv.access.changeSubject({ name, add: true, grantRoles: [role] });
      await lab.kv.access.createToken({ user: name, ttlMs: hourMs });
    }),
  jobs: {
    'user-list': job('mokv user list'),
    'role-list': job('mokv role list'),
    'token-list': job('mokv token list'),
    'who-can': job('mokv acl who-can read keys/'),
    revocations: job('mokv cert revocations', printsLines, first(revokeMany)),
  },
};

const policy: Group = {
  name: 'policy',
  usualSize: 1000,
  prepare: async (lab) => {
    await lab.write('rules', lab.lines('p, root, NAME/*, read'));
    await lab.shell('cp policy.csv short.csv && cat short.csv rules > long.csv');
    await lab.shell('mokv acl policy set long.csv');
    await lab.shell('(echo p, ann, a, read; cat long.csv; echo p, bob, b, read) > next.csv');
  },
  jobs: {
    'policy-get': job('mokv acl policy get'),
    'policy-diff': job('mokv acl policy diff next.csv', prints(/ann.*bob/s), { exitCode: 4 }),
    'policy-set': job(
      'mokv acl policy set next.csv',
      after('mokv acl policy get | grep item'),
      first('mokv acl policy set short.csv'),
    ),
    whoami: job('mokv acl whoami'),
  },
};

const guards: Group = {
  name: 'guards',
  usualSize: 100,
  prepare: async (lab) => {
    await fill('keys/')(lab);
    await lab.callForEach((name) =>
      lab.kv.guards.set(`keys/${name}/`, { quotaBytes: 1024, secret: true }),
    );
  },
  jobs: {
    'guard-list': job('mokv guard list'),
    'list-secrets': job('mokv list keys/ --values'),
  },
};

const records: Group = {
  name: 'records',
  usualSize: 500,
  prepare: async (lab) => {
    const contexts = lab.lines('  NAME: {endpoints: [127.0.0.1:1]}');
    await lab.write('.config/mokv/config.yaml', `contexts:\n${contexts}`);
    // Each change is an event, and the last one undrains the node.
    for (let left = lab.size; left >= 0; left -= 1) await lab.kv.cluster.drain(left % 2 === 1);
  },
  jobs: {
    'context-list': job('mokv context list'),
    events: job('mokv events', printsLines),
  },
};

export const groups: readonly Group[] = [
  ...[reads, writes, files, small, changes, backups, largeValue],
  ...[leases, locks, access, policy, guards, records],
];
