import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { issueCertificate } from '../../../src/pki/authority.ts';
import { parseSubjectAltNames } from '../../../src/pki/certificate-names.ts';
import { flipBit } from '../../support/data-directory.ts';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { canMount, hasProgram } from '../../support/prerequisites.ts';
import { type Fault, noLoad } from './fault.ts';
import { dayMs, type WatchedCluster } from './watched-cluster.ts';

const mebibyte = 1024 * 1024;

const [seedPort] = await freePorts(1);
const wrongSeed = createServer().unref();
const diskFull = 'mokv_alarms{kind="disk-full",severity="critical"}';
const secondCluster = 'mokv_alarms{kind="second-cluster",severity="critical"}';

/** Faults that can be reproduced on a single node. */
export const nodeFaults: readonly Fault[] = [
  {
    name: 'one node, whose store fills up, and which is killed',
    cluster: { size: 1, flags: () => ['--store-bytes-max', '100000'] },
    stages: [
      {
        act: ({ client }) => client.set('much', Buffer.alloc(85_000)),
        minutes: 6,
        firing: ['MokvStoreNearlyFull'],
      },
      {
        act: ({ client }) => client.set('more', Buffer.alloc(20_000)),
        load: ({ client }) => Promise.allSettled([client.set('new', 'value'), client.get('key')]),
        minutes: 12,
        firing: ['MokvStoreNearlyFull', 'MokvStoreFull', 'MokvOperationsFailing'],
      },
      { act: ({ client }) => client.delete('much'), minutes: 6, firing: [] },
      {
        act: (cluster) => cluster.node('n1').end('SIGKILL'),
        load: noLoad,
        minutes: 6,
        firing: ['MokvNodeDown n1', 'MokvQuorumLost'],
      },
      { act: (cluster) => cluster.node('n1').start(), minutes: 1, firing: [] },
    ],
  },
  {
    name: 'one node, whose log has lost its reader',
    cluster: {
      size: 1,
      prefix: (home) => [
        'sh',
        '-c',
        'mkfifo "$0" && exec "$@" 3<>"$0" 2>"$0" 3<&-',
        join(home, 'log'),
      ],
    },
    stages: [
      { act: (cluster) => logAlarms(cluster, 1), minutes: 6, firing: ['MokvFileFails n1'] },
      {
        act: (cluster) => {
          createReadStream(join(cluster.home, 'log')).resume();
          return logAlarms(cluster, 0);
        },
        minutes: 1,
        firing: [],
      },
    ],
  },
  {
    name: 'one node, whose store has no limit and outgrows the memory',
    cluster: { size: 1, flags: () => ['--store-bytes-max=0'], prefix: () => withMemory(256) },
    stages: [
      {
        act: async ({ client }) => {
          // Writes 180 MiB, on top of the node's baseline of 20 MiB.
          const value = Buffer.alloc(mebibyte / 16, 'v');
          for (let round = 0; round < 180; round += 1) {
            await Promise.all(
              Array.from({ length: 16 }, (_, key) =>
                client.set(`${round}/${key}`, value, { timeoutMs: 30_000 }),
              ),
            );
          }
        },
        minutes: 7,
        firing: ['MokvHeapNearlyFull n1'],
      },
      {
        act: async (cluster) => {
          const node = cluster.node('n1');
          await node.end('SIGTERM');
          node.prefix = withMemory(1024);
          await node.start();
        },
        minutes: 1,
        firing: [],
      },
    ],
  },
  {
    name: 'one node, whose disk fills up',
    cluster: { size: 1, prefix: (home) => withSmallDisk(join(home, 'n1'), 0) },
    isPossible: canMount,
    stages: [
      {
        act: async (cluster) => {
          await writeFile(ballastIn(cluster, 'n1'), Buffer.alloc(15 * mebibyte));
          await cluster.until('n1', 'mokv_disk_available_bytes', (free = 0) => free < 2 * mebibyte);
        },
        minutes: 6,
        firing: ['MokvDiskNearlyFull n1'],
      },
      {
        act: async (cluster) => {
          await rm(ballastIn(cluster, 'n1'));
          await cluster.until('n1', 'mokv_disk_available_bytes', (free = 0) => free > 2 * mebibyte);
          await cluster.until('n1', diskFull, (raised) => !raised);
        },
        minutes: 1,
        firing: [],
      },
    ],
  },
  {
    name: 'one node, one of whose files is damaged',
    cluster: { size: 1, flags: () => ['--verify-every', '1s'] },
    stages: [
      { act: (cluster) => flipNodeFile(cluster, 1), minutes: 1, firing: ['MokvDamageFound n1'] },
      { act: (cluster) => flipNodeFile(cluster, 0), minutes: 1, firing: [] },
    ],
  },
  manyConnections(),
  {
    name: 'one node, whose certificate and revocation list are not renewed',
    cluster: { size: 1 },
    stages: [
      { act: (cluster) => installCertificate(cluster, 2, 0.6), minutes: 6, firing: [] },
      {
        act: (cluster) => installCertificate(cluster, 2, 0.4),
        minutes: 6,
        firing: ['MokvCertificateExpiring n1'],
      },
      { act: (cluster) => installCertificate(cluster, 365, 40), minutes: 6, firing: [] },
      {
        act: (cluster) => installCertificate(cluster, 365, 5),
        minutes: 6,
        firing: ['MokvCertificateExpiring n1', 'MokvCertificateAboutToExpire n1'],
      },
      {
        act: async (cluster) => {
          await installCertificate(cluster, 2, 2);
          await writeFile(cluster.file('nodes/n1/server.pem'), 'this is no certificate\n');
          await cluster.writeRevocationList(Date.now() - 60_000);
          cluster.signal('n1', 'SIGHUP');
          await cluster.until('n1', serverFilesRefused, 1);
          await cluster.until('n1', listDue, isPast);
        },
        minutes: 6,
        firing: ['MokvCertificateRefused n1', 'MokvRevocationListOverdue n1'],
      },
      {
        act: async (cluster) => {
          await cluster.writeRevocationList(Date.now() + dayMs);
          await installCertificate(cluster, 3, 3);
          await cluster.until('n1', listDue, (seconds) => !isPast(seconds));
        },
        minutes: 1,
        firing: [],
      },
    ],
  },
  {
    name: 'one node, whose seed turns out to be an HTTP port',
    cluster: { size: 1, flags: () => ['--start-join-addrs', `127.0.0.1:${seedPort}`] },
    stages: [
      {
        act: (cluster) => {
          wrongSeed.listen(seedPort, '127.0.0.1');
          return cluster.until('n1', secondCluster, 1);
        },
        minutes: 6,
        firing: ['MokvClusterMisconfigured n1'],
      },
      {
        act: (cluster) => {
          wrongSeed.close();
          return cluster.until('n1', secondCluster, 0);
        },
        minutes: 1,
        firing: [],
      },
    ],
  },
  {
    name: 'one node, whose users have expiring access files',
    cluster: { size: 1 },
    stages: [
      { act: (cluster) => addExpiringUser(cluster, 'guest', 1), minutes: 17, firing: [] },
      {
        act: (cluster) => addExpiringUser(cluster, 'bob', 365),
        minutes: 17,
        firing: ['MokvUserCredentialsExpiring'],
      },
      {
        act: ({ client }) =>
          client.access.changeSubject({
            name: 'bob',
            certificate: { serial: '02', expiresMs: Date.now() + 365 * dayMs },
          }),
        minutes: 1,
        firing: [],
      },
    ],
  },
  {
    name: 'one node, whose audit log cannot be written',
    cluster: {
      size: 1,
      flags: (home) => ['--audit-file', join(home, 'audit.log'), '--audit-reads', 'a'],
    },
    stages: [
      {
        act: async (cluster) => {
          await symlink('/dev/full', join(cluster.home, 'full'));
          await rename(join(cluster.home, 'full'), join(cluster.home, 'audit.log'));
          // Overflow the audit log's 16 MiB queue.
          const key = 'a'.repeat(4000);
          for (let round = 0; round < 200; round += 1) {
            await Promise.all(Array.from({ length: 500 }, () => cluster.client.find(key)));
            if ((await cluster.scrape('n1'))?.get('mokv_audit_records_lost_total')) return;
          }
        },
        minutes: 1,
        firing: ['MokvAuditRecordsLost n1'],
      },
      { act: ({ home }) => rm(join(home, 'audit.log')), minutes: 16, firing: [] },
    ],
  },
  {
    name: 'one node, whose disk for backups is full from the start, and again later',
    cluster: {
      size: 1,
      flags: (home) => [
        '--backup-dir',
        join(home, 'backups'),
        '--backup-every',
        '1s',
        '--backup-keep',
        '1000',
      ],
      prefix: (home) => withSmallDisk(join(home, 'backups'), 16),
    },
    isPossible: canMount,
    stages: [
      {
        act: (cluster) => cluster.until('n1', backupFailed, 1),
        minutes: 31,
        firing: ['MokvBackupFailing n1', 'MokvBackupMissing'],
      },
      { act: makeRoomForBackups, load: untilNewBackup, minutes: 1, firing: [] },
      {
        act: async (cluster) => {
          const ballast = Buffer.alloc(16 * mebibyte);
          await writeFile(ballastIn(cluster, 'backups'), ballast).catch(() => {}); // fills the remaining space
          await cluster.until('n1', backupFailed, 1);
          await cluster.until('n1', lastBackup, (seconds) => isPast(seconds + 2));
        },
        minutes: 16,
        firing: ['MokvBackupFailing n1', 'MokvBackupTooOld'],
      },
      { act: makeRoomForBackups, load: untilNewBackup, minutes: 5, firing: [] },
      { act: restartWithoutBackups, minutes: 31, firing: ['MokvBackupStopped'] },
      { act: ({ client }) => client.cluster.dismissBackups({}), minutes: 1, firing: [] },
    ],
  },
];

