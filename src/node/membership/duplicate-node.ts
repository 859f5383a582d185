import { MokvError } from '../../shared/errors.ts';
import type { Replica } from '../replica/replica.ts';
import { Interval } from '../runtime/interval.ts';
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
 * A node that the configuration has at another address does not vote (raft/membership/relocation.ts). This function
 * finds out why: the address leads to this node under another name, a second node with the same data runs there, or this
 * node has moved. Of two nodes with the same data, the one that is not at the configured address stops. @returns a
 * function that ends the check.
 */
export function watchForDuplicate(options: DuplicateOptions): () => void {
  const { replica, transport, log } = options;
  let isLooking = false;
  let loggedAddress: string | undefined;
  const look = async (): Promise<void> => {
    const { addressToProbe: address } = replica.status();
    if (address === undefined) return;
    replica.addressProbed(address, 'underWay');
    const owner = await transport.ownerOf(address);
    if (owner === 'other') {
      options.onFailure(copied(options, address));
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
  const lookOnce = (): void => {
    if (isLooking) return;
    isLooking = true;
    void look().finally(() => {
      isLooking = false;
    });
  };
  lookOnce();
  const timer = new Interval(lookOnce, limits.pollMs);
  return () => timer.close();
}

function copied({ id, address }: DuplicateOptions, place: string): MokvError {
  const message = `${id} runs at ${place}, where the cluster knows it: this one at ${address} has a copy of its data`;
  return new MokvError('CONFIG', message, {
    hint: `to have this one take its place, stop the other; a further node needs a name, a certificate and an empty data-dir of its own`,
  });
}
