// Paths name keys relative to the current folder of the REPL. A folder is a prefix that ends in `/`; the root is ''.

/** The key that a path names is `base + rest`. */
interface SplitPath {
  readonly base: string;
  /** The end of the path, which is literal: `a/../b` and `http://host` are valid keys. */
  readonly rest: string;
}

/**
 * A path may start with `~/` for the root, with any number of `../`, or with `./`. One that starts with `/` is a full
 * key, as is common in etcd, so it names the same key in every folder.
 */
export function splitPath(folder: string, path: string): SplitPath {
  if (path.startsWith('/')) return { base: '', rest: path };
  if (/^~(\/|$)/.test(path)) return { base: '', rest: path.slice(2) };
  let base = folder;
  let rest = path;
  for (; /^\.\.(\/|$)/.test(rest); rest = rest.slice(3)) base = base.replace(/[^/]*\/$/, '');
  return { base, rest: rest.replace(/^\.(\/|$)/, '') };
}

export function resolvePath(folder: string, path: string): string {
  const { base, rest } = splitPath(folder, path);
  return base + rest;
}

/** Whether a path starts with the top level of the folder, as a full key from a listing or a hint does. */
export function looksLikeFullKey(folder: string, path: string): boolean {
  const top = folder.slice(0, folder.indexOf('/') + 1);
  return top.length > 1 && path.startsWith(top) && !/^(~|\.\.?)\/$/.test(top);
}

/** The path that names a key from this folder. It never starts with `-`, which would make it a flag. */
export function pathTo(folder: string, key: string): string {
  if (!key.startsWith(folder)) return key.startsWith('/') ? key : `~/${key}`;
  const name = key.slice(folder.length);
  const isPlain = /^[^-]/.test(name) && !looksLikeFullKey(folder, name);
  return isPlain && resolvePath(folder, name) === key ? name : `./${name}`;
}

/** The folder with this name. */
export function asFolder(name: string): string {
  return name === '' || name.endsWith('/') ? name : `${name}/`;
}

/** Whether a path names the same key in every folder. */
export function isAbsolutePath(path: string): boolean {
  return /^(\/|~(\/|$))/.test(path);
}
