import { MokvError, messageOf } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { advertisedKeys } from '../config/advertised-addresses.ts';
import { logLevels } from '../observability/logger.ts';
import { certificateInfos } from '../security/tls/certificate-reports.ts';
import type { Actor } from '../server/actor.ts';
import type { NodeAdministration, NodeFacts } from '../server/administration/cluster-service.ts';
import { fromCallback } from './local-node.ts';
import type { NodeParts } from './node-parts.ts';

/** Implements the admin operations on this node. */
export class Administration implements NodeAdministration {
  readonly #parts: NodeParts;

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  get logLevel(): string {
    return this.#parts.logger.level;
  }

  async drain(actor: Actor, drained: boolean): Promise<void> {
    const { config, journal, readiness, replica, membership } = this.#parts;
    // Raft would hand over by itself, but the caller expects that to be over when the call returns.
    const successor = drained ? replica.status().successorIfDrained : undefined;
    if (successor !== undefined) await membership.transferLeadership(actor, successor);
    replica.setConditions({ isDrained: drained });
    readiness.drain(drained);
    journal.record({ code: drained ? 'drained' : 'undrained', node: config.nodeName });
  }

  compact(): Promise<number> {
    return fromCallback((done) => this.#parts.replica.takeSnapshot(done));
  }

  /**
   * Attempts every reload, so that an invalid policy does not block a new certificate. Rejects with the first failure.
   */
  async reload(): Promise<void> {
    const { reloads, logger, journal } = this.#parts;
    const outcomes = await Promise.allSettled(reloads.map((reload) => reload()));
    const failed = outcomes.filter((outcome) => outcome.status === 'rejected');
    for (const { reason } of failed) {
      logger.log.error({ reason: messageOf(reason) }, 'not reloaded, the old one stays');
    }
    if (failed[0] !== undefined) throw failed[0].reason;
    journal.record({ code: 'reloaded' });
  }

  setLogLevel(level: string): void {
    const known = logLevels.find((candidate) => candidate === level);
    if (known === undefined) {
      throw new MokvError('INVALID_ARGUMENT', `unknown log level ${quoted(level)}`, {
        hint: `use one of ${logLevels.join(', ')}`,
      });
    }
    this.#parts.logger.level = known;
  }

  async facts(): Promise<NodeFacts> {
    const { config, certificates, managed } = this.#parts;
    const configuration = { ...this.#parts.configuration };
    for (const name of config.detected)
      configuration[advertisedKeys[name]] = formatHostPort(config.advertised[name]);
    if (certificates === undefined) return { configuration, certificates: [] };
    const { connected } = certificates.server;
    return { configuration, certificates: certificateInfos(certificates, managed), connected };
  }

  logLines(count: number): readonly string[] {
    return this.#parts.logger.lines(count);
  }
}
