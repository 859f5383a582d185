import { ClientOptions, KvClient } from "mokv";
interface HostPort {
  readonly host: string;
  readonly port: number;
}
declare const logLevels: readonly ['debug', 'info', 'warn', 'error'];
type LogLevel = (typeof logLevels)[number];
interface LogRecord {
  readonly level: LogLevel;
  readonly time: string;
  readonly node: string;
  readonly message: string;
  readonly facts: Readonly<Record<string, unknown>>;
}
interface LogMethods {
  debug(message: string, facts: object): void;
  info(message: string, facts: object): void;
  warn(message: string, facts: object): void;
  error(message: string, facts: object): void;
}
type LogTarget = LogMethods | ((record: LogRecord) => void);
interface EmbeddedNodeOptions {
  readonly port?: number | undefined;
  readonly dataDir?: string | undefined;
  readonly logger?: LogTarget | undefined;
  readonly logFileDescriptor?: number | undefined;
  readonly config?: EmbeddedConfig | undefined;
  readonly home?: string | undefined;
  readonly onFailure?: FailureListener | undefined;
  readonly onLeft?: (() => void) | undefined;
}
type FailureListener = {
  listen(error: unknown): void;
}['listen'];
type EmbeddedConfig = Readonly<Record<string, string | boolean | readonly string[]>>;
interface EmbeddedNode extends AsyncDisposable {
  readonly address: HostPort;
  readonly certificates: ClientCertificates;
  connect(options?: ClientOptions): Promise<KvClient>;
  metrics(): Promise<string>;
  stop(): Promise<void>;
}
interface ClientCertificates {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}
export declare function startNode(options?: EmbeddedNodeOptions): Promise<EmbeddedNode>;
export type { ClientCertificates, EmbeddedConfig, EmbeddedNode, EmbeddedNodeOptions, LogMethods, LogRecord, LogTarget };