import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { managedFileIn } from '../config/managed-file.ts';
import { Interval } from '../runtime/interval.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import type { ClusterFacts } from '../security/managed/managed-node.ts';
import { watchFiles } from '../server/access/file-watcher.ts';
import { findRevocation } from '../server/access/users/revoked-certificates.ts';
import type { NodeParts } from './node-parts.ts';

const limits = {
  /** How often to compare the clock and the cluster with the last check. This reads no files. */
  pollMs: 1000,
  /** Wall-clock time between checks of the files, so a clock jump triggers one immediately. */
  checkMs: 60_000,
} as const;

/** Schedules certificate renewal and updates to managed.yaml. Gossip must be running. */
export async function startManaged(shutdown: Shutdown, parts: NodeParts): Promise<void> {
  const { config, managed, reloads } = parts;
  if (config.managed === undefined) return;
  let facts = readClusterFacts(parts);
  let { revocations } = parts.node.summary.subjects.trust;
  let checkedMs = 0;
  let running: Promise<void> | undefined;
  const check = (): Promise<void> => {
    checkedMs = unixTimeMs();
    running = managed.check().finally(() => {
      running = undefined;
    });
    return running;
  };
  const poll = (): void => {
    if (running !== undefined) return;
    const before = facts;
    facts = readClusterFacts(parts);
    const { trust } = parts.node.summary.subjects;
    const hasChanged =
      JSON.stringify(before) !== JSON.stringify(facts) || revocations !== trust.revocations;
    revocations = trust.revocations;
    if (hasChanged || Math.abs(unixTimeMs() - checkedMs) >= limits.checkMs) void check();
  };
  managed.follow(() => facts);
  const watcher = watchFiles([managedFileIn(managed.directory)], () => void check());
  const timer = new Interval(poll, limits.pollMs).unref();
  // Record a new member immediately: until then, this node would bootstrap again after losing its data.
  const unsubscribe = parts.gossip.subscribe({ received: poll, ended: () => undefined });
  shutdown.add(() => {
    unsubscribe();
    watcher.close();
    timer.close();
  });
  reloads.push(check);
  await check();
}

function readClusterFacts({ config, node, replica, gossip, readiness }: NodeParts): ClusterFacts {
  const { configuration, term } = replica.status();
  const ids = configuration.servers.map(({ id }) => id);
  const known = gossip
    .members()
    .filter(({ name, status }) => ids.includes(name) || status === 'alive');
  const members = known
    .filter(({ name }) => name !== config.nodeName)
    .map(({ address }) => address)
    .sort();
  return {
    members,
    isComplete:
      readiness.state().type === 'ready' &&
      ids.every((id) => known.some(({ name }) => name === id)) &&
      members.every((address) => gossip.hasReached(address)),
    advertisedHost: config.advertised.gossip.host,
    hasCluster: term > 0 && readiness.hasCaughtUp,
    isRevoked: (certificate) =>
      findRevocation(node.summary.subjects, 'root', certificate.toLegacyObject()) !== undefined,
  };
}
