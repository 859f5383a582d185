import { serialQueue } from '../../../shared/serial-queue.ts';
import type { Rpc } from '../grpc/rpc.ts';
import { authRpcs } from './auth-service.ts';
import { etcdClusterRpcs } from './cluster-service.ts';
import { kvRpcs } from './kv-service.ts';
import { leaseRpcs } from './lease-service.ts';
import { lockRpcs } from './lock-service.ts';
import { type MaintenanceContext, maintenanceRpcs } from './maintenance-service.ts';
import { Member } from './member.ts';
import { watchRpc } from './watch-service.ts';

/** All methods of etcd's API. */
export function etcdRpcs(options: Omit<MaintenanceContext, 'member' | 'largeResponses'>): Rpc[] {
  const shared = { ...options, largeResponses: serialQueue() };
  const context = { ...shared, member: new Member(shared) };
  return [
    ...kvRpcs(context),
    watchRpc(context),
    ...leaseRpcs(context),
    ...lockRpcs(context),
    ...etcdClusterRpcs(context),
    ...maintenanceRpcs(context),
    ...authRpcs(context),
  ];
}
