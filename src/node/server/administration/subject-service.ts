import { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { isUserName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { resolveRangeSpec } from '../../kv/key-range.ts';
import type { Subject, Token } from '../../kv/subjects.ts';
import type { Journal } from '../../observability/journal.ts';
import type { Caller } from '../access/caller.ts';
import { insecureModeError } from '../access/insecure-access.ts';
import { fileLinesOf } from '../access/policy-explanation.ts';
import { clusterObject, lintRule, listedRules } from '../access/policy-file.ts';
import type { ClusterUsers } from '../access/users/cluster-users.ts';
import { isTokenId, newToken } from '../access/users/secrets.ts';
import type { AuditObject } from '../audit.ts';
import { invalid } from '../errors.ts';
import { isLeader } from '../grpc/leader-calls.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { LocalNode } from '../local-node.ts';
import type { AccessWriter } from './access-writer.ts';
import {
  auditedRevocations,
  planInvitationRemoval,
  planRevocations,
  revokeNamesake,
  revokesCaller,
  userRevocations,
} from './revocation-changes.ts';
import {
  applySubjectChange,
  checkUnused,
  kindOf,
  pruneCredentials,
  requireSubject,
  ruleText,
} from './subject-changes.ts';
import { setTokenAuth } from './token-switch.ts';
import { oldIssuerWarnings, signForUser, type UserSigner } from './user-certificates.ts';

export const limits = {
  passwordBytesMax: 256,
  /** Shorter passwords produce a warning but are accepted, because existing etcd clients may already use them. */
  passwordCharsMin: 12,
  noteBytesMax: 200,
  ttlMsMax: 100 * 365 * 24 * 3600_000,
} as const;

/** The mokv.v1.Access methods that manage cluster users and roles. `writer` is undefined on a node without TLS. */
export function subjectRpcs(
  node: LocalNode,
  writer: AccessWriter | undefined,
  signer: UserSigner,
  journal: Journal,
): Rpc[] {
  const service = writer && new SubjectService(node, writer, journal);
  const requireService = (): SubjectService => {
    if (service === undefined) throw insecureModeError();
    return service;
  };
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  const change = { requires, onLeader: true } as const;
  return [
    unary({
      method: accessService.listSubjects,
      requires,
      awaitsLog: () => true,
      audit: { type: 'unaudited' },
      handle: (_, { caller }) => requireService().list(caller),
    }),
    unary({
      ...change,
      method: accessService.changeSubject,
      audit: { type: 'admin', objectOf: auditedChange },
      handle: (request, call) => requireService().change(request, call),
    }),
    unary({
      ...change,
      method: accessService.issueCertificate,
      audit: {
        type: 'admin',
        objectOf: (request) =>
          auditedChange(new mokv.v1.ChangeSubjectRequest(request.change ?? {})),
      },
      handle: (request, call) => requireService().issue(request, signer, call),
    }),
    unary({
      ...change,
      method: accessService.removeSubject,
      audit: { type: 'admin', objectOf: auditedName },
      handle: (request, call) => requireService().remove(request, 'revoke', call),
    }),
    unary({
      ...change,
      method: accessService.removeSubjectKeepingCertificates,
      audit: { type: 'admin', objectOf: auditedName },
      handle: (request, call) => requireService().remove(request, 'keep', call),
    }),
    unary({
      ...change,
      method: accessService.setTokenAuth,
      audit: {
        type: 'admin',
        objectOf: ({ enabled }) => ({ operation: enabled ? 'enable' : 'disable' }),
      },
      handle: (request, call) => {
        if (writer === undefined) throw insecureModeError();
        return setTokenAuth(writer, request, call);
      },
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
      handle: (request, call) => requireService().createToken(request, call),
    }),
    unary({
      ...change,
      method: accessService.revokeToken,
      audit: { type: 'admin', objectOf: ({ id }) => (isTokenId(id) ? { token: id } : {}) },
      handle: (request, call) => requireService().revokeToken(request, call),
    }),
  ];
}

class SubjectService {
  readonly #node: LocalNode;
  readonly #users: ClusterUsers;
  readonly #writer: AccessWriter;
  readonly #journal: Journal;

  constructor(node: LocalNode, writer: AccessWriter, journal: Journal) {
    this.#journal = journal;
    this.#node = node;
    this.#users = writer.users;
    this.#writer = writer;
  }

  async list(caller: Caller): Promise<mokv.v1.IListSubjectsResponse> {
    const { byName } = (await this.#writer.readState(caller)).subjects;
    const sorted = [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return { subjects: sorted.map((subject) => this.#toMessage(subject)) };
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
    const { subject, warnings, notes } = await this.#writer.write(call, (state) => {
      const changed = applySubjectChange(state, request);
      const mayHaveNamesake = request.add && !request.isRole && this.#writer.supportsTrust;
      return {
        subject: { ...changed, passwordHash: hash ?? changed.passwordHash },
        trust: mayHaveNamesake
          ? revokeNamesake(state.subjects, changed.name, this.#journal)
          : undefined,
        notes: request.grant.flatMap((rule) => this.#ruleWarnings(call.caller, changed.name, rule)),
      };
    });
    warnings.push(...notes);
    warnings.push(
      ...oldIssuerWarnings(this.#node.summary.subjects.trust, request.certificate?.issuer),
    );
    if (password) warnings.push(...this.#tokenAuthWarnings());
    if (password && password.length < limits.passwordCharsMin) {
      warnings.push(
        `passwords shorter than ${limits.passwordCharsMin} characters are easy to guess`,
      );
    }
    return { subject: this.#toMessage(subject), warnings: [...new Set(warnings)] };
  }

  async issue(
    request: mokv.v1.IssueCertificateRequest,
    signer: UserSigner,
    call: ServedCall,
  ): Promise<mokv.v1.IIssueCertificateResponse> {
    if (!isLeader(this.#node)) throw notLeaderError(this.#node.leader);
    const { pem, record } = await signForUser(signer, request);
    const change = new mokv.v1.ChangeSubjectRequest({ ...request.change, certificate: record });
    const response = await this.change(change, call);
    call.record.auditDetail = { ...call.record.auditDetail, serial: record.serial };
    return { ...response, certificate: pem, ca: signer.caBundle() };
  }

  async remove(
    request: mokv.v1.RemoveSubjectRequest,
    certificates: 'revoke' | 'keep',
    call: ServedCall,
  ): Promise<mokv.v1.ISubjectResponse> {
    const { subject, trust, notes, warnings, isSelf } = await this.#writer.write(call, (state) => {
      const removed = requireSubject(state, request);
      if (removed.isRole) checkUnused(state, removed.name);
      const removal = {
        subject: removed,
        isRemoved: true,
        trust: undefined,
        notes: [],
        isSelf: false,
      };
      if (removed.isRole || !this.#writer.supportsTrust) return removal;
      if (certificates === 'keep')
        return { ...removal, ...planInvitationRemoval(state, removed.name) };
      const revocations = userRevocations(state, removed.name);
      if (revokesCaller(state.subjects, revocations, call.caller)) {
        // The writer accepts this only from an administrator in the policy file, who may be the last one.
        const note = `the certificates of "${call.caller.user}" were not revoked, because you are using one of them; to revoke them, run '${sh`mokv cert revoke --user=${call.caller.user} --force`}'`;
        return { ...removal, notes: [note], isSelf: true };
      }
      return { ...removal, ...planRevocations(state, revocations) };
    });
    const revoked = trust?.revocations ?? [];
    call.record.auditDetail = auditedRevocations(revoked);
    return {
      subject: this.#toMessage(subject),
      warnings: [...notes, ...warnings],
      certificatesRevoked: revoked.length > 0,
      revocationSkipped: isSelf,
    };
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
    const createdMs = unixTimeMs();
    const token = { id, hash, note, createdMs, expiresMs: ttlMs && createdMs + ttlMs };
    call.record.auditDetail = { token: id };
    const { warnings } = await this.#writer.write(call, (state) => {
      const owner = requireSubject(state, { name: user, isRole: false });
      return {
        subject: pruneCredentials({ ...owner, tokens: [...owner.tokens, token] }, createdMs),
      };
    });
    return {
      token: toTokenMessage(user, token),
      secret,
      warnings: [...warnings, ...this.#tokenAuthWarnings()],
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
    const { subject, revoked, notes, warnings } = await this.#writer.write(call, (state) => {
      for (const owner of state.subjects.byName.values()) {
        const token = owner.tokens.find((one) => one.id === id);
        if (token === undefined) continue;
        return {
          subject: { ...owner, tokens: owner.tokens.filter((one) => one !== token) },
          revoked: token,
          ...planInvitationRemoval(state, owner.name),
        };
      }
      throw new MokvError('NOT_FOUND', `token ${id} not found`, { hint });
    });
    call.record.auditDetail = { user: subject.name };
    return { token: toTokenMessage(subject.name, revoked), warnings: [...notes, ...warnings] };
  }

  #toMessage({ passwordHash, tokens, ...subject }: Subject): mokv.v1.ISubject {
    return {
      ...subject,
      hasPassword: passwordHash !== '',
      tokens: tokens.map((token) => toTokenMessage(subject.name, token)),
      fileRules: fileLinesOf(this.#users.policy, subject.name),
    };
  }

  #ruleWarnings(caller: Caller, name: string, rule: mokv.v1.IAccessRule): string[] {
    const object = rule.object ?? '';
    const { start, end } = resolveRangeSpec({ prefix: `${object}/` });
    const view = this.#node.read(caller).view();
    const isFolder =
      object !== clusterObject && !view.get(byteStringOfText(object)) && view.count(start, end) > 0;
    if (!isFolder) return lintRule(['p', name, object]);
    return [
      `key ${quoted(object)} does not exist; use ${quoted(`${object}/*`)} to match the keys under it`,
    ];
  }

  #tokenAuthWarnings(): string[] {
    if (this.#users.acceptsTokens) return [];
    const fix =
      this.#users.tokenSetting === undefined
        ? "run 'mokv token enable'"
        : 'its client-auth setting excludes them';
    return [`${this.#node.id} does not accept tokens or passwords: ${fix}`];
  }
}

function toTokenMessage(user: string, { id, createdMs, expiresMs, note }: Token): mokv.v1.IToken {
  return { id, user, createdMs, expiresMs, note };
}

/** Omits an invalid name from the audit record, in case it is a token pasted by mistake. */
function auditedName(named: Pick<Subject, 'name' | 'isRole'>): AuditObject {
  return isUserName(named.name) ? { [kindOf(named)]: named.name } : {};
}

function auditedChange(request: mokv.v1.ChangeSubjectRequest): AuditObject {
  const { add, grant, revoke, grantRoles, revokeRoles, password } = request;
  const serial = request.certificate?.serial ?? '';
  const roles = (names: readonly string[]): string[] => names.map((name) => `role ${name}`);
  return {
    ...auditedName(request),
    ...(add && { new: true }),
    ...(/^[0-9a-f]{1,40}$/i.test(serial) && { serial }),
    ...listedRules('added', [...grant.map(ruleText), ...roles(grantRoles)]),
    ...listedRules('removed', [...revoke.map(ruleText), ...roles(revokeRoles)]),
    ...(typeof password === 'string' && { password: password ? 'set' : 'removed' }),
  };
}
