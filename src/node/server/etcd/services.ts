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
export function etcdRpcs(options: Omit<MaintenanceContext, 'member'>): Rpc[] {
  const context = { ...options, member: new Member(options) };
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
