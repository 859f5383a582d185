import { types } from 'node:util';
import type { mokv } from '../../api/gen/messages.js';
import { accessService, invitationService } from '../../api/services.ts';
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
import { callKinds } from '../routing/call-kinds.ts';
import type { NodeCalls } from './node-calls.ts';

interface Rule {
  /** `read`, `write`, `admin` or `observe`. */
  readonly action: string;
  /** A key, a prefix followed by `*`, or `cluster`. */
  readonly object: string;
}

/** A set of changes to one user or role, applied atomically. */
export interface SubjectChange {
  readonly name: string;
  readonly isRole?: boolean;
  /**
   * Creates the user or role, and fails with CONDITION_FAILED if it already exists. Without this option, an unknown
   * name fails with NOT_FOUND.
   */
  readonly add?: boolean;
  readonly grant?: Rule[];
  readonly revoke?: Rule[];
  readonly grantRoles?: string[];
  readonly revokeRoles?: string[];
  /** The password for etcd clients. An empty string removes the password. */
  readonly password?: string;
  /** Records a certificate issued to the user, so that it can be looked up for revocation later. */
  readonly certificate?: {
    readonly serial: string;
    readonly expiresMs: number;
    readonly issuedMs?: number;
    readonly issuer?: string;
  };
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
 * Manages the cluster's users and each node's policy file. Per-node calls go to the node specified by the `at` option,
 * or by default to the first node that responds. Mutating calls are not retried if their response is lost, and reject
 * with OUTCOME_UNKNOWN instead.
 */
export class AccessClient {
  readonly #calls: NodeCalls;

  constructor(calls: NodeCalls) {
    this.#calls = calls;
  }

  whoAmI(options: NodeCallOptions = {}): Promise<mokv.v1.WhoAmIResponse> {
    return this.#calls.unary(accessService.whoAmI, {}, callKinds.query, options);
  }

  /** Explains whether a user is allowed to perform an action, and why. */
  explain(
    question: { readonly user: string; readonly action: string; readonly object: string },
    options: NodeCallOptions = {},
  ): Promise<mokv.v1.ExplainResponse> {
    return this.#calls.unary(accessService.explain, question, callKinds.query, options);
  }

  /** Lists the users who are allowed to perform an action. */
  async whoCan(
    question: { readonly action: string; readonly object: string },
    options: NodeCallOptions = {},
  ): Promise<readonly string[]> {
    return (await this.whoCanAndWhy(question, options)).users;
  }

  /**
   * Like `whoCan`, but also reports whether each user's rules come from the policy file or the cluster and, for a
   * prefix such as `hr/`, who has access to only part of it.
   */
  whoCanAndWhy(question: Rule, options: NodeCallOptions = {}): Promise<mokv.v1.WhoCanResponse> {
    return this.#calls.unary(accessService.whoCan, question, callKinds.query, options);
  }

  getPolicy(options: NodeCallOptions = {}): Promise<mokv.v1.GetPolicyResponse> {
    return this.#calls.unary(accessService.getPolicy, {}, callKinds.query, options);
  }

  /**
   * Replaces one node's policy file, like an edit by hand. Rejects with CONDITION_FAILED if the active policy
   * does not match `expectedDigest`.
   */
  setPolicy(
    change: {
      readonly policy: string;
      /** New contents for the access control model file. */
      readonly model?: string | undefined;
      readonly validateOnly?: boolean;
      readonly expectedDigest?: string;
    },
    options: NodeCallOptions & { readonly at: HostPort },
  ): Promise<mokv.v1.SetPolicyResponse> {
    const request = { ...change, model: change.model ?? null };
    return this.#calls.unary(accessService.setPolicy, request, callKinds.change, options);
  }

  /**
   * Makes a policy the cluster's next version, and resolves once the managed members enforce it. `warnings` names any
   * that don't yet: one that is down does so when it returns. Needs a quorum and cluster version 14.
   */
  commitPolicy(
    rules: { readonly policy: string; readonly model?: string | undefined },
    options: CallOptions = {},
  ): Promise<mokv.v1.SetPolicyResponse> {
    const request = { ...rules, model: rules.model ?? null };
    return this.#calls.unary(accessService.commitPolicy, request, callKinds.leaderQuery, options);
  }

  /** Creates a single-use invitation for `mokv serve --join`. Anyone with its `token` can get the CA key. */
  async createInvitation(
    invitation: {
      readonly ttlMs?: number;
      readonly addrs?: string[];
      readonly replaces?: string;
    } = {},
    options: CallOptions = {},
  ): Promise<mokv.v1.InvitationResponse> {
    checkFields('the invitation', invitation, {
      ttlMs: isWholeNumber,
      addrs: isNames,
      replaces: isText,
    });
    return this.#calls.unary(invitationService.create, invitation, callKinds.leaderChange, options);
  }

  listInvitations(options: CallOptions = {}): Promise<mokv.v1.ListInvitationsResponse> {
    return this.#calls.unary(invitationService.list, {}, callKinds.leaderQuery, options);
  }

  async revokeInvitation(
    id: string,
    options: CallOptions = {},
  ): Promise<mokv.v1.InvitationResponse> {
    if (typeof id !== 'string') throw mustBe('the ID', 'a string', id);
    return this.#calls.unary(invitationService.revoke, { id }, callKinds.leaderChange, options);
  }

