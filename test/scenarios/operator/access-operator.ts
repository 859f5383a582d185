import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { api } from '../../../src/api/gen/messages.js';
import { gossipService, kvService } from '../../../src/api/services.ts';
import { parseAccess } from '../../../src/client/contexts/access-file.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { orFailure } from '../../../src/shared/failures.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { runCommand } from '../../support/cli/command-run.ts';
import { type AccessChecker, secretKey } from './access-checker.ts';
import { type Identity, NodeConnection } from './access-connection.ts';
import { connectAs, writableKey } from './access-probes.ts';
import type { ProcessFleet, ProcessMachine } from './process-fleet.ts';

/** The kinds of access in the policy file, by how they are withdrawn. */
const fileKinds = ['admin', 'library-rule', 'command-rule'] as const;
const clusterKinds = ['user-rule', 'user', 'token', 'certificate', 'observer'] as const;
export const accessKinds = [...fileKinds, ...clusterKinds] as const;
export type AccessKind = (typeof accessKinds)[number];

export interface Grant {
  readonly kind: AccessKind;
  readonly user: string;
  readonly identity: Identity;
  /** What an administrator's job pushes. */
  readonly policyCopy?: string;
}

export interface WantedGrant {
  readonly kind: AccessKind;
  /** Whether the user has another permission, which stays. Otherwise a node may reject it for having none. */
  readonly keepsOther: boolean;
}

const keyRules = [
  { action: 'read', object: secretKey },
  { action: 'write', object: writableKey },
];
const observe = { action: 'observe', object: 'cluster' };
const admin = { action: 'admin', object: 'cluster' };
const otherRule = { action: 'read', object: 'other' };

/** What root does. Each method repeats its calls until the cluster has acknowledged them. */
export class AccessOperator implements AsyncDisposable {
  readonly checker: AccessChecker;
  /** The revision of the latest acknowledged secret. */
  secretRevision = 0;
  readonly #fleet: ProcessFleet;
  readonly #founder: ProcessMachine;
  readonly #identity: Identity;
  readonly #root: KvClient;
  /** The parts of the policy file: by user the rules to withdraw, and under '' those that stay. */
  readonly #policy = new Map<string, string>();
  #users = 0;

  private constructor(fleet: ProcessFleet, checker: AccessChecker, as: Identity, root: KvClient) {
    this.checker = checker;
    this.#fleet = fleet;
    this.#founder = fleet.members[0] as ProcessMachine;
    this.#identity = as;
    this.#root = root;
  }

  static async create(fleet: ProcessFleet, checker: AccessChecker): Promise<AccessOperator> {
    const { certDir } = fleet.members[0] as ProcessMachine;
    const identity = await readIdentity(certDir, 'root');
    const endpoints = fleet.members.map(({ node }) => node.endpoint).join();
    const root = await connectAs(identity, endpoints, { timeoutMs: 9000 });
    const operator = new AccessOperator(fleet, checker, identity, root);
    operator.#policy.set('', await readFile(join(certDir, 'policy.csv'), 'utf8'));
    await operator.#retry(() => root.access.setTokenAuth({ enabled: true }));
    return operator;
  }

  /** Grants each kind to a new user. */
  async grant(wanted: readonly WantedGrant[]): Promise<Grant[]> {
    const grants: Grant[] = [];
    for (const one of wanted) grants.push(await this.#retry(() => this.#addUser(one)));
    const policy = this.#policyText();
    if (grants.some(isInFile)) await this.#retry(() => this.#root.access.commitPolicy({ policy }));
    return grants.map((one) => (one.kind === 'admin' ? { ...one, policyCopy: policy } : one));
  }

  /** Resolves with the warnings that name a member. */
  async withdraw(grant: Grant, via: ProcessMachine): Promise<string[]> {
    const names = this.#fleet.members.map(({ name }) => name);
    this.#policy.delete(grant.user);
    let attempts = 0;
    const warnings = await this.#retry(async () => {
      attempts += 1;
      const result = await orFailure(this.#withdraw(grant, via));
      if (!(result instanceof MokvError)) return result.warnings;
      if (result.code !== 'NOT_FOUND' || attempts === 1) throw result;
      return [`an earlier attempt took effect, but may not have reached ${names.join(', ')}`];
    });
    return warnings.filter((one) => one.split(/\W/).some((word) => names.includes(word)));
  }

