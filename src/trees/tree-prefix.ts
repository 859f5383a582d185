/** Returns true if a prefix has no trailing separator such as `/` or `:`, so `app` would also match `apple`. */
export function endsMidSegment(prefix: string): boolean {
  return /[\p{L}\p{M}\p{N}]$/u.test(prefix);
}

/** Returns the prefix of a named tree. As with `cp -r`, `app` means the folder `app/`. */
export function treePrefix(name: string): string {
  return endsMidSegment(name) ? `${name}/` : name;
}
