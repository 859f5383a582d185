import type { mokv } from '../../api/gen/messages.js';
import { accessService } from '../../api/services.ts';
import {
  type Check,
  checkFields,
  isBoolean,
  isPlainObject,
  isText,
  isWholeNumber,
  mustBe,
} from '../../shared/formats/check-fields.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { CallOptions, NodeCallOptions } from '../kv-api.ts';
import { ofOlderServer } from '../older-servers.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { NodeCalls } from './node-calls.ts';

interface Rule {
  /** `read`, `write`, `admin` or `observe`. */
  readonly action: string;
  /** A key, a prefix followed by `*`, or `cluster`. */
  readonly object: string;
}

/** What happens to a user or a role, in one step. */
export interface SubjectChange {
  readonly name: string;
  readonly isRole?: boolean;
  /** Adds it, or rejects with CONDITION_FAILED. Without this, an unknown name is NOT_FOUND. */
  readonly add?: boolean;
  readonly grant?: Rule[];
  readonly revoke?: Rule[];
  readonly grantRoles?: string[];
  readonly revokeRoles?: string[];
  /** For the clients of etcd. An empty one removes it. */
  readonly password?: string;
  /** Notes a certificate of the user, as a reminder of what to revoke. */
  readonly certificate?: { readonly serial: string; readonly expiresMs: number };
}

const isRules: Check = (value) =>
  Array.isArray(value) &&
  value.every((rule) => typeof rule?.action === 'string' && typeof rule.object === 'string')
    ? undefined
    : 'a list of { action, object }';

const isNames: Check = (value) =>
  Array.isArray(value) && value.every((name) => typeof name === 'string')
    ? undefined
    : 'a list of names';

const changeChecks: Record<keyof SubjectChange, Check> = {
  name: isText,
  isRole: isBoolean,
  add: isBoolean,
  grant: isRules,
  revoke: isRules,
  grantRoles: isNames,
  revokeRoles: isNames,
  password: isText,
  certificate: (value) => (isPlainObject(value) ? undefined : '{ serial, expiresMs }'),
};

/**
 * Reads and changes the users of the cluster, and the policy file of one node: the one at `at`, or else the first that
 * answers. A change whose answer is lost is not repeated, and rejects with OUTCOME_UNKNOWN.
 */
export class AccessClient {
  readonly #calls: NodeCalls;

  constructor(calls: NodeCalls) {
    this.#calls = calls;
  }

  whoAmI(options: NodeCallOptions = {}): Promise<mokv.v1.WhoAmIResponse> {
    return this.#calls.unary(accessService.whoAmI, {}, callKinds.query, options);
  }

  /** Says whether a user may do something, and why. */
  explain(
    question: { readonly user: string; readonly action: string; readonly object: string },
    options: NodeCallOptions = {},
  ): Promise<mokv.v1.ExplainResponse> {
    return this.#calls.unary(
      accessService.explain,
      inReleasedWords(question),
      callKinds.query,
      options,
    );
  }

  /** Lists the users of the policy who may do something. */
  async whoCan(
    question: { readonly action: string; readonly object: string },
    options: NodeCallOptions = {},
  ): Promise<readonly string[]> {
    return (await this.whoCanAndWhy(question, options)).users;
  }

  /** The same, and whether the rules of each user are in the policy file or in the cluster. */
  whoCanAndWhy(question: Rule, options: NodeCallOptions = {}): Promise<mokv.v1.WhoCanResponse> {
    return this.#calls.unary(
      accessService.whoCan,
      inReleasedWords(question),
      callKinds.query,
      options,
    );
  }

  getPolicy(options: NodeCallOptions = {}): Promise<mokv.v1.GetPolicyResponse> {
    return this.#calls.unary(accessService.getPolicy, {}, callKinds.query, options);
  }

  /**
   * Changes the policy of one node: each has a file of its own. Rejects with CONDITION_FAILED if the policy in force
   * has another digest.
   */
  setPolicy(
    change: {
      readonly policy: string;
      /** Replaces the model file too. Older nodes ignore it, and `modelTaken` is then false. */
      readonly model?: string | undefined;
      readonly validateOnly?: boolean;
      readonly expectedDigest?: string;
    },
    options: NodeCallOptions & { readonly at: HostPort },
  ): Promise<mokv.v1.SetPolicyResponse> {
    const request = { ...change, model: change.model ?? null };
    return this.#calls.unary(accessService.setPolicy, request, callKinds.change, options);
  }

  /** The users and roles of the cluster. */
  listSubjects(options: NodeCallOptions = {}): Promise<mokv.v1.ListSubjectsResponse> {
    return this.#calls
      .unary(accessService.listSubjects, {}, callKinds.leaderQuery, options)
      .catch(explainAge);
  }

  async changeSubject(
    change: SubjectChange,
    options: CallOptions = {},
  ): Promise<mokv.v1.SubjectResponse> {
    checkFields('the change', change, changeChecks);
    return this.#calls
      .unary(accessService.changeSubject, change, callKinds.subjectChange, options)
      .catch(explainAge);
  }

  /** Resolves with the subject as it was. */
  async removeSubject(
    subject: Pick<SubjectChange, 'name' | 'isRole'>,
    options: CallOptions = {},
  ): Promise<mokv.v1.SubjectResponse> {
    checkFields('the subject', subject, { name: isText, isRole: isBoolean });
    return this.#calls
      .unary(accessService.removeSubject, subject, callKinds.subjectChange, options)
      .catch(explainAge);
  }

  /** `secret` in the answer is the token, which nobody can ask for again. With a `ttlMs` of 0 it never expires. */
  async createToken(
    token: { readonly user: string; readonly ttlMs: number; readonly note?: string },
    options: CallOptions = {},
  ): Promise<mokv.v1.TokenResponse> {
    checkFields('the token', token, { user: isText, ttlMs: isWholeNumber, note: isText });
    if (token.ttlMs === undefined) throw mustBe('ttlMs', 'a whole number, 0 for never', undefined);
    return this.#calls
      .unary(accessService.createToken, token, callKinds.subjectChange, options)
      .catch(explainAge);
  }

  /** Takes the id of a token. Of a whole token, only the id is sent. */
  async revokeToken(id: string, options: CallOptions = {}): Promise<mokv.v1.TokenResponse> {
    if (typeof id !== 'string') throw mustBe('the id', 'a string', id);
    const request = { id: /mokv_([^_]*)_/.exec(id)?.[1] ?? id };
    return this.#calls
      .unary(accessService.revokeToken, request, callKinds.subjectChange, options)
      .catch(explainAge);
  }
}

function explainAge(error: unknown): never {
  throw ofOlderServer(error, 'subjects');
}

const releasedActions = new Map([
  ['read', 'consume'],
  ['write', 'produce'],
]);

/** Released servers know `read` and `write` only by their other names. */
function inReleasedWords<Question extends Rule>(question: Question): Question {
  return { ...question, action: releasedActions.get(question.action) ?? question.action };
}
