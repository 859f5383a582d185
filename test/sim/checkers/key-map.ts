import type { CommandOutcome, LoggedCommand } from '../../../src/node/kv/commands/command.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import type { Store } from '../../../src/node/kv/store.ts';
import type { AppliedEntry } from '../../../src/node/kv/store-state.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { changesByCommand } from '../../support/kv/command-changes.ts';
import { check } from './violation.ts';

/**
 * I25: the store behaves like a plain map. A bug in the tree would affect every node and the reference store equally,
 * so this map is built independently, from events alone.
 */
export class KeyMap {
  readonly #items = new Map<string, Item>();

  applied(
    commands: readonly LoggedCommand[],
    { outcomes, changes }: Pick<AppliedEntry, 'outcomes' | 'changes'>,
    store: Pick<Store, 'keys' | 'lease' | 'clusterVersion' | 'timeMs'>,
  ): void {
    for (const { command, outcome, expiries, change } of changesByCommand(commands, {
      outcomes,
      changes,
    })) {
      for (const expiry of expiries) this.#change(expiry);
      if (change !== undefined) this.#change(change);
      if (change !== undefined && store.clusterVersion >= clusterVersions.exactWrites)
        checkNoneOverdue(change, store.timeMs);
      this.#checkRange(command, outcome);
    }
    const { size } = this.#items;
    check(
      store.keys === size,
      'I25',
      () => `the store reports ${store.keys} keys, expected ${size}`,
    );
    if (!outcomes.some(({ type }) => type === 'revoked' || type === 'expired')) return;
    const leases = new Set(Array.from(this.#items.values(), ({ leaseId }) => leaseId));
    const ended = [...leases].find((id) => id !== 0 && store.lease(id) === undefined);
    check(ended === undefined, 'I25', () => `a key outlived its lease ${ended}`);
  }

  #change({ revision, events }: RevisionChange): void {
    for (const { key, item, previous } of events) {
      const known = this.#items.get(key)?.modRevision;
      check(
        previous?.modRevision === known,
        'I25',
        () =>
          `revision ${revision} reports previous revision ${previous?.modRevision} for ${key}, expected ${known}`,
      );
      if (item === undefined) this.#items.delete(key);
      else this.#items.set(key, item);
    }
  }

  #checkRange(command: LoggedCommand, { type }: CommandOutcome): void {
    // Skip commands with a request ID: a retry returns the original outcome and deletes nothing.
    if (command.type !== 'deleteRange' || type !== 'deleteRange' || command.request) return;
    const { start, end } = command;
    for (const key of this.#items.keys()) {
      const isOutside = key < start || (end !== undefined && key >= end);
      check(isOutside, 'I25', () => `${key} survived a range delete`);
    }
  }
}

function checkNoneOverdue({ revision, events }: RevisionChange, timeMs: number): void {
  for (const { key, previous, expired } of events) {
    const isAlive = !previous?.expiresAtMs || previous.expiresAtMs > timeMs;
    check(
      expired || isAlive,
      'I25',
      () => `${key} still exists at revision ${revision}, after its TTL expired`,
    );
  }
}
