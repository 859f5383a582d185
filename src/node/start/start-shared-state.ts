import { Interval } from '../runtime/interval.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { drive } from '../security/managed/catch-up.ts';
import {
  readInstalledVersions,
  writeInstalledVersions,
} from '../security/managed/installed-versions.ts';
import { commitKeysRpc, keyChanges } from '../security/managed/key-changes.ts';
import { fetchKeys, fetchKeysRpc, keyRecovery } from '../security/managed/key-exchange.ts';
import { MemberRotation } from '../security/managed/member-rotation.ts';
import { sharedKeys } from '../security/managed/shared-keys.ts';
import { sharedPolicy } from '../security/managed/shared-policy.ts';
import { SharedState } from '../security/managed/shared-state.ts';
import type { AccessWriter } from '../server/administration/access-writer.ts';
import type { KeyChanges } from '../server/administration/gossip-service.ts';
import type { LeaderCalls } from '../server/grpc/leader-calls.ts';
import type { Rpc } from '../server/grpc/rpc.ts';
import type { NodeParts } from './node-parts.ts';

const limits = {
  /** For local edits and the other members' tags. A change in the log is noticed immediately. */
  pollMs: 1000,
} as const;

export interface SharedStateServices {
  readonly shared: SharedState;
  readonly rotation: MemberRotation;
  readonly keyChanges: KeyChanges;
  /** The methods that only other members may call. */
  readonly peerRpcs: Rpc[];
}

/** Keeps a managed member's files in agreement with the cluster. On another node, this changes nothing. */
export async function startSharedState(
  shutdown: Shutdown,
  parts: NodeParts & { readonly forwarding: LeaderCalls },
  writer: AccessWriter | undefined,
): Promise<SharedStateServices> {
  const { config, node, gossip, audit, managed, certificates, forwarding: leaderCalls } = parts;
  const exchange = { node, managed, gossip, leaderCalls };
  const shared = new SharedState({
    ...parts,
    writer,
    items: {
      policy: sharedPolicy(node, parts.authorization, audit),
      gossipKeys: sharedKeys(gossip, (fingerprints) => fetchKeys(exchange, fingerprints), audit),
    },
    installed: config.managed ? await readInstalledVersions(managed.directory) : {},
    saveInstalled: (versions) => writeInstalledVersions(managed.directory, versions),
  });
  const rotation = new MemberRotation(parts);
  if (config.managed !== undefined) {
    const drivers = [
      shared.taskFor('policy'),
      shared.taskFor('gossipKeys'),
      keyRecovery(exchange, shared),
      rotation,
    ].map(drive);
    const poll = (): void => {
      if (!gossip.isOpen) return;
      for (const pollTask of drivers) pollTask();
      shared.publish();
    };
    const timer = new Interval(poll, limits.pollMs).unref();
    shutdown.add(() => timer.close());
    shutdown.add(
      parts.changes.followTrust(() => {
        shared.enforcePolicy();
        queueMicrotask(poll);
      }),
    );
  }
  const authorities = () => certificates?.peer.content.authorities ?? [];
  return {
    shared,
    rotation,
    keyChanges: keyChanges({ node, shared, gossip, leaderCalls }),
    peerRpcs: writer ? [commitKeysRpc(writer), fetchKeysRpc(exchange, shared, authorities)] : [],
  };
}
