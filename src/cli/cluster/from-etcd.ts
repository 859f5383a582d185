import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import { EtcdBackup, emptyBackup } from '../../client/etcd/etcd-backup.ts';
import type { EtcdAccess } from '../../client/etcd/etcd-client.ts';
import { EtcdReader } from '../../client/etcd/etcd-reader.ts';
import type { CallOptions } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { count } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { confirm, confirmFlags, requireAnswer } from '../arguments/confirm.ts';
import { withTransferClient } from '../arguments/connection-options.ts';
import { argument, flag } from '../arguments/flags.ts';
import { defineCommand, type Run } from '../command-context.ts';
import { printNote, printResult } from '../output/output.ts';
import { createProgress } from '../output/progress.ts';

const flags = [
  flag('--etcd-cacert <file>', 'CA of the servers of etcd'),
  flag('--etcd-cert <file>', 'your certificate for etcd'),
  flag('--etcd-key <file>', 'its key'),
  flag('--etcd-user <user>', 'NAME:PASSWORD, or NAME with ETCDCTL_PASSWORD'),
  flag('--allow-writes', 'go on if etcd changes, and leave those writes behind'),
  flag('--dry-run', 'read and check everything, and change nothing'),
  ...confirmFlags,
];

export const command = defineCommand({
  sentence: 'Replace all keys by the keys and leases of a running etcd.',
  examples: [
    'mokv from-etcd 127.0.0.1:2379',
    'mokv from-etcd etcd1:2379 --etcd-cacert ca.crt --etcd-user root:secret',
    'mokv from-etcd etcd1:2379,etcd2:2379 --dry-run --allow-writes',
  ],
  notes: `Stop the programs that write to etcd first. The command only reads there, and
asks before it replaces keys here. The variables ETCDCTL_ENDPOINTS, _CACERT,
_CERT, _KEY, _USER and _PASSWORD count as they do for etcdctl.`,
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  arguments: [argument('[etcd]', 'its endpoints, with commas between them')],
  flags,
  connection: 'transfer',
  schema: ({ z, revisionSchema }) =>
    z.object({
      rev: revisionSchema,
      etcd_rev: z.number().describe('at which etcd was read'),
      keys: z.number().describe('that the store has now, or would have'),
      leases: z.number(),
      keys_before: z.number(),
      dry_run: z.boolean(),
    }),
  action: moveFromEtcd,
});

/** The cluster that gets the keys. */
interface Target {
  readonly cluster: ClusterClient;
  readonly call: CallOptions;
}

async function moveFromEtcd(run: Run<typeof flags>, endpoints: string | undefined): Promise<void> {
  const { allowWrites, dryRun = false, yes } = run.options;
  const access = accessOf(run, endpoints);
  // Help and completion load this file, and should not load grpc-js.
  const { EtcdClient } = await import('../../client/etcd/etcd-client.ts');
  using connection = await EtcdClient.open(access);
  await withTransferClient(run, async ({ cluster }, call) => {
    const target = { cluster, call };
    const { keys: present } = await cluster.leaderStatus(call);
    await checkTarget(target);
    if (present > 0 && !dryRun) {
      requireAnswer(run, `replacing the ${count(present, 'key')} of this cluster`);
      await confirm(run, `Replace the ${count(present, 'key')} of this cluster by those of etcd?`);
    }
    const mustStayEmpty = present === 0 && !yes && !dryRun;
    const etcd = await EtcdReader.begin(connection, allowWrites ? 'allowed' : 'refused');
    const progress = createProgress(run, { label: 'copying', unit: 'keys', total: etcd.keys });
    let leases = 0;
    const { revision, keys, keysBefore } = await restore(run, target, async function* () {
      progress.set(0);
      const backup = new EtcdBackup(etcd);
      yield* backup.data(progress.add);
      leases = backup.leases;
      if (mustStayEmpty && (await cluster.leaderStatus(call)).keys > 0) throw writtenMeanwhile();
    }).finally(progress.end);
    const copied = `${count(keys, 'key')} and ${count(leases, 'lease')} of etcd's revision ${etcd.revision}`;
    await printResult(run, {
      text: dryRun
        ? `would replace ${count(keysBefore, 'key')} by ${copied}`
        : `OK rev ${revision}: ${copied}`,
      record: {
        rev: revision,
        etcd_rev: etcd.revision,
        keys,
        leases,
        keys_before: keysBefore,
        dry_run: dryRun,
      },
    });
  });
  if (access.user)
    await printNote(run, "the users of etcd are not copied: 'mokv user add' makes them here");
}

function accessOf(run: Run<typeof flags>, given: string | undefined): EtcdAccess {
  const { environment, options, signal } = run;
  const { etcdCacert, etcdCert: cert, etcdKey: key, etcdUser } = { ...environment, ...options };
  const endpoints = given ?? environment.etcdEndpoints;
  if (endpoints === undefined) {
    throw new MokvError('USAGE', 'the endpoints of etcd are missing', {
      hint: "as in 'mokv from-etcd 127.0.0.1:2379'; -e names those of mokv",
    });
  }
  if (!cert !== !key) {
    throw new MokvError('USAGE', '--etcd-cert and --etcd-key belong together', {
      hint: 'give both',
    });
  }
  return {
    endpoints: endpoints.split(','),
    cacert: etcdCacert,
    identity: cert && key ? { cert, key } : undefined,
    user: etcdUser === undefined ? undefined : userOf(etcdUser, environment.etcdPassword),
    patienceMs: options.timeout,
    signal,
  };
}

/** As in etcdctl, a name may have a colon if the password is given apart. */
function userOf(user: string, password: string | undefined): EtcdAccess['user'] {
  if (password !== undefined) return { name: user, password };
  const colon = user.indexOf(':');
  if (colon !== -1) return { name: user.slice(0, colon), password: user.slice(colon + 1) };
  throw new MokvError('USAGE', `the password of ${quoted(user)} is missing`, {
    hint: 'set ETCDCTL_PASSWORD, or give --etcd-user NAME:PASSWORD',
  });
}

/** Makes sure that the user may restore, and that the cluster can keep all that etcd has. */
async function checkTarget({ cluster, call }: Target): Promise<void> {
  const trial = await cluster.restoreSnapshot({ read: emptyBackup }, { ...call, dryRun: true });
  if (trial.keepsVersions) return;
  throw new MokvError('CONDITION_FAILED', "not every member of the cluster can take etcd's data", {
    hint: "nothing was changed; all members must be up and run this version of mokv: 'mokv member list'",
  });
}

/** The client would take a failure of `source` for one of its server, and try the next. So the call is cancelled. */
async function restore(
  run: Run<typeof flags>,
  { cluster, call }: Target,
  source: () => AsyncIterable<Uint8Array>,
) {
  const { dryRun = false } = run.options;
  const failed = new AbortController();
  async function* read(): AsyncGenerator<Uint8Array, void, void> {
    try {
      yield* source();
    } catch (error) {
      failed.abort(error);
      throw error;
    }
  }
  const signal = AbortSignal.any([run.signal, failed.signal]);
  try {
    return await cluster.restoreSnapshot({ read }, { ...call, signal, dryRun });
  } catch (error) {
    throw failed.signal.reason ?? error;
  }
}

function writtenMeanwhile(): MokvError {
  return new MokvError('CONDITION_FAILED', 'somebody has written to this cluster during the copy', {
    hint: 'nothing was changed; start its clients after the copy, or give -y to replace their keys',
  });
}
