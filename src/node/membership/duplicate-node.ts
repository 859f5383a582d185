import { MokvError } from '../../shared/errors.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { Replica } from '../replica/replica.ts';
import type { RaftTransport } from '../replica/transport/raft-transport.ts';
import { Interval, withoutOverlap } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';

const limits = { pollMs: 500 } as const;

export interface DuplicateOptions {
  readonly id: string;
  /** The address at which this node was started. */
  readonly address: string;
  readonly transport: Pick<RaftTransport, 'ownerOf' | 'probe'>;
  members(): readonly Member[];
  readonly log: Logger;
  readonly replica: Pick<Replica, 'status' | 'addressProbed'>;
  onFailure(error: MokvError): void;
}

/**
 * Detects another node running with this node's identity. If the Raft configuration lists a different address for this
 * node, the node does not vote (raft/membership/relocation.ts) and probes the listed address. There are three cases:
 * - The probe reaches this node: the address is an alias.
 * - The probe reaches another node with the same data: this node stops.
 * - Neither responds: this node has moved.
 * @returns a function that cancels the check.
 */
export function watchForDuplicate(options: DuplicateOptions): () => void {
  const { replica, transport, log } = options;
  let loggedAddress: string | undefined;
  const askForAddress = createAddressQuery(options);
  const probe = async (): Promise<void> => {
    const status = replica.status();
    const { addressToProbe: address } = status;
    if (address === undefined) {
      const recorded = await askForAddress(status);
      if (recorded !== undefined && (await transport.ownerOf(recorded)) === 'other')
        options.onFailure(duplicateNodeError(options, recorded, status));
      return;
    }
    replica.addressProbed(address, 'pending');
    const owner = await transport.ownerOf(address);
    if (owner === 'other') {
      options.onFailure(duplicateNodeError(options, address, status));
      return;
    }
    replica.addressProbed(address, owner);
    if (owner === 'itself' || loggedAddress === address) return;
    log.info(
      { from: address },
      'it has moved: it counts again when a leader has noted that, or nobody has answered there for a while',
    );
    loggedAddress = address;
  };
  const probeIfIdle = withoutOverlap(probe);
  probeIfIdle();
  const timer = new Interval(probeIfIdle, limits.pollMs);
  return () => timer.close();
}

/**
 * Returns a function that asks a member where an empty node's name is registered. The log would show that only once
 * there is a leader. Until then, the empty node could hold the name in the gossip pool, and so stop the real member that
 * the cluster needs for its quorum.
 */
function createAddressQuery({ id, address, members, transport }: DuplicateOptions) {
  let attempts = 0;
  let isUnknownName = false;
  return async ({ isBlank, configuration, term }: RaftStatus): Promise<string | undefined> => {
    if (isUnknownName || !isBlank || serverOf(configuration, id) !== undefined) return undefined;
    const peers = members().filter(
      ({ name, status, tags }) => name !== id && status === 'alive' && tags.has(gossipTags.cluster),
    );
    attempts += 1;
    const peer = peers[attempts % peers.length];
    if (peer === undefined) return undefined;
    const target = { id: peer.name, address: peer.tags.get(gossipTags.rpcAddress) ?? '' };
    const found = await transport.probe(target, Math.max(term, 1)).catch(() => undefined);
    isUnknownName = found !== undefined && found.recordedAddress === undefined;
    return found?.recordedAddress === address ? undefined : found?.recordedAddress;
  };
}

function duplicateNodeError(
  { id, address }: DuplicateOptions,
  registeredAddress: string,
  { isBlank }: RaftStatus,
): MokvError {
  const origin = isBlank ? 'started empty under the same name' : 'has a copy of its data';
  const message = `${id} is already running at its registered address ${registeredAddress}; the node at ${address} ${origin}`;
  return new MokvError('CONFIG', message, {
    hint: 'to replace the other node, stop it first; to add a node, give it its own name, certificate and empty data-dir',
  });
}
