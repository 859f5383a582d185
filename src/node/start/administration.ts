import { MokvError, messageOf } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Membership } from '../membership/membership.ts';
import type { Journal } from '../observability/journal.ts';
import { logLevels, type NodeLogger } from '../observability/logger.ts';
import type { Readiness } from '../observability/readiness.ts';
import { votersOf } from '../raft/membership/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { NodeAdministration, NodeFacts } from '../server/administration/cluster-service.ts';
import { certificateInfos } from '../tls/certificate-reports.ts';
import type { Certificates } from '../tls/certificates.ts';

const limits = {
  drainPollMs: 250,
} as const;

export interface AdministrationOptions {
  readonly config: NodeConfig;
  /** The value of each configuration key, without secrets. */
  readonly configuration: Readonly<Record<string, string>>;
  readonly logger: NodeLogger;
  readonly journal: Journal;
  readonly replica: Replica;
  readonly membership: Membership;
  readonly readiness: Readiness;
  readonly certificates: Certificates | undefined;
  /** Functions that read files again. One that rejects keeps the old content in force. */
  readonly reloads: readonly (() => Promise<void>)[];
}

/** Carries out what an operator asks of this node. */
export class Administration implements NodeAdministration {
  readonly #options: AdministrationOptions;
  readonly #timer: NodeJS.Timeout;
  #handsOver = false;

  constructor(options: AdministrationOptions) {
    this.#options = options;
    this.#timer = setInterval(() => void this.#staysDrained(), limits.drainPollMs).unref();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  get isDrained(): boolean {
    return this.#options.readiness.isDrained;
  }

  get logLevel(): string {
    return this.#options.logger.level;
  }

  async drain(drained: boolean): Promise<void> {
    const { config, journal, readiness } = this.#options;
    if (drained && this.#leadsOthers()) await this.#handOver();
    readiness.drain(drained);
    const text = `${config.nodeName} is ${drained ? 'drained' : 'no longer drained'}`;
    journal.record({ type: 'drain', text });
  }

  compact(): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#options.replica.takeSnapshot((error, index) => {
        if (index === undefined) reject(error);
        else resolve(index);
      });
    });
  }

  /**
   * Reloads as much as possible, so that a wrong policy does not keep a new certificate out. Rejects with the first
   * failure.
   */
  async reload(): Promise<void> {
    const { reloads, logger, journal } = this.#options;
    const outcomes = await Promise.allSettled(reloads.map((reload) => reload()));
    const failed = outcomes.filter((outcome) => outcome.status === 'rejected');
    for (const { reason } of failed) {
      logger.log.error({ reason: messageOf(reason) }, 'not reloaded, the old one stays');
    }
    if (failed[0] !== undefined) throw failed[0].reason;
    journal.record({
      type: 'reload',
      text: 'certificates and access control files reloaded',
    });
  }

  setLogLevel(level: string): void {
    const known = logLevels.find((candidate) => candidate === level);
    if (known === undefined) {
      throw new MokvError('INVALID_ARGUMENT', `there is no log level ${quoted(level)}`, {
        hint: `one of ${logLevels.join(', ')}`,
      });
    }
    this.#options.logger.level = known;
  }

  async facts(): Promise<NodeFacts> {
    const { configuration, certificates } = this.#options;
    if (certificates === undefined) return { configuration, certificates: [] };
    const { connected } = certificates.server;
    return { configuration, certificates: certificateInfos(certificates), connected };
  }

  logLines(count: number): readonly string[] {
    return this.#options.logger.lines(count);
  }

  /** A drained node can still be elected. It then hands leadership over again. */
  async #staysDrained(): Promise<void> {
    if (this.#handsOver || !this.isDrained || !this.#leadsOthers()) return;
    this.#handsOver = true;
    // Refused while a transfer is under way or nobody could take over; the next poll tries again.
    await this.#handOver().catch(() => undefined);
    this.#handsOver = false;
  }

  async #handOver(): Promise<void> {
    await this.#options.membership.transferLeadership(undefined);
  }

  #leadsOthers(): boolean {
    const { role, configuration } = this.#options.replica.status();
    return role === 'leader' && votersOf(configuration).length > 1;
  }
}
