import { promises } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

/** Files are written under a temporary name first, so only these calls change what a node reads. */
const changes = ['rename', 'link', 'rm', 'mkdir'] as const;

/** Calls `before` ahead of each change to a file in this process, which fails if it throws. Returns the undo function. */
export function interceptFileChanges(before: (path: string) => void): () => void {
  const original = Object.fromEntries(changes.map((name) => [name, promises[name]]));
  for (const name of changes) {
    const change = promises[name] as (...rest: unknown[]) => Promise<unknown>;
    const intercepted = async (path: unknown, ...rest: unknown[]) => {
      before(String(path));
      return await change(path, ...rest);
    };
    Object.assign(promises, { [name]: intercepted });
  }
  syncBuiltinESMExports();
  return () => {
    Object.assign(promises, original);
    syncBuiltinESMExports();
  };
}
