import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import { EtcdBackup, emptyBackup } from '../../client/etcd/etcd-backup.ts';
import type { EtcdAccess } from '../../client/etcd/etcd-member.ts';
import { EtcdReader } from '../../client/etcd/etcd-reader.ts';
import type { CallOptions } from '../../client/kv-api.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { count } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { confirm, confirmFlags, requireConfirmable } from '../framework/arguments/confirm.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printNote, printResult } from '../framework/output/output.ts';
import { createProgress } from '../framework/output/progress.ts';
import { warnOrRefuse } from '../framework/safety.ts';
import { allowEmptyFlag, checkEmptyRestore } from './shared/empty-restore.ts';

const flags = [
  flag('--etcd-cacert <file>', 'CA certificate for the etcd servers'),
  flag('--etcd-cert <file>', 'client certificate for etcd'),
  flag('--etcd-key <file>', 'client private key for etcd'),
  flag('--etcd-user <user>', 'etcd user as NAME:PASSWORD, or NAME if ETCDCTL_PASSWORD is set'),
  flag(
    '--allow-writes',
    'continue if etcd receives writes during the copy; those writes are not copied',
  ),
  allowEmptyFlag,
  flag('--dry-run', 'read and validate the data without changing anything'),
  ...confirmFlags,
];

export const command = defineCommand({
  sentence: 'Replace all keys with the keys and leases from a running etcd cluster.',
  examples: [
    'mokv from-etcd 127.0.0.1:2379',
    'mokv from-etcd etcd1:2379 --etcd-cacert ca.crt --etcd-user root',
    'mokv from-etcd etcd1:2379,etcd2:2379 --dry-run --allow-writes',
  ],
  notes: `Stop all writers to etcd first. This command only reads from etcd, and prompts
before replacing existing keys. Like etcdctl, it honors ETCDCTL_ENDPOINTS,
_CACERT, _CERT, _KEY, _USER and _PASSWORD.`,
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  arguments: [argument('[etcd]', 'comma-separated etcd endpoints')],
  flags,
  connection: 'transfer',
  schema: ({ z, revisionSchema }) =>
    z.object({
      rev: revisionSchema,
      etcd_rev: z.number().describe('the etcd revision that was copied'),
      keys: z.number().describe('number of keys after the copy (projected with --dry-run)'),
      leases: z.number(),
      keys_before: z.number(),
      dry_run: z.boolean(),
    }),
  action: migrateFromEtcd,
});

/** The destination cluster. */
interface Target {
  readonly cluster: ClusterClient;
  readonly call: CallOptions;
}

async function migrateFromEtcd(
  run: Run<typeof flags>,
  endpoints: string | undefined,
): Promise<void> {
  const { allowWrites, dryRun = false, yes } = run.options;
  const access = resolveEtcdAccess(run, endpoints);
  // Import lazily so that help and completion, which load this file, don't load grpc-js.
  const { EtcdClient } = await import('../../client/etcd/etcd-client.ts');
  using connection = await EtcdClient.open(access);
  await withClient(run, async ({ cluster }, call) => {
    const target = { cluster, call };
    const { keys: present } = await cluster.leaderStatus(call);
    await checkTarget(target);
    if (present > 0 && !dryRun) {
      requireConfirmable(run, `replacing the ${count(present, 'key')} in this cluster`);
      await confirm(
        run,
        `Replace the ${count(present, 'key')} in this cluster with the keys from etcd?`,
      );
    }
    const mustStayEmpty = present === 0 && !yes && !dryRun;
    const etcd = await EtcdReader.begin(connection, allowWrites ? 'allowed' : 'refused');
    if (etcd.keys === 0) warnOrRefuse(run, checkEmptyRestore(run, 'etcd has no keys', present));
    const progress = createProgress(run, { label: 'copying', unit: 'keys', total: etcd.keys });
    let leases = 0;
    const { revision, keys, keysBefore } = await restore(run, target, async function* () {
      progress.set(0);
      const backup = new EtcdBackup(etcd);
      yield* backup.data(progress.add);
      leases = backup.leases;
      if (mustStayEmpty && (await cluster.leaderStatus(call)).keys > 0)
        throw concurrentWriteError();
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
    await printNote(run, "etcd users are not copied; create them with 'mokv user add'");
}

function resolveEtcdAccess(run: Run<typeof flags>, given: string | undefined): EtcdAccess {
  const { environment, options, signal } = run;
  const { etcdCacert, etcdCert: cert, etcdKey: key, etcdUser } = { ...environment, ...options };
  const endpoints = given ?? environment.etcdEndpoints;
  if (endpoints === undefined) {
    throw new MokvError('USAGE', 'no etcd endpoints specified', {
      hint: "for example: 'mokv from-etcd 127.0.0.1:2379'; -e sets the mokv endpoints",
    });
  }
  if (!cert !== !key) {
    throw new MokvError('USAGE', '--etcd-cert and --etcd-key must be used together', {
      hint: 'pass both flags',
    });
  }
  return {
    endpoints: endpoints.split(','),
    cacert: etcdCacert,
    identity: cert && key ? { cert, key } : undefined,
    user: etcdUser === undefined ? undefined : parseEtcdUser(etcdUser, environment.etcdPassword),
    idleTimeoutMs: options.timeout,
    signal,
  };
}

/** As in etcdctl, the user name may contain a colon if the password is supplied separately. */
function parseEtcdUser(user: string, password: string | undefined): EtcdAccess['user'] {
  if (password !== undefined) return { name: user, password };
  const colon = user.indexOf(':');
  if (colon !== -1) return { name: user.slice(0, colon), password: user.slice(colon + 1) };
  throw new MokvError('USAGE', `missing password for ${quoted(user)}`, {
    hint: 'set ETCDCTL_PASSWORD',
  });
}

/** Uses a dry run to check that the user is allowed to restore and that the cluster can preserve all of etcd's data. */
async function checkTarget({ cluster, call }: Target): Promise<void> {
  const trial = await cluster.restoreSnapshot({ read: emptyBackup }, { ...call, dryRun: true });
  // Restoring key versions needs cluster version 6.
  if (trial.keepsVersions) return;
  throw new MokvError('CONDITION_FAILED', 'not all cluster members support importing etcd data', {
    hint: "nothing was changed; all members must be up and running this version of mokv, without hold-version (see 'mokv member list')",
  });
}

/**
 * Restores from `source`, canceling the call if `source` fails. Otherwise the client would treat the error as a server
 * failure and retry on the next server.
 */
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
  using either = new LinkedAbortController(run.signal, failed.signal);
  try {
    return await cluster.restoreSnapshot({ read }, { ...call, signal: either.signal, dryRun });
  } catch (error) {
    throw failed.signal.reason ?? error;
  }
}

function concurrentWriteError(): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    'the destination cluster received writes during the copy',
    {
      hint: 'nothing was changed; start clients after the copy, or pass -y to overwrite their keys',
    },
  );
}