const serverFilesRefused = 'mokv_tls_files_refused{certificate="server"}';
const listDue = 'mokv_crl_expiry_timestamp_seconds';
const backupFailed = 'mokv_backup_last_attempt_failed';
export const lastBackup = 'mokv_backup_last_success_timestamp_seconds';

async function flipNodeFile(cluster: WatchedCluster, alarms: number): Promise<void> {
  await flipBit(join(cluster.home, 'n1', 'node.json'), 0);
  await cluster.until('n1', 'mokv_alarms{kind="damaged-file",severity="critical"}', alarms);
}

function isPast(seconds: number): boolean {
  return seconds * 1000 < Date.now();
}

function withMemory(mebibytes: number): string[] {
  return ['env', `MOKV_MEMORY_MAX=${mebibytes}MiB`];
}

function logAlarms(cluster: WatchedCluster, count: number): Promise<true> {
  const series = 'mokv_alarms{kind="log-not-written",severity="warning"}';
  return until(
    `${count} of ${series}`,
    async () => (await cluster.scrape('n1'))?.get(series) === count || undefined,
  );
}

/** Mounts a private 16 MiB tmpfs for the node's lifetime, with a ballast file of `mebibytes`. */
function withSmallDisk(directory: string, mebibytes: number): string[] {
  const script = [
    'mkdir "$0" && mount -t tmpfs -o size=16m,mode=700 none "$0"',
    `head -c ${mebibytes}M /dev/zero > "$0/ballast" && exec "$@"`,
  ];
  return ['unshare', '-rm', 'sh', '-c', script.join(' && '), directory];
}

