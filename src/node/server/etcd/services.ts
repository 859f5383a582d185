import type { Rpc } from '../grpc/rpc.ts';
import { authRpcs } from './auth-service.ts';
import { etcdClusterRpcs } from './cluster-service.ts';
import { type MaintenanceContext, maintenanceRpcs } from './maintenance-service.ts';
import { Member } from './member.ts';

/** All methods of etcd's API. */
export function etcdRpcs(options: Omit<MaintenanceContext, 'member'>): Rpc[] {
  const context = { ...options, member: new Member(options) };
  return [...etcdClusterRpcs(context), ...maintenanceRpcs(context), ...authRpcs(context)];
}
