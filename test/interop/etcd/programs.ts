import { fileURLToPath } from 'node:url';
import { goTool, hasGo, hasGoModules } from '../go-program.ts';

const goDirectory = fileURLToPath(new URL('./go', import.meta.url));

const tools = {
  etcd: 'go.etcd.io/etcd/server/v3',
  etcdctl: 'go.etcd.io/etcd/etcdctl/v3',
  clientv3: 'mokv.dev/interop/etcd/clientv3',
} as const;

/** The time limit for a hook that builds: with an empty cache that takes minutes. */
export const buildMs = 900_000;

/** Whether the programs can be built here. */
export function hasEtcdPrograms(what: string): boolean {
  return hasGo(what) && hasGoModules(goDirectory, what);
}

/** The path of the program, which is built first unless Go's cache has it. */
export function etcdProgram(name: keyof typeof tools): Promise<string> {
  return goTool(goDirectory, tools[name]);
}