function ballastIn(cluster: WatchedCluster, directory: string): string {
  return join(`/proc/${cluster.node('n1').pid}/root`, cluster.home, directory, 'ballast');
}

/** Installs a backdated server certificate. */
async function installCertificate(
  cluster: WatchedCluster,
  days: number,
  daysLeft: number,
): Promise<void> {
  const { subjectAltName = '' } = new X509Certificate(
    await readFile(cluster.file('nodes/n1/peer.pem')),
  );
  const names = [
    ...parseSubjectAltNames(subjectAltName).filter(({ type }) => type !== 'uri'),
    { type: 'ip', value: '127.0.0.1' } as const,
  ];
  const { certificatePem, keyPem } = await issueCertificate(await cluster.authority(), {
    subject: [{ field: 'CN', value: 'n1' }],
    role: { type: 'leaf', purposes: ['serverAuth'], names },
    validityMs: days * dayMs,
    now: new Date(Date.now() - (days - daysLeft) * dayMs),
  });
  await writeFile(cluster.file('nodes/n1/server.pem'), certificatePem);
  await writeFile(cluster.file('nodes/n1/server-key.pem'), keyPem);
  cluster.signal('n1', 'SIGHUP');
  const endSeconds = new X509Certificate(certificatePem).validToDate.getTime() / 1000;
  await cluster.until('n1', 'mokv_tls_expiry_timestamp_seconds{certificate="server"}', endSeconds);
}

