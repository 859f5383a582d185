import { etcdProgram } from '../../interop/etcd/programs.ts';
import type { Program } from '../../support/processes/program-process.ts';
import type { TlsFiles } from '../load/plan.ts';

/** `user` is NAME:PASSWORD. */
export type Clientv3Credentials = Pick<TlsFiles, 'ca'> &
  Partial<TlsFiles> & { readonly user?: string };

/** Builds the Go program in test/interop/etcd/go/clientv3, and points it at all nodes. */
export async function clientv3Program(
  ports: readonly number[],
  { ca, cert = '', key = '', user = '' }: Clientv3Credentials,
): Promise<Program> {
  const credentials = [`--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`, `--user=${user}`];
  return {
    command: await etcdProgram('clientv3'),
    args: [`--endpoints=${ports.map(urlOf)}`, ...credentials, '--timeout=30m'],
  };
}

export function urlOf(port: number): string {
  return `https://127.0.0.1:${port}`;
}