  async writeSecret(): Promise<string> {
    return await this.#retry(async () => {
      const secret = this.checker.nextSecret();
      this.secretRevision = (await this.#root.set(secretKey, secret)).revision;
      return secret;
    });
  }

  /**
   * Writes a secret, and waits until these members return it to root from their own data. Each of them then records an
   * event with the secret in it, because observers see no values.
   */
  async spreadSecret(members: readonly ProcessMachine[]): Promise<void> {
    const secret = await this.writeSecret();
    const request = { key: secretKey, consistency: api.Consistency.CONSISTENCY_STALE };
    for (const { name, node } of members) {
      using connection = new NodeConnection(node.endpoint, this.#identity);
      await this.#retry(async () => {
        const { value } = await connection.ask(kvService.get, request);
        expect(Buffer.from(value).toString(), `the secret on ${name}`).toBe(secret);
        await connection.ask(gossipService.sendEvent, { name: secret });
      });
    }
  }

  /** Writes more than a log retains and compacts it, so that a member that is behind needs a snapshot. */
  async discardLog(members: readonly ProcessMachine[]): Promise<void> {
    for (let mebibytes = 0; mebibytes < 20; mebibytes += 1)
      await this.#retry(() => this.#root.set('filler', Buffer.alloc(1024 * 1024)));
    await this.#retry(() => this.#root.delete('filler'));
    for (const member of members)
      await this.#retry(async () =>
        expect(await member.succeeds(`raft compact ${member.name}`)).toBe(true),
      );
  }

  /** Waits until every member is ready, and has the latest data and the same version of the policy. */
  async settle(): Promise<void> {
    const { members } = this.#fleet;
    await this.spreadSecret(members);
    await this.#retry(async () => {
      const versions = new Set<unknown>();
      for (const { name, node } of members) {
        if (!(await node.isReady())) throw new Error(`${name} is not ready`);
        const at = parseEndpoint(node.endpoint);
        versions.add((await this.#root.access.getPolicy({ at })).version);
      }
      if (versions.size > 1) throw new Error(`the policy has the versions ${[...versions]}`);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#root.close();
  }

  async #addUser({ kind, keepsOther }: WantedGrant): Promise<Grant> {
    this.#users += 1;
    const user = `${kind}${this.#users}`;
    const rules = kind === 'observer' ? [observe] : keyRules;
    const kept = keepsOther ? [otherRule] : [];
    const { certDir, node } = this.#founder;
    if (isInFile({ kind })) {
      stdoutOf(await runCommand(['cert', 'client', user], { environment: { home: node.home } }));
      const toLines = (some: typeof rules) =>
        some.map(({ action, object }) => `p, ${user}, ${object}, ${action}\n`).join('');
      this.#policy.set(user, toLines(kind === 'admin' ? [admin, ...rules] : rules));
      this.#policy.set('', this.#policy.get('') + toLines(kept));
      return { kind, user, identity: await readIdentity(certDir, user) };
    }
    await this.#root.access.changeSubject({ name: user, add: true, grant: [...rules, ...kept] });
    const line = kind === 'token' ? `token create ${user}` : `user issue ${user}`;
    const file = stdoutOf(await this.#founder.run(`${line} --out -`));
    return { kind, user, identity: { ...parseAccess(file, user), ca: this.#identity.ca } };
  }

  #withdraw(
    { kind, user, identity }: Grant,
    via: ProcessMachine,
  ): Promise<{ readonly warnings: readonly string[] }> {
    const { access } = this.#root;
    switch (kind) {
      case 'admin':
      case 'library-rule':
        return access.commitPolicy({ policy: this.#policyText() });
      case 'command-rule':
        return this.#setPolicyByCommand(via);
      case 'user-rule':
        return access.changeSubject({ name: user, revoke: keyRules });
      case 'observer':
        return access.changeSubject({ name: user, revoke: [observe] });
      case 'user':
        return access.removeSubject({ name: user });
      case 'token':
        return access.revokeToken(identity.token ?? '');
      case 'certificate':
        return access.revokeCertificates({ targets: [{ user }] });
    }
  }

  async #setPolicyByCommand(via: ProcessMachine): Promise<{ warnings: string[] }> {
    const path = join(via.node.home, 'wanted.csv');
    await writeFile(path, this.#policyText());
    const result = await via.run(`acl policy set ${path} --skip-silent`);
    if (result.stderr.includes('only a local edit')) throw new Error(result.stderr);
    // Each line of stdout is "NAME: set", followed by that node's warnings.
    const warnings = stdoutOf(result).match(/(?<=; ).*/g) ?? [];
    return { warnings: [...warnings, ...result.stderr.split('\n')] };
  }

  #policyText(): string {
    return [...this.#policy.values()].join('');
  }

  async #retry<Result>(work: () => Promise<Result>): Promise<Result> {
    let result: Result | undefined;
    await this.#fleet.settle(async () => {
      result = await work();
    });
    return result as Result;
  }
}

function isInFile({ kind }: { readonly kind: AccessKind }): boolean {
  return fileKinds.some((one) => one === kind);
}

function stdoutOf({ exit, stdout, stderr }: Awaited<ReturnType<typeof runCommand>>): string {
  if (exit !== 0) throw new Error(`a command exited with ${exit}: ${stdout}${stderr}`);
  return stdout;
}

async function readIdentity(certDir: string, user: string): Promise<Identity> {
  const read = (name: string) => readFile(join(certDir, `${name}.pem`), 'utf8');
  const [ca, cert, key] = [read('ca'), read(`${user}-client`), read(`${user}-client-key`)];
  return { ca: await ca, cert: await cert, key: await key };
}
