import { setTimeout as pause } from 'node:timers/promises';
import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { notLeader } from '../../../shared/cluster/leader-errors.ts';
import { isUserName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { rangeOfName } from '../../kv/key-range.ts';
import {
  bytesOfSubjects,
  type Subject,
  subjectsAfter,
  subjectsBytesMax,
  type Token,
} from '../../kv/subjects.ts';
import { noUsers } from '../access/insecure-access.ts';
import { fileLinesOf } from '../access/policy-explanation.ts';
import { clusterObject, doubtsAbout, listedRules } from '../access/policy-file.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { isTokenId, newLoginKey, newToken } from '../access/users/secrets.ts';
import type { AuditObject } from '../audit.ts';
import { isLeader } from '../grpc/leader-calls.ts';
import { type Rpc, type ServedCall, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import { checkContents, invalid } from '../refusals.ts';
import {
  changedSubject,
  checkUnused,
  kindOf,
  type Present,
  ruleText,
  subjectOf,
} from './subject-changes.ts';

const limits = {
  passwordBytesMax: 256,
  /** Shorter passwords produce a warning but are accepted, because existing etcd clients may already use them. */
  passwordCharsMin: 12,
  noteBytesMax: 200,
  ttlMsMax: 100 * 365 * 24 * 3600_000,
  /** Poll interval while waiting for a user or role change to reach the followers. */
  spreadLookMs: 10,
  /** Stop waiting for the followers this long before the call's deadline, to leave time to respond. */
  answerMs: 250,
} as const;

/** The mokv.v1.Access methods that manage cluster users and roles. `users` is undefined on a node without TLS. */
export function subjectRpcs(node: LocalNode, users: ClusterUsers | undefined): Rpc[] {
  const service = users && new SubjectService(node, users);
  const served = (): SubjectService => {
    if (service === undefined) throw noUsers();
    return service;
  };
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  const change = { requires, onLeader: true } as const;
  return [
    unary({
      method: accessService.listSubjects,
      requires,
      awaitsLog: () => true,
      audit: { type: 'look' },
      handle: () => served().list(),
    }),
    unary({
      ...change,
      method: accessService.changeSubject,
      audit: { type: 'admin', objectOf: auditedChange },
      handle: (request, call) => served().change(request, call),
    }),
    unary({
      ...change,
      method: accessService.removeSubject,
      audit: { type: 'admin', objectOf: auditedName },
      handle: (request, call) => served().remove(request, call),
    }),
    unary({
      ...change,
      method: accessService.createToken,
      audit: {
        type: 'admin',
        objectOf: ({ user, ttlMs }) => ({
          ...auditedName({ name: user, isRole: false }),
          ttl_ms: ttlMs,
        }),
      },
      handle: (request, call) => served().createToken(request, call),
    }),
    unary({
      ...change,
      method: accessService.revokeToken,
      audit: { type: 'admin', objectOf: ({ id }) => (isTokenId(id) ? { token: id } : {}) },
      handle: (request, call) => served().revokeToken(request, call),
    }),
  ];
}

/** The user or role to store or, with `isRemoved`, to remove. */
interface Decision {
  readonly subject: Subject;
  readonly isRemoved?: boolean;
}

class SubjectService {
  readonly #node: LocalNode;
  readonly #users: ClusterUsers;
  readonly #inTurn = serialQueue();

  constructor(node: LocalNode, users: ClusterUsers) {
    this.#node = node;
    this.#users = users;
  }

  async list(): Promise<mokv.v1.IListSubjectsResponse> {
    const { byName } = (await this.#present()).subjects;
    const sorted = [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return { subjects: sorted.map((subject) => this.#shown(subject)) };
  }

  async change(
    request: mokv.v1.ChangeSubjectRequest,
    call: ServedCall,
  ): Promise<mokv.v1.ISubjectResponse> {
    const { password } = request;
    if (Buffer.byteLength(password ?? '') > limits.passwordBytesMax) {
      throw invalid(`the password exceeds the limit of ${limits.passwordBytesMax} bytes`);
    }
    const hash = password && (await this.#users.passwords.newHash(password, call));
    const { subject, warnings } = await this.#write(call, (present) => {
      const changed = changedSubject(present, request);
      return { subject: { ...changed, passwordHash: hash ?? changed.passwordHash } };
    });
    warnings.push(...request.grant.flatMap((rule) => this.#warningsOfRule(subject.name, rule)));
    if (password) warnings.push(...this.#warningsOfSecret());
    if (password && password.length < limits.passwordCharsMin) {
      warnings.push(
        `passwords shorter than ${limits.passwordCharsMin} characters are easy to guess`,
      );
    }
    return { subject: this.#shown(subject), warnings: [...new Set(warnings)] };
  }

  async remove(
    request: mokv.v1.RemoveSubjectRequest,
    call: ServedCall,
  ): Promise<mokv.v1.ISubjectResponse> {
    const { subject, warnings } = await this.#write(call, (present) => {
      const removed = subjectOf(present, request);
      if (removed.isRole) checkUnused(present, removed.name);
      return { subject: removed, isRemoved: true };
    });
    return { subject: this.#shown(subject), warnings };
  }

  async createToken(
    { user, ttlMs, note }: mokv.v1.CreateTokenRequest,
    call: ServedCall,
  ): Promise<mokv.v1.ITokenResponse> {
    if (ttlMs > limits.ttlMsMax)
      throw invalid(
        'the token TTL must not exceed 100 years; for no expiry, use --ttl never (0 in the API)',
      );
    if (Buffer.byteLength(note) > limits.noteBytesMax)
      throw invalid(`the token note exceeds the limit of ${limits.noteBytesMax} bytes`);
    const { id, secret, hash } = newToken();
    const createdMs = Date.now();
    const token = { id, hash, note, createdMs, expiresMs: ttlMs && createdMs + ttlMs };
    call.auditDetail = { token: id };
    const { warnings } = await this.#write(call, (present) => {
      const owner = subjectOf(present, { name: user, isRole: false });
      const valid = owner.tokens.filter(
        ({ expiresMs }) => expiresMs === 0 || expiresMs > createdMs,
      );
      return { subject: { ...owner, tokens: [...valid, token] } };
    });
    return {
      token: shownToken(user, token),
      secret,
      warnings: [...warnings, ...this.#warningsOfSecret()],
    };
  }

  async revokeToken(
    { id }: mokv.v1.RevokeTokenRequest,
    call: ServedCall,
  ): Promise<mokv.v1.ITokenResponse> {
    const hint = "list token IDs with 'mokv token list'";
    if (!isTokenId(id))
      throw new MokvError('INVALID_ARGUMENT', 'a token ID must be 12 hexadecimal digits', {
        hint,
      });
    const { subject, revoked, warnings } = await this.#write(call, ({ subjects }) => {
      for (const owner of subjects.byName.values()) {
        const token = owner.tokens.find((one) => one.id === id);
        if (token === undefined) continue;
        return {
          subject: { ...owner, tokens: owner.tokens.filter((one) => one !== token) },
          revoked: token,
        };
      }
      throw new MokvError('NOT_FOUND', `token ${id} not found`, { hint });
    });
    call.auditDetail = { user: subject.name };
    return { token: shownToken(subject.name, revoked), warnings };
  }

  /**
   * Computes and commits a user or role change on the leader, one change at a time. The log entry holds only the result
   * and the version of the user data that it was computed from.
   */
  async #write<Result extends Decision>(
    call: ServedCall,
    decide: (present: Present) => Result,
  ): Promise<Result & { readonly warnings: string[] }> {
    const node = this.#node;
    if (!isLeader(node)) throw notLeader(node.leader);
    const result = await this.#inTurn(async () => {
      if (call.cancelled)
        throw new MokvError(
          'DEADLINE_EXCEEDED',
          'the request was canceled before the change was applied',
        );
      const present = await this.#present();
      const decision = decide(present);
      const change = {
        version: present.subjects.version,
        name: decision.subject.name,
        subject: decision.isRemoved ? undefined : decision.subject,
        loginKey: present.subjects.loginKey ? '' : newLoginKey(),
      };
      this.#checkResult(subjectsAfter(present.subjects, change), call.user);
      const outcome = await node.propose({ type: 'setSubject', ...change });
      if (outcome.type === 'done') return decision;
      throw new MokvError('UNAVAILABLE', 'users or roles were modified concurrently', {
        hint: 'nothing was changed; try again',
      });
    });
    return { ...result, warnings: await untilFollowersKnow(node, call) };
  }

  #checkResult(after: Present['subjects'], author: string): void {
    if (!this.#users.policy.with(after.byName).mayCluster(author, 'admin')) {
      throw new MokvError(
        'CONDITION_FAILED',
        `this change would revoke the admin permission of the current user "${author}"`,
        {
          hint: 'ask another administrator to make this change',
        },
      );
    }
    if (bytesOfSubjects(after) <= subjectsBytesMax) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `users, roles and tokens would exceed their combined limit of ${subjectsBytesMax} bytes`,
      {
        hint: 'revoke tokens, remove users, or move shared rules into a role',
      },
    );
  }

  async #present(): Promise<Present> {
    await this.#node.readBarrier();
    checkContents(this.#node);
    return { subjects: this.#node.subjects, policy: this.#users.policy, timeMs: Date.now() };
  }

  #shown({ passwordHash, tokens, ...subject }: Subject): mokv.v1.ISubject {
    return {
      ...subject,
      hasPassword: passwordHash !== '',
      tokens: tokens.map((token) => shownToken(subject.name, token)),
      fileRules: fileLinesOf(this.#users.policy, subject.name),
    };
  }

  #warningsOfRule(name: string, rule: mokv.v1.IAccessRule): string[] {
    const object = rule.object ?? '';
    const { start, end } = rangeOfName({ prefix: `${object}/` });
    const view = this.#node.view();
    const isFolder =
      object !== clusterObject && !view.get(byteStringOfText(object)) && view.count(start, end) > 0;
    if (!isFolder) return doubtsAbout(['p', name, object]);
    return [
      `key ${quoted(object)} does not exist; use ${quoted(`${object}/*`)} to match the keys under it`,
    ];
  }

  #warningsOfSecret(): string[] {
    if (this.#users.takesTokens) return [];
    return [
      `${this.#node.id} does not accept tokens or passwords: start the nodes with client-auth: [certificate, token]`,
    ];
  }
}

/**
 * Each node authorizes from its own copy of the users. Waits until every follower has either replicated the change and
 * been contacted since the commit, or fallen behind and stopped trusting its copy. Near the deadline, resolves with a
 * warning for each follower that is still pending.
 */
async function untilFollowersKnow(node: LocalNode, { deadline }: ServedCall): Promise<string[]> {
  const toldAtMs = performance.now() + limits.spreadLookMs;
  const { appliedIndex } = node.status();
  for (;;) {
    const toldMs = performance.now() - toldAtMs;
    const unaware = node
      .status()
      .raft.peers.filter(
        ({ isCurrent, matchIndex, lastContactMs = 0 }) =>
          isCurrent && (matchIndex < appliedIndex || lastContactMs >= toldMs),
      );
    if (unaware.length === 0 || Date.now() >= deadline - limits.answerMs) {
      return unaware.map(({ id }) => `this change may take a few more seconds to reach ${id}`);
    }
    await pause(limits.spreadLookMs);
  }
}

function shownToken(user: string, { id, createdMs, expiresMs, note }: Token): mokv.v1.IToken {
  return { id, user, createdMs, expiresMs, note };
}

/** Omits an invalid name from the audit record, in case it is a token pasted by mistake. */
function auditedName(named: Pick<Subject, 'name' | 'isRole'>): AuditObject {
  return isUserName(named.name) ? { [kindOf(named)]: named.name } : {};
}

function auditedChange(request: mokv.v1.ChangeSubjectRequest): AuditObject {
  const { add, grant, revoke, grantRoles, revokeRoles, password } = request;
  const roles = (names: readonly string[]): string[] => names.map((name) => `role ${name}`);
  return {
    ...auditedName(request),
    ...(add && { new: true }),
    ...listedRules('added', [...grant.map(ruleText), ...roles(grantRoles)]),
    ...listedRules('removed', [...revoke.map(ruleText), ...roles(revokeRoles)]),
    ...(typeof password === 'string' && { password: password ? 'set' : 'removed' }),
  };
}