async function makeRoomForBackups(cluster: WatchedCluster): Promise<void> {
  await rm(ballastIn(cluster, 'backups'));
  await cluster.until('n1', backupFailed, 0);
}

async function restartWithoutBackups(cluster: WatchedCluster): Promise<void> {
  const node = cluster.node('n1').without('--backup-');
  await cluster.node('n1').end('SIGTERM');
  cluster.nodes.set('n1', node);
  await node.start();
  await cluster.until('n1', 'mokv_backup_members', 0);
}

/** Waits for a recent backup. On a busy machine, one can take longer than two backup intervals. */
function untilNewBackup(cluster: WatchedCluster): Promise<void> {
  return cluster.until('n1', lastBackup, (seconds) => !isPast(seconds + 1.5));
}

/** With a limit of 128 open files, a node accepts 96 connections. */
function manyConnections(): Fault {
  const sockets: TLSSocket[] = [];
  const open = async (cluster: WatchedCluster, localAddress: string): Promise<void> => {
    const read = (name: string) => readFile(cluster.file(name));
    const options = {
      ...{ host: '127.0.0.1', port: cluster.node('n1').ports.rpc, localAddress },
      ...{ ca: await read('ca.pem'), ALPNProtocols: ['h2'] },
      ...{ cert: await read('root-client.pem'), key: await read('root-client-key.pem') },
    };
    for (let count = 0; count < 42; count += 1) {
      const socket = connect(options).on('error', () => {}); // the node may exit first
      sockets.push(socket.resume());
      await once(socket, 'secureConnect');
    }
  };
  return {
    name: 'one node, whose clients leave their connections open',
    cluster: {
      size: 1,
      flags: () => ['--connections-max=96', '--connections-per-addr-max=48'],
      prefix: () => ['prlimit', '--nofile=128'],
    },
    isPossible: () => hasProgram('prlimit', 'the tests of open files', '--version'),
    stages: [
      {
        act: (cluster) => open(cluster, '127.0.0.2'),
        minutes: 6,
        firing: ['MokvConnectionsNearLimit n1'],
      },
      {
        act: (cluster) => open(cluster, '127.0.0.3'),
        minutes: 6,
        firing: ['MokvConnectionsNearLimit n1', 'MokvOpenFilesNearLimit n1'],
      },
      {
        act: async (cluster) => {
          for (const socket of sockets.splice(0)) socket.destroy();
          await cluster.until(
            'n1',
            'mokv_connections{limit="connections-max"}',
            (open) => open < 10,
          );
        },
        minutes: 1,
        firing: [],
      },
    ],
  };
}

/** Adds a user whose certificate has an hour left. */
function addExpiringUser({ client }: WatchedCluster, name: string, lifetimeDays: number) {
  const expiresMs = Date.now() + dayMs / 24;
  const certificate = { serial: '01', issuedMs: expiresMs - lifetimeDays * dayMs, expiresMs };
  return client.access.changeSubject({ name, add: true, certificate });
}
