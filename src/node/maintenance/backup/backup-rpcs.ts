import { clusterService } from '../../../api/services.ts';
import { within } from '../../../shared/async/within.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { type Rpc, unary } from '../../server/grpc/rpc.ts';
import type { Backups } from './backups.ts';
import type { CoverageRecorder } from './coverage-recorder.ts';

const limits = {
  /** How much of the caller's remaining time to wait for the directory. The rest lets the error reach the caller. */
  waitShare: 0.8,
  waitMsMax: 60_000,
} as const;

/** `backups` is undefined without backup-dir. */
export function backupRpcs(recorder: CoverageRecorder, backups?: Backups): Rpc[] {
  return [dismissBackupsRpc(recorder), listBackupsRpc(backups)];
}

function dismissBackupsRpc(recorder: CoverageRecorder): Rpc {
  return unary({
    method: clusterService.dismissBackups,
    onLeader: true,
    requires: { type: 'cluster', actions: ['admin'] },
    audit: { type: 'admin' },
    handle: async (_, { caller }) => {
      await recorder.dismiss(caller);
      return {};
    },
  });
}

function listBackupsRpc(backups: Backups | undefined): Rpc {
  return unary({
    method: clusterService.listBackups,
    requires: { type: 'cluster', actions: ['observe', 'admin'] },
    handle: async (_, { deadline }) => {
      if (backups === undefined) return {};
      const waitMs = Math.min((deadline - performance.now()) * limits.waitShare, limits.waitMsMax);
      const listing = await within(waitMs, backups.list()).catch((error: unknown) => {
        throw new MokvError('DISK', messageOf(error), { hint: 'check backup-dir on that node' });
      });
      if (listing !== undefined) return listing;
      throw new MokvError('DEADLINE_EXCEEDED', 'timed out reading backup-dir', {
        hint: 'the node may be saving a backup, or its file system may be slow or hung; retry with a longer timeout',
      });
    },
  });
}
