// Paths refer to keys relative to the REPL's current folder. A folder is a prefix that ends in `/`, and the root is ''.

/** A parsed path. The full key is `base + rest`. */
interface SplitPath {
  readonly base: string;
  /** The remainder of the path, taken literally: `a/../b` and `http://host` are valid keys. */
  readonly rest: string;
}

/**
 * Splits a path into its base folder and the remainder. A path may start with `~/` (the root), `./`, or any number of
 * `../`.
 *
 * A path with a leading `/` is absolute, and the slash remains part of the key, as is common in etcd. `/registry/a`
 * therefore refers to the same key before and after `cd`. This also applies to `ls` and `tree`, because users run them
 * to preview which keys a delete would remove.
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

/**
 * Whether a relative path looks like a full key copied from a listing or hint, because it repeats the current folder's
 * first segment: for example, `app/db/host` in the folder `app/db/`.
 */
export function looksLikeFullKey(folder: string, path: string): boolean {
  const top = folder.slice(0, folder.indexOf('/') + 1);
  return top.length > 1 && path.startsWith(top) && !/^(~|\.\.?)\/$/.test(top);
}

/** Returns the path from `folder` to `key`. The result never starts with `-`, which would be parsed as a flag. */
export function pathTo(folder: string, key: string): string {
  if (!key.startsWith(folder)) return key.startsWith('/') ? key : `~/${key}`;
  const name = key.slice(folder.length);
  const isPlain = /^[^-]/.test(name) && !looksLikeFullKey(folder, name);
  return isPlain && resolvePath(folder, name) === key ? name : `./${name}`;
}

/** Converts a name to a folder prefix by adding a trailing slash if needed. */
export function asFolder(name: string): string {
  return name === '' || name.endsWith('/') ? name : `${name}/`;
}

/** Whether a path resolves to the same key from every folder. */
export function isAbsolutePath(path: string): boolean {
  return /^(\/|~(\/|$))/.test(path);
}
