import type { CredentialFiles } from '../../../../client/connection/credentials.ts';
import type { MokvError } from '../../../../shared/errors.ts';
import type { HostPort } from '../../../../shared/net/host-port.ts';

/** The IPC messages that `serve --attached` sends to its parent process. */
export type NodeReport =
  | ({ readonly type: 'started' } & StartedNode)
  | ({ readonly type: 'progress' } & NodeProgress)
  | ({ readonly type: 'failed' } & Pick<MokvError, 'code' | 'message' | 'hint'>);

export interface StartedNode {
  readonly name: string;
  /** Where clients on this machine reach the node. */
  readonly address: HostPort;
  readonly logFile: string;
  readonly isInsecure: boolean;
  readonly root: CredentialFiles | undefined;
}

/** Sent on every change until the node is ready for the first time. */
export interface NodeProgress {
  readonly hasLeader: boolean;
  /** Why the node is not ready; undefined when it is. */
  readonly reason?: string | undefined;
  /** The reason from the first warning in the node's log, such as a failure to join. */
  readonly warning?: string | undefined;
}
