import { isAbsolute, resolve } from 'node:path';

export interface PathContext {
  /** Undefined when HOME is not set. */
  readonly home: string | undefined;
  /** Base directory for relative paths. Undefined if the working directory has been deleted. */
  readonly base: string | undefined;
}

export type ExpandedPath =
  | { readonly type: 'path'; readonly path: string }
  | { readonly type: 'refused'; readonly reason: string };

/**
 * Resolves a path, expanding a leading `~`, `$HOME` and `${HOME}`. Rejects other variables and `~user`, which would
 * otherwise create a directory with that literal name.
 */
export function expandPath(text: string, { home, base }: PathContext): ExpandedPath {
  if (hasUnsupportedVariable(text)) return invalidPath('only $HOME and ~ are expanded');
  const needsHome = /^~|\$/.test(text.replace(/\$(?![A-Za-z_{])/g, ''));
  if (needsHome && home === undefined) return invalidPath('HOME is not set');
  const expanded = text.replace(/^~(?=\/|$)|\$HOME\b|\$\{HOME\}/g, () => home ?? '');
  if (isAbsolute(expanded)) return { type: 'path', path: resolve(expanded) };
  if (base === undefined)
    return invalidPath('the path is relative, but the working directory no longer exists');
  return { type: 'path', path: resolve(base, expanded) };
}

function hasUnsupportedVariable(text: string): boolean {
  const variables = text.match(/\$(?:\{[^}]*\}?|[A-Za-z_]\w*)/g) ?? [];
  return /^~[^/]/.test(text) || variables.some((name) => name !== '$HOME' && name !== `\${HOME}`);
}

function invalidPath(reason: string): ExpandedPath {
  return { type: 'refused', reason };
}
