import { fileURLToPath } from 'node:url';
import { goTool, hasGo, hasGoModules } from '../go-program.ts';

const goDirectory = fileURLToPath(new URL('./go', import.meta.url));
/** A module can depend on only one version of etcd. */
const olderDirectory = fileURLToPath(new URL('./go-3.6', import.meta.url));

/** Go names each executable after its package. */
const tools = {
  etcd: [goDirectory, 'server'],
  'etcd 3.6': [olderDirectory, 'server'],
  etcdctl: [goDirectory, 'etcdctl'],
  clientv3: [goDirectory, 'clientv3'],
} as const;

/** Timeout for hooks that build Go programs, which takes minutes with a cold cache. */
export const buildMs = 900_000;

/** Whether the programs can be built here. */
export function hasEtcdPrograms(what: string): boolean {
  return hasGo(what) && hasGoModules(goDirectory, what);
}

/** The path of the program, which is built first unless it is up to date. */
export function etcdProgram(name: keyof typeof tools): Promise<string> {
  const [directory, tool] = tools[name];
  return goTool(directory, tool);
}
