import { MokvError } from '../../shared/errors.ts';
import type { Replica } from '../replica/replica.ts';
import { Interval, withoutOverlap } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';

const limits = { pollMs: 500 } as const;

export interface DuplicateOptions {
  readonly id: string;
  /** The address at which this node was started. */
  readonly address: string;
  readonly transport: Pick<RaftTransport, 'ownerOf'>;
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
  const probe = async (): Promise<void> => {
    const { addressToProbe: address } = replica.status();
    if (address === undefined) return;
    replica.addressProbed(address, 'pending');
    const owner = await transport.ownerOf(address);
    if (owner === 'other') {
      options.onFailure(duplicateNodeError(options, address));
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

function duplicateNodeError(
  { id, address }: DuplicateOptions,
  registeredAddress: string,
): MokvError {
  const message = `${id} is already running at its registered address ${registeredAddress}; the node at ${address} has a copy of its data`;
  return new MokvError('CONFIG', message, {
    hint: 'to replace the other node, stop it first; to add a node, give it its own name, certificate and empty data-dir',
  });
}
