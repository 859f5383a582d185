interface HostPort {
  readonly host: string;
  readonly port: number;
}
export interface EmbeddedNodeOptions {
  readonly config: Readonly<Record<string, string | boolean>>;
  readonly home?: string | undefined;
  readonly logFileDescriptor?: number | undefined;
  onFailure(error: unknown): void;
  onLeft?(): void;
}
export interface EmbeddedNode extends AsyncDisposable {
  readonly address: HostPort;
  stop(): Promise<void>;
}
export declare function startNode({ config: flags, home, logFileDescriptor, onFailure, onLeft }: EmbeddedNodeOptions): Promise<EmbeddedNode>;
export {};