import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { mokv } from '../../../api/gen/messages.js';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { distributing } from '../../../shared/cluster/rotation-steps.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { ClusterRotation } from '../../kv/trust.ts';
import type { Logger } from '../../runtime/logger.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import type { Actor } from '../../server/actor.ts';
import {
  concurrentRotationError,
  latestRotation,
} from '../../server/administration/rotation-decision.ts';
import type { RotatingMember } from '../../server/administration/rotation-service.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { Certificates } from '../tls/certificates.ts';
import type { Revocations } from '../tls/revocations.ts';
import type { CatchUpTask } from './catch-up.ts';
import type { ManagedNode } from './managed-node.ts';
import { nextRotationAction, type RotationAction } from './rotation-action.ts';

const limits = {
  retry: { initialMs: 5000, maxMs: 5000 },
} as const;

export interface MemberRotationOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly node: Pick<LocalNode, 'id' | 'leader' | 'readBarrier' | 'summary'>;
  readonly managed: ManagedNode;
  readonly certificates: Certificates | undefined;
  readonly revocations: Revocations | undefined;
}

/** Applies the cluster's CA rotation steps to this node: on request, or by itself if it missed the request. */
export class MemberRotation implements RotatingMember, CatchUpTask {
  readonly retry = limits.retry;
  readonly #options: MemberRotationOptions;
  readonly #runSerially = serialQueue();
  #applied: ClusterRotation | undefined;
  #loggedFailure = '';
  #progress: mokv.v1.IRotationProgress | null = null;

  constructor(options: MemberRotationOptions) {
    this.#options = options;
  }

  /** The step that this node has missed, if it can apply it. */
  target(): ClusterRotation | undefined {
    const { node, managed } = this.#options;
    const { rotation } = node.summary.subjects.trust;
    const isDue = managed.isManaged && node.leader !== undefined && rotation !== this.#applied;
    return isDue ? rotation : undefined;
  }

  /** The outcome of the last attempt to apply a step. */
  get progress(): mokv.v1.IRotationProgress | null {
    return this.#progress;
  }

  async readSigner(): Promise<X509Certificate> {
    const { managed, config } = this.#options;
    const { certificate } = await managed.requireAuthority();
    const expected = join(managed.directory, 'crl.pem');
    const { crlFile = expected } = config.security ?? {};
    if (crlFile === expected) return certificate;
    // A node does not start with a CRL from a CA that it no longer trusts.
    throw new MokvError('CONDITION_FAILED', `a CA rotation cannot update ${crlFile}`, {
      hint: `move the file to ${expected}, set tls-crl-file to that path, and restart ${config.nodeName}`,
    });
  }

  report(): Promise<mokv.v1.IRotationStatus> {
    const { node, certificates } = this.#options;
    return this.#withRotation(async (rotation, signer) => ({
      ...rotation,
      nodeId: node.id,
      signerFingerprint: signer.fingerprint256,
      failure: await this.#apply(rotation).then(() => '', messageOf),
      oldConnections: (certificates?.server.connected ?? [])
        .filter(({ authority }) => authority === rotation?.oldFingerprint)
        .map(({ name }) => name)
        .sort(),
    }));
  }

  install(actor: Actor, next: X509Certificate, keyPem: string): Promise<void> {
    return this.#withRotation(async (rotation) => {
      actor.reauthorize();
      if (rotation?.certificate !== `${next}`) throw concurrentRotationError();
      await this.#apply(rotation, keyPem).catch((error: unknown) => {
        if (!(error instanceof MokvError) || error.code === 'INVALID_ARGUMENT') throw error;
        // File errors have no gRPC status of their own.
        throw new MokvError('CONDITION_FAILED', error.message, { hint: error.hint, cause: error });
      });
    });
  }

  /** Applies the cluster's step if this node has not yet. Never rejects. */
  async attempt(): Promise<void> {
    const { log } = this.#options;
    const rotation = this.target();
    if (rotation === undefined) return;
    try {
      await this.#withRotation((latest) => this.#apply(latest));
      this.#applied = rotation;
    } catch (error) {
      // Without a leader, the node cannot tell whether it has missed a step.
      if (error instanceof MokvError && error.code === 'NO_LEADER') return;
      // The key normally arrives moments after this step.
      if (rotation.step === distributing) return;
      const reason = messageOf(error);
      if (reason !== this.#loggedFailure) log.warn({ reason }, 'CA rotation step not applied');
      this.#loggedFailure = reason;
    }
  }

  /** The read barrier is inside the queue, so a delayed request can never undo a later one. */
  #withRotation<Result>(
    work: (rotation: ClusterRotation | undefined, signer: X509Certificate) => Promise<Result>,
  ): Promise<Result> {
    const { node } = this.#options;
    return this.#runSerially(async () => {
      const signer = await this.readSigner();
      await node.readBarrier();
      return work(latestRotation(node.summary.subjects.trust, signer), signer);
    });
  }

  async #apply(rotation: ClusterRotation | undefined, keyPem = ''): Promise<void> {
    if (rotation === undefined || rotation === this.#applied) return;
    const { fingerprint256: newFingerprint } = new X509Certificate(rotation.certificate);
    const progress = { step: rotation.step, newFingerprint };
    await this.#performActions(rotation, keyPem).catch((error: unknown) => {
      this.#progress = { ...progress, failure: messageOf(error) };
      throw error;
    });
    this.#progress = progress;
    this.#applied = rotation;
  }

  /** Activates the files after each action, so that the node has new certificates before it drops the old CA. */
  async #performActions(rotation: ClusterRotation, keyPem: string): Promise<void> {
    const { managed, revocations } = this.#options;
    const { directory } = managed;
    const { performRotationAction, readLocalAuthorities } = await import('./rotation-files.ts');
    let last: RotationAction | undefined;
    do {
      last = await withConfigurationFile(directory, async () => {
        const action = nextRotationAction(rotation, await readLocalAuthorities(directory));
        if (action && isDeepStrictEqual(action, last)) throw ineffectiveError(action, directory);
        if (action) await performRotationAction(directory, action, rotation, keyPem);
        await revocations?.load();
        return action;
      });
      await managed.renew();
    } while (last !== undefined);
  }
}

function ineffectiveError({ type }: RotationAction, directory: string): MokvError {
  if (type !== 'reissue')
    return new MokvError('CONDITION_FAILED', `${type} had no effect on the files in ${directory}`);
  // Renewal skips a certificate that the operator installed for another name, or that a CRL lists.
  return new MokvError('CONDITION_FAILED', 'a node certificate is still signed by the old CA', {
    hint: `delete server.pem and peer.pem in ${directory} on that node, then run the command again`,
  });
}
