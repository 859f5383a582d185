import { MokvError } from '../../../shared/errors.ts';
import {
  defaultGossipPort,
  formatHostPort,
  type HostPort,
  isLoopback,
  isWildcardAddress,
  parseEndpoint,
} from '../../../shared/net/host-port.ts';
import { sh } from '../../../shared/text/hint.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { suggestBindAddress } from '../../config/advertised-addresses.ts';
import { gossipTags } from '../../gossip/tags.ts';
import { type Server, serverOf } from '../../raft/membership/configuration.ts';
import { poll } from '../../runtime/poll.ts';
import type { GossipOperations, PoolMember } from '../../server/administration/gossip-service.ts';
import { invalid } from '../../server/errors.ts';
import type { LocalNode } from '../../server/local-node.ts';

const limits = { addressesMax: 16 } as const;

export interface RosterParts {
  readonly node: LocalNode;
  readonly gossip: Pick<GossipOperations, 'members'>;
}

/** The leader's view of which names and addresses are taken, and of how a new node can reach the members. */
export class Roster {
  readonly #node: LocalNode;
  readonly #gossip: RosterParts['gossip'];

  constructor({ node, gossip }: RosterParts) {
    this.#node = node;
    this.#gossip = gossip;
  }

  serverOf(name: string): Server | undefined {
    return serverOf(this.#node.status().raft.configuration, name);
  }

  isExpelled(name: string): boolean {
    return this.#node.status().raft.expelled?.has(name) === true;
  }

  /** The names of the members, and of the nodes that have recently redeemed an invitation. */
  names(): string[] {
    const invited = [...this.#node.summary.subjects.trust.invitations.values()]
      .filter(({ usedBy, expiresMs }) => usedBy !== '' && expiresMs > unixTimeMs())
      .map(({ usedBy }) => usedBy);
    return [...new Set([...this.#rpcAddresses().keys(), ...invited])];
  }

  /** Returns the RPC addresses for a token: those that the administrator gave, or else those of the members. */
  addressesToDial(given: readonly string[], replaces: string): HostPort[] {
    const addresses = given.map(parseEndpoint);
    if (addresses.length > limits.addressesMax)
      throw invalid(`an invitation can have at most ${limits.addressesMax} addresses`);
    for (const address of addresses) this.#checkDialable(address);
    const isTrial = addresses.length > 0 && addresses.every(({ host }) => isLoopback(host));
    if (this.#isLocal && !isTrial) throw this.#localClusterError();
    if (addresses.length > 0) return addresses;
    return [...this.#rpcAddresses()]
      .filter(([name]) => name !== replaces)
      .slice(0, limits.addressesMax)
      .map(([, address]) => parseEndpoint(address));
  }

  /** Returns the gossip addresses of the other members. */
  seedsFor(joiner: string): string[] {
    return this.#gossip
      .members()
      .filter(({ name }) => name !== joiner && this.serverOf(name) !== undefined)
      .map(({ address }) => address);
  }

  /** Rejects addresses at which the members could not reach a new node. */
  checkAddresses(name: string, rpcAddress: string, gossipAddress: string): void {
    const loopback = [rpcAddress, gossipAddress].find((one) => isLoopback(parseEndpoint(one).host));
    if (loopback !== undefined && !this.#isLocal) {
      throw new MokvError(
        'CONDITION_FAILED',
        `${name} would advertise ${loopback}, which other machines cannot reach`,
        {
          hint: `pass --bind-addr ${suggestBindAddress(parseEndpoint(gossipAddress).port)}, with this machine's network address in --advertise-addr`,
        },
      );
    }
    for (const [other, address] of this.#rpcAddresses()) {
      if (other === name || address !== rpcAddress) continue;
      throw new MokvError('CONDITION_FAILED', `${address} is the address of member ${other}`, {
        hint: `pass another --advertise-addr or --rpc-port; if ${other} is gone for good, run '${sh`mokv member remove ${other}`}' and retry`,
      });
    }
  }

  /** Rejects if a member with this name is running. Waits briefly, because it may have stopped a moment ago. */
  async rejectRunning(name: string): Promise<void> {
    const { id, electionTimeoutMs } = this.#node;
    if (
      name !== id &&
      (await poll(2 * electionTimeoutMs, () => !this.#isResponding(name) || undefined))
    )
      return;
    throw new MokvError('CONDITION_FAILED', `${name} is running, so it cannot be replaced`, {
      hint: `stop ${name} and retry in a few seconds, or run 'mokv invite' to add a node with another name`,
    });
  }

  #isResponding(name: string): boolean {
    const peer = this.#node.status().raft.peers.find(({ id }) => id === name);
    if (peer === undefined) return false;
    // A new leader may not have had a response yet.
    if (peer.lastContactMs === undefined) return this.#poolMember(name)?.status === 'alive';
    return peer.lastContactMs < this.#node.electionTimeoutMs;
  }

  #checkDialable(address: HostPort): void {
    const text = formatHostPort(address);
    const member = this.#gossip.members().find((one) => one.address === text);
    if (member === undefined && !isWildcardAddress(address.host)) return;
    const kind = member === undefined ? 'a listen address' : `the gossip address of ${member.name}`;
    throw new MokvError('INVALID_ARGUMENT', `${text} is ${kind}`, {
      hint: `use a member's RPC address, such as ${this.#ownAddress}`,
    });
  }

  #localClusterError(): MokvError {
    const { id } = this.#node;
    const gossip = this.#poolMember(id);
    const port = gossip === undefined ? defaultGossipPort : parseEndpoint(gossip.address).port;
    return new MokvError(
      'CONDITION_FAILED',
      `other machines cannot reach ${id} at the loopback address ${this.#ownAddress}`,
      {
        hint: `restart it with 'mokv serve --bind-addr ${suggestBindAddress(port)}'; to try a second node on this machine, run '${sh`mokv invite --address=${this.#ownAddress}`}'`,
      },
    );
  }

  get #isLocal(): boolean {
    return isLoopback(parseEndpoint(this.#ownAddress).host);
  }

  get #ownAddress(): string {
    return this.#rpcAddresses().get(this.#node.id) ?? '';
  }

  /** Prefers the gossip tag, because the Raft configuration lags behind a restart with a new address. */
  #rpcAddresses(): ReadonlyMap<string, string> {
    const { servers } = this.#node.status().raft.configuration;
    return new Map(
      servers.map(({ id, address }) => [
        id,
        this.#poolMember(id)?.tags.get(gossipTags.rpcAddress) ?? address,
      ]),
    );
  }

  #poolMember(name: string): PoolMember | undefined {
    return this.#gossip.members().find((member) => member.name === name);
  }
}
