import { hostname } from 'node:os';
import { join } from 'node:path';
import type { ClientOptions, KvClient } from 'mokv';
import { certificatePaths } from '../../pki/certificate-files.ts';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import { formatHostPort, type HostPort } from '../../shared/net/host-port.ts';
import { configurationTexts } from '../config/effective-config.ts';
import { type LoadedConfig, loadConfig } from '../config/load-config.ts';
import { createLogger } from '../observability/logger.ts';
import { poll } from '../runtime/poll.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { prepareStart } from '../start/prepare-start.ts';
import { startNode } from '../start/start-node.ts';
import { Reserve } from '../storage/reserve.ts';
import { receiverFor } from './log-target.ts';
import { type EmbeddedConfig, type EmbeddedNodeOptions, ignoredKeys } from './options.ts';

const limits = {
  /** The time limit for a cluster of one node to become the leader and to apply its log. */
  readyMs: 10_000,
  pollMs: 2,
} as const;

export interface EmbeddedNode extends AsyncDisposable {
  /** The address for clients. */
  readonly address: HostPort;
  /**
   * The files with which a client may do everything, also from another process. Throws USAGE if `config` makes the
   * node run without TLS, or with other certificates than those of a first start.
   */
  readonly certificates: ClientCertificates;
  /** Connects a client that may do everything. It is closed when the node stops. */
  connect(options?: ClientOptions): Promise<KvClient>;
  /** The metrics of the node in the text format of Prometheus, without those of the process. */
  metrics(): Promise<string>;
  /** Hands leadership over, waits for calls under way and closes everything. The process keeps running. */
  stop(): Promise<void>;
}

interface RunOptions
  extends Pick<EmbeddedNodeOptions, 'logger' | 'logFileDescriptor' | 'onFailure' | 'onLeft'> {
  readonly flags: EmbeddedConfig;
  readonly home: string;
  /** No cluster has this node as a member, because its files were created for this start. */
  readonly isNew?: boolean;
  /** The node is the only one of its cluster. It counts as started when it answers. */
  readonly isAlone?: boolean;
}

/** Runs a node. Everything that stops it is added to `shutdown`, so the node ends before whatever was added earlier. */
export async function runNode(shutdown: Shutdown, options: RunOptions): Promise<EmbeddedNode> {
  const { flags, home, isNew = false, isAlone = false } = options;
  const { onFailure = throwUncaught, onLeft = () => undefined } = options;
  const cwd = process.cwd();
  const loaded = await loadConfig({ flags, env: {}, home, cwd, hostname: hostname() });
  const { config } = loaded;
  const { logger: target, logFileDescriptor: fileDescriptor = 2 } = options;
  const reserve = new Reserve();
  const file = { fileDescriptor, isTerminal: false, reserve };
  const logger = createLogger(config, target === undefined ? file : receiverFor(target));
  shutdown.add(() => logger.close());
  for (const key of ignoredKeys(flags)) {
    logger.log.warn({ key }, 'ignoring a key of config that is no flag of mokv serve');
  }
  const made = await prepareStart(loaded, logger.log);
  const clients = new EmbeddedClients(loaded);
  shutdown.add(() => clients.close());
  const failures: unknown[] = [];
  let isStarting = isAlone;
  const node = await startNode({
    config,
    logger,
    reserve,
    onLeft,
    configuration: configurationTexts(loaded),
    isUnknown: isNew || made.length > 0,
    onFailure: (error) => {
      failures.push(error);
      if (!isStarting) onFailure(error);
    },
  });
  shutdown.add(() => node.stop());
  if (isAlone) {
    const isDecided = () => failures.length > 0 || node.isReady() || undefined;
    const isInTime = await poll(scaled(limits.readyMs, config), isDecided, limits.pollMs);
    if (failures.length > 0) throw failures[0];
    if (!isInTime) throw needsOthers(config.dataDir);
    isStarting = false;
  }
  await logger.flush();
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= shutdown.stop();
    return stopped;
  };
  return {
    address: config.advertised.clients,
    get certificates() {
      return clients.certificates;
    },
    connect: (clientOptions) => clients.connect(clientOptions),
    metrics: () => node.metrics(),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

function needsOthers(dataDir: string): MokvError {
  const message = `the node in ${dataDir} does not lead: its cluster has other members`;
  return new MokvError('NO_LEADER', message, {
    hint: `to make a cluster of one of the data: mokv data recover; to start it as a member: give config`,
  });
}

/** The paths of PEM files, in the form of the options of `connect`. */
export interface ClientCertificates {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Clients in the process of the node. They may do everything, and are closed with it. */
class EmbeddedClients {
  readonly #loaded: LoadedConfig;
  #open: KvClient[] = [];
  #isClosed = false;

  constructor(loaded: LoadedConfig) {
    this.#loaded = loaded;
  }

  /** @throws USAGE if the node runs without TLS, or with other certificates than those of a first start. */
  get certificates(): ClientCertificates {
    const { config, provisionDirectory: directory } = this.#loaded;
    if (directory !== undefined) {
      const { certificate: cert, key } = certificatePaths({ directory, base: 'root-client' });
      return { ca: join(directory, 'ca.pem'), cert, key };
    }
    const reason =
      config.security === undefined ? 'runs without TLS' : 'has the certificates that config names';
    throw new MokvError('USAGE', `${config.nodeName} ${reason}, and made none for a client`, {
      hint: "connect with those that you have, by connect of 'mokv'",
    });
  }

  async connect(options: ClientOptions = {}): Promise<KvClient> {
    this.#refuseWhenClosed();
    // Imports the client library that the program itself uses. It is not minified, so the stack of an error shows its
    // origin.
    const { connect } = await import('mokv');
    const { advertised, security } = this.#loaded.config;
    const identity = security === undefined ? ({ tls: false } as const) : this.certificates;
    const client = await connect(formatHostPort(advertised.clients), { ...options, ...identity });
    this.#refuseWhenClosed();
    this.#open = [...this.#open.filter(({ state }) => state !== 'closed'), client];
    return client;
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#open) client.close();
  }

  #refuseWhenClosed(): void {
    if (!this.#isClosed) return;
    throw new MokvError('UNAVAILABLE', `${this.#loaded.config.nodeName} has been stopped`);
  }
}
