import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import {
  encodedSubjectsBytes,
  type Subject,
  type SubjectChange,
  subjectsBytesMax,
  withoutCertificateDetails,
  withSubjectChange,
} from '../../kv/subjects.ts';
import type { TrustChange } from '../../kv/trust.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { newLoginKey } from '../access/users/secrets.ts';
import type { Actor } from '../actor.ts';
import { checkNotDiverged } from '../errors.ts';
import { isLeader, type LeaderCalls } from '../grpc/leader-calls.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { type LocalNode, propose, usableClusterVersion } from '../local-node.ts';
import { waitUntilEnforced } from './propagation.ts';
import type { AccessState } from './subject-changes.ts';

const concurrentChange = 'users or roles were modified concurrently';
const tryAgain = 'nothing was changed; try again';

/** What to commit atomically. If both `subject` and `trust` are unset, nothing is committed. */
export interface Decision {
  /** The user or role to store or, with `isRemoved`, to remove. */
  readonly subject?: Subject | undefined;
  readonly isRemoved?: boolean;
  readonly trust?: TrustChange | undefined;
}

/** Commits changes to users, roles and the trust state on the leader, one at a time. */
export class AccessWriter<Users extends Pick<ClusterUsers, 'policy'> = ClusterUsers> {
  /** Without TLS, only a fixed policy. */
  readonly users: Users;
  readonly #node: LocalNode;
  readonly #leaderCalls: LeaderCalls;
  readonly #runSerially = serialQueue();

  constructor(node: LocalNode, users: Users, leaderCalls: LeaderCalls) {
    this.#node = node;
    this.users = users;
    this.#leaderCalls = leaderCalls;
  }

  /** The cluster version that a decision may rely on. */
  get clusterVersion(): number {
    return usableClusterVersion(this.#node);
  }

  get versionHolders(): readonly string[] {
    return this.#node.status().raft.versionHolders;
  }

  /** Whether every member supports the trust state. Until then, a decision that changes it is rejected. */
  get supportsTrust(): boolean {
    return usableClusterVersion(this.#node) >= clusterVersions.trust;
  }

  async readState(actor: Actor): Promise<AccessState> {
    await this.#node.readBarrier();
    actor.reauthorize();
    checkNotDiverged(this.#node);
    return {
      subjects: this.#node.summary.subjects,
      policy: this.users.policy,
      timeMs: unixTimeMs(),
    };
  }

  /** Commits a change for a caller, and waits until the other members enforce it. */
  async write<Result extends Decision>(
    call: ServedCall,
    decide: (state: AccessState) => Result,
  ): Promise<Result & { readonly warnings: string[] }> {
    const result = await this.commit(call.caller, (state) => {
      if (call.cancelled)
        throw new MokvError(
          'DEADLINE_EXCEEDED',
          'the request was canceled before the change was applied',
        );
      const decision = decide(state);
      if (decision.subject !== undefined)
        this.#checkResult(
          withSubjectChange(state.subjects, this.#toChange(state, decision)),
          call.caller.user,
        );
      return decision;
    });
    const change = { trust: result.trust, policy: this.users.policy, call };
    return { ...result, warnings: await waitUntilEnforced(this.#node, this.#leaderCalls, change) };
  }

  /**
   * Computes a change from the current state and commits it. The log entry holds only the result and the version of the
   * state that it was computed from.
   */
  async commit<Result extends Decision>(
    actor: Actor,
    decide: (state: AccessState) => Result,
  ): Promise<Result> {
    const node = this.#node;
    if (!isLeader(node)) throw notLeaderError(node.leader);
    return await this.#runSerially(async () => {
      const state = await this.readState(actor);
      const decision = decide(state);
      if (decision.subject === undefined && decision.trust === undefined) return decision;
      const outcome = await propose(node, actor, {
        type: 'setSubject',
        ...this.#toChange(state, decision),
      });
      if (outcome.type === 'done') return decision;
      throw new MokvError('UNAVAILABLE', concurrentChange, { hint: tryAgain });
    });
  }

  /**
   * Runs `replace` between two changes, so that it overwrites none that it has not seen.
   * @throws CONDITION_FAILED with the reason `users-changed` if the users are no longer at `version`
   */
  replaceUsers<Result>(
    actor: Actor,
    version: number,
    replace: () => Promise<Result>,
  ): Promise<Result> {
    return this.#runSerially(async () => {
      if ((await this.readState(actor)).subjects.version === version) return replace();
      throw new MokvError('CONDITION_FAILED', concurrentChange, {
        hint: tryAgain,
        metadata: { reason: 'users-changed' },
      });
    });
  }

  #toChange({ subjects }: AccessState, { subject, isRemoved, trust }: Decision): SubjectChange {
    const stored = isRemoved ? undefined : subject;
    return {
      version: subjects.version,
      name: subject?.name ?? '',
      subject: stored && !this.supportsTrust ? withoutCertificateDetails(stored) : stored,
      loginKey: subject && !subjects.loginKey ? newLoginKey() : '',
      ...(trust && { trust }),
    };
  }

  #checkResult(after: AccessState['subjects'], author: string): void {
    if (!this.users.policy.with(after.byName).allowsCluster(author, 'admin')) {
      throw new MokvError(
        'CONDITION_FAILED',
        `this change would revoke the admin permission of the current user "${author}"`,
        {
          hint: 'ask another administrator to make this change',
        },
      );
    }
    if (encodedSubjectsBytes(after) <= subjectsBytesMax) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `users, roles and tokens would exceed their combined limit of ${subjectsBytesMax} bytes`,
      {
        hint: 'revoke tokens, remove users, or move shared rules into a role',
      },
    );
  }
}
