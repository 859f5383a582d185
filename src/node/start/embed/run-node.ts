import { hostname } from 'node:os';
import { join } from 'node:path';
import type { ClientOptions, KvClient } from 'mokv';
import { certificatePaths } from '../../../pki/certificate-files.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { MokvError, throwUncaught } from '../../../shared/errors.ts';
import { formatHostPort, type HostPort } from '../../../shared/net/host-port.ts';
import { configurationTexts } from '../../config/effective-config.ts';
import { type LoadedConfig, loadConfig } from '../../config/load-config.ts';
import { LineFile } from '../../observability/line-file.ts';
import { createLogger } from '../../observability/logger.ts';
import { poll } from '../../runtime/poll.ts';
import type { Shutdown } from '../../runtime/shutdown.ts';
import { DiskReserve } from '../../storage/disk-reserve.ts';
import { prepareStart } from '../prepare-start.ts';
import { startNode } from '../start-node.ts';
import { createLineReceiver } from './log-target.ts';
import { type EmbeddedConfig, type EmbeddedNodeOptions, ignoredKeys } from './options.ts';

const limits = {
  /** Timeout for a single-node cluster to elect itself leader and apply its log. */
  readyMs: 10_000,
  pollMs: 2,
} as const;

export interface EmbeddedNode extends AsyncDisposable {
  /** The address that clients connect to. */
  readonly address: HostPort;
  /**
   * Paths to the certificate files for a client with full permissions. Other processes can use them too. Reading this
   * property throws USAGE if `config` disables TLS or specifies custom certificates.
   */
  readonly certificates: ClientCertificates;
  /** Creates a client with full permissions. The client is closed when the node stops. */
  connect(options?: ClientOptions): Promise<KvClient>;
  /** Returns the node's metrics in Prometheus text format, excluding process metrics. */
  metrics(): Promise<string>;
  /**
   * Shuts the node down gracefully: transfers leadership, waits for in-flight calls and releases all resources. Does
   * not exit the process.
   */
  stop(): Promise<void>;
}

interface RunOptions
  extends Pick<EmbeddedNodeOptions, 'logger' | 'logFileDescriptor' | 'onFailure' | 'onLeft'> {
  readonly flags: EmbeddedConfig;
  readonly home: string;
  /** Set if the node's files were just created, so it cannot already be a member of a cluster. */
  readonly isNew?: boolean;
  /** Set for a single-node cluster, in which case startup waits until the node is ready. */
  readonly isAlone?: boolean;
}

/**
 * Runs a node and registers its cleanup with `shutdown`. The node stops before anything that was registered earlier.
 */
export async function runNode(shutdown: Shutdown, options: RunOptions): Promise<EmbeddedNode> {
  const { flags, home, isNew = false, isAlone = false } = options;
  const { onFailure = throwUncaught, onLeft = () => undefined } = options;
  const cwd = process.cwd();
  const loaded = await loadConfig({ flags, env: {}, home, cwd, hostname: hostname() });
  const { config } = loaded;
  const { logger: target, logFileDescriptor: fileDescriptor = 2 } = options;
  const reserve = new DiskReserve();
  const destination = { file: new LineFile(fileDescriptor, reserve), isTerminal: false };
  const logger = createLogger(
    config,
    target === undefined ? destination : createLineReceiver(target),
  );
  shutdown.add(() => logger.close());
  for (const key of ignoredKeys(flags)) {
    logger.log.warn({ key }, 'ignoring a key of config that is no flag of mokv serve');
  }
  const created = await prepareStart(loaded, logger.log);
  const clients = new EmbeddedClients(loaded);
  shutdown.add(() => clients.close());
  const failures: unknown[] = [];
  let isStarting = isAlone;
  // A snapshot may still be written after the stop, and fails if its directory is then removed.
  let hasStopped = false;
  const node = await startNode({
    config,
    logger,
    reserve,
    onLeft,
    configuration: configurationTexts(loaded),
    hasNewIdentity: isNew || created.length > 0,
    onFailure: (error) => {
      failures.push(error);
      if (!isStarting && !hasStopped) onFailure(error);
    },
  });
  shutdown.add(() => node.stop().finally(() => (hasStopped = true)));
  if (isAlone) {
    const isDecided = () => failures.length > 0 || node.isReady() || undefined;
    const isInTime = await poll(scaleTimeout(limits.readyMs, config), isDecided, limits.pollMs);
    if (failures.length > 0) throw failures[0];
    if (!isInTime) throw notReadyError(config.dataDir);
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

function notReadyError(dataDir: string): MokvError {
  const message = `the node in ${dataDir} did not become leader in time`;
  return new MokvError('NO_LEADER', message, {
    hint: "check for a stalled disk; if its cluster has other members, pass config to start as one of them, or run 'mokv data recover'",
  });
}

/** Paths to PEM files, which can be passed directly as options to `connect`. */
export interface ClientCertificates {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Manages in-process clients, which have full permissions and are closed when the node stops. */
class EmbeddedClients {
  readonly #loaded: LoadedConfig;
  #open: KvClient[] = [];
  #isClosed = false;

  constructor(loaded: LoadedConfig) {
    this.#loaded = loaded;
  }

  /** @throws USAGE if the node runs without TLS or does not use generated certificates. */
  get certificates(): ClientCertificates {
    const { config, provisionDirectory: directory } = this.#loaded;
    if (directory !== undefined) {
      const { certificate: cert, key } = certificatePaths({ directory, base: 'root-client' });
      return { ca: join(directory, 'ca.pem'), cert, key };
    }
    const reason =
      config.security === undefined
        ? 'runs without TLS'
        : 'uses the certificates specified in config';
    throw new MokvError(
      'USAGE',
      `${config.nodeName} ${reason}, so no client certificate was generated`,
      {
        hint: "use connect() from 'mokv' with your own credentials",
      },
    );
  }

  async connect(options: ClientOptions = {}): Promise<KvClient> {
    this.#throwIfClosed();
    // Import the same client library that the application uses. It is not minified, so its stack traces are readable.
    const { connect } = await import('mokv');
    const { advertised, security } = this.#loaded.config;
    const identity = security === undefined ? ({ tls: false } as const) : this.certificates;
    const client = await connect(formatHostPort(advertised.clients), { ...options, ...identity });
    this.#throwIfClosed();
    this.#open = [...this.#open.filter(({ state }) => state !== 'closed'), client];
    return client;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#open.map((client) => client.close()));
  }

  #throwIfClosed(): void {
    if (!this.#isClosed) return;
    throw new MokvError('UNAVAILABLE', `${this.#loaded.config.nodeName} has been stopped`);
  }
}
