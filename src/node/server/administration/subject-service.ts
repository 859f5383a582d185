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
  /** A shorter password gets a warning. It is not refused, because clients of etcd may have it already. */
  passwordCharsMin: 12,
  noteBytesMax: 200,
  ttlMsMax: 100 * 365 * 24 * 3600_000,
  /** How often a change looks at the followers that it waits for, and how long before its deadline it stops. */
  spreadLookMs: 10,
  answerMs: 250,
} as const;

/** The methods of mokv.v1.Access for the users and roles of the cluster. A node without TLS has no `users`. */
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

/** A subject as it is to be stored, or as it was before its removal. */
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
      throw invalid(`a password has at most ${limits.passwordBytesMax} bytes`);
    }
    const hash = password && (await this.#users.passwords.newHash(password, call));
    const { subject, warnings } = await this.#write(call, (present) => {
      const changed = changedSubject(present, request);
      return { subject: { ...changed, passwordHash: hash ?? changed.passwordHash } };
    });
    warnings.push(...request.grant.flatMap((rule) => this.#warningsOfRule(subject.name, rule)));
    if (password) warnings.push(...this.#warningsOfSecret());
    if (password && password.length < limits.passwordCharsMin) {
      warnings.push(`a password of less than ${limits.passwordCharsMin} characters can be guessed`);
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
    if (ttlMs > limits.ttlMsMax) throw invalid('a token lasts for at most 100 years, or for ever');
    if (Buffer.byteLength(note) > limits.noteBytesMax)
      throw invalid(`the note of a token has at most ${limits.noteBytesMax} bytes`);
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
    const hint = "'mokv token list' shows the ids";
    if (!isTokenId(id))
      throw new MokvError('INVALID_ARGUMENT', 'the id of a token has 12 hexadecimal digits', {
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
      throw new MokvError('NOT_FOUND', `the cluster has no token ${id}`, { hint });
    });
    call.auditDetail = { user: subject.name };
    return { token: shownToken(subject.name, revoked), warnings };
  }

  /** Decides on the leader, one change at a time. The log has only the result, and the version that it was made for. */
  async #write<Result extends Decision>(
    call: ServedCall,
    decide: (present: Present) => Result,
  ): Promise<Result & { readonly warnings: string[] }> {
    const node = this.#node;
    if (!isLeader(node)) throw notLeader(node.leader);
    const result = await this.#inTurn(async () => {
      if (call.cancelled) throw new MokvError('DEADLINE_EXCEEDED', 'nobody waits for this change');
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
      throw new MokvError('UNAVAILABLE', 'the users have changed in the meantime', {
        hint: 'nothing was done; try again',
      });
    });
    return { ...result, warnings: await untilFollowersKnow(node, call) };
  }

  #checkResult(after: Present['subjects'], author: string): void {
    if (!this.#users.policy.with(after.byName).mayCluster(author, 'admin')) {
      throw new MokvError(
        'CONDITION_FAILED',
        `after this change "${author}" could not make another`,
        {
          hint: 'have another administrator do it',
        },
      );
    }
    if (bytesOfSubjects(after) <= subjectsBytesMax) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `users, roles and tokens may take ${subjectsBytesMax} bytes together`,
      {
        hint: 'revoke tokens, remove users, or give their common rules to a role',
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
    return [`there is no key ${quoted(object)}; the keys below it are ${quoted(`${object}/*`)}`];
  }

  #warningsOfSecret(): string[] {
    if (this.#users.takesTokens) return [];
    return [
      `${this.#node.id} takes no tokens or passwords: start the nodes with client-auth: [certificate, token]`,
    ];
  }
}

/**
 * Each node decides by its own copy. So a change waits until each follower has it and could hear of its commit, or is no
 * longer current, and honours nothing. Resolves with a warning for each that is neither when the caller needs its answer.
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
      return unaware.map(({ id }) => `${id} may not know of this change for some more seconds`);
    }
    await pause(limits.spreadLookMs);
  }
}

function shownToken(user: string, { id, createdMs, expiresMs, note }: Token): mokv.v1.IToken {
  return { id, user, createdMs, expiresMs, note };
}

/** What is no name is left out: it may be a token. */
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