  /** Returns a managed node's view of the latest CA rotation. */
  getRotation(options: NodeCallOptions = {}): Promise<mokv.v1.RotationStatus> {
    return this.#calls.unary(accessService.getRotation, {}, callKinds.query, options);
  }

  /** Commits a CA rotation step without checking that the members are ready for it. Prefer `mokv cert rotate-ca`. */
  advanceRotation(
    request: Omit<mokv.v1.IRotationRequest, 'key'>,
    options: CallOptions = {},
  ): Promise<mokv.v1.RotationResponse> {
    return this.#calls.unary(
      accessService.advanceRotation,
      request,
      callKinds.leaderQuery,
      options,
    );
  }

  /** Applies the committed CA rotation step on one node. */
  installAuthority(
    request: mokv.v1.IRotationRequest,
    options: NodeCallOptions & { readonly at: HostPort },
  ): Promise<mokv.v1.RotationResponse> {
    return this.#calls.unary(accessService.installAuthority, request, callKinds.query, options);
  }

  /** Lists the cluster's users and roles. */
  listSubjects(options: NodeCallOptions = {}): Promise<mokv.v1.ListSubjectsResponse> {
    return this.#calls.unary(accessService.listSubjects, {}, callKinds.leaderQuery, options);
  }

  async changeSubject(
    change: SubjectChange,
    options: CallOptions = {},
  ): Promise<mokv.v1.SubjectResponse> {
    checkFields('the change', change, changeChecks);
    return this.#calls.unary(accessService.changeSubject, change, callKinds.subjectChange, options);
  }

  /**
   * Applies a change to a user, and has the leader sign a certificate for `publicKey` (ECDSA P-256, SPKI in DER). Rejects
   * with CONDITION_FAILED unless the leader is a managed node.
   */
  async issueCertificate(
    request: {
      readonly change: SubjectChange;
      readonly publicKey: Uint8Array;
      readonly ttlMs?: number;
    },
    options: CallOptions = {},
  ): Promise<mokv.v1.IssueCertificateResponse> {
    checkFields('the request', request, {
      change: (value) => (isPlainObject(value) ? undefined : 'an object'),
      publicKey: (value) => (types.isUint8Array(value) ? undefined : 'bytes'),
      ttlMs: isWholeNumber,
    });
    checkFields('the change', request.change, changeChecks);
    return this.#calls.unary(
      accessService.issueCertificate,
      request,
      callKinds.subjectChange,
      options,
    );
  }

  /**
   * Removes a user or role and resolves with its last state. Also revokes the user's certificates, unless
   * `keepCertificates` is set, which lets them work again if the name is added again.
   */
  async removeSubject(
    subject: Pick<SubjectChange, 'name' | 'isRole'> & { readonly keepCertificates?: boolean },
    options: CallOptions = {},
  ): Promise<mokv.v1.SubjectResponse> {
    const checks = { name: isText, isRole: isBoolean, keepCertificates: isBoolean };
    checkFields('the subject', subject, checks);
    const method = subject.keepCertificates
      ? accessService.removeSubjectKeepingCertificates
      : accessService.removeSubject;
    return this.#calls.unary(method, subject, callKinds.subjectChange, options);
  }

  /**
   * Enables or disables tokens and passwords on all nodes that don't set `client-auth`. A caller who uses a token needs
   * `force` to disable them.
   */
  async setTokenAuth(
    change: { readonly enabled: boolean; readonly force?: boolean },
    options: CallOptions = {},
  ): Promise<mokv.v1.SetTokenAuthResponse> {
    checkFields('the change', change, { enabled: isBoolean, force: isBoolean });
    if (change.enabled === undefined) throw mustBe('enabled', 'true or false', undefined);
    return this.#calls.unary(accessService.setTokenAuth, change, callKinds.subjectChange, options);
  }

  /**
   * Creates a token. It is returned in `secret` and cannot be retrieved again. A token with a `ttlMs` of 0 never
   * expires.
   */
  async createToken(
    token: { readonly user: string; readonly ttlMs: number; readonly note?: string },
    options: CallOptions = {},
  ): Promise<mokv.v1.TokenResponse> {
    checkFields('the token', token, { user: isText, ttlMs: isWholeNumber, note: isText });
    if (token.ttlMs === undefined)
      throw mustBe('ttlMs', 'a whole number (0 for no expiry)', undefined);
    return this.#calls.unary(accessService.createToken, token, callKinds.subjectChange, options);
  }

  /** Atomically revokes client certificates on every node. */
  revokeCertificates(
    request: mokv.v1.IRevokeCertificatesRequest,
    options: CallOptions = {},
  ): Promise<mokv.v1.RevokeCertificatesResponse> {
    return this.#calls.unary(
      accessService.revokeCertificates,
      request,
      callKinds.subjectChange,
      options,
    );
  }

  listRevocations(options: NodeCallOptions = {}): Promise<mokv.v1.ListRevocationsResponse> {
    return this.#calls.unary(accessService.listRevocations, {}, callKinds.leaderQuery, options);
  }

  /** Revokes a token by ID. Also accepts a full token, in which case only its ID is sent. */
  async revokeToken(id: string, options: CallOptions = {}): Promise<mokv.v1.TokenResponse> {
    if (typeof id !== 'string') throw mustBe('the ID', 'a string', id);
    const request = { id: /mokv_([^_]*)_/.exec(id)?.[1] ?? id };
    return this.#calls.unary(accessService.revokeToken, request, callKinds.subjectChange, options);
  }
}
