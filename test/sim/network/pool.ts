import type { Member } from '../../../src/node/gossip/core/output.ts';
import { poolMember } from '../../support/raft/leader-status.ts';

/** One process's side of the gossip pool, with the part of `GossipNode` that the membership code uses. */
export class Pool {
  /** The other members, and when this process last heard of each. */
  readonly seen = new Map<string, { member: Member; readonly at: number }>();
  own: Member;
  readonly #singleTags = new Map<string, string>();

  constructor(name: string, tags: ReadonlyMap<string, string>) {
    this.own = { ...poolMember(name, {}), tags };
  }

  members(): readonly Member[] {
    return [this.own, ...[...this.seen.values()].map(({ member }) => member)];
  }

  setTags(tags: ReadonlyMap<string, string>): void {
    this.own = { ...this.own, tags: new Map([...tags, ...this.#singleTags]) };
  }

  setTag(name: string, value: string): void {
    if (this.#singleTags.get(name) === value) return;
    this.#singleTags.set(name, value);
    this.setTags(this.own.tags);
  }

  prune(name: string): void {
    this.seen.delete(name);
  }

  leave(): void {
    this.own = { ...this.own, status: 'left' };
  }
}
