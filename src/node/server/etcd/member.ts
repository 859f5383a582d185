import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import type { KeyContext } from '../keys/key-context.ts';

/** What the services of etcd's API share. */
export interface EtcdContext extends KeyContext {
  readonly member: Member;
}

/** etcd knows a member by a number, and mokv by its name. */
export function memberIdOf(name: string): bigint {
  return BigInt(`0x${sha256Of(name).slice(0, 16)}`);
}

/** This node as the clients of etcd see it. */
export class Member {
  readonly id: bigint;
  readonly #keys: KeyContext;

  constructor(keys: KeyContext) {
    this.id = memberIdOf(keys.node.id);
    this.#keys = keys;
  }

  /** Resolves when the cluster can serve etcd's API. */
  async ready(_call: ServedCall): Promise<void> {
    await this.#keys.reads.barrier();
  }

  header(revision: number = this.#keys.node.revision): pb.IResponseHeader {
    const { clusterId = '0', term } = this.#keys.node;
    return { clusterId: BigInt(`0x${clusterId}`), memberId: this.id, revision, raftTerm: term };
  }

  /** Puts the header of this member on a response of the leader. It is the first field of every response. */
  readonly relay = (response: Buffer): Buffer => {
    const reader = StrictReader.over(response).skip(1);
    const { revision } = pb.ResponseHeader.decode(reader, reader.uint32());
    const head = pb.CompactionResponse.encode({ header: this.header(revision) }).finish();
    return Buffer.concat([head, response.subarray(reader.pos)]);
  };
}
