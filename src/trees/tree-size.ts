import { MokvError } from '../shared/errors.ts';
import { limits } from '../shared/keys/size-limits.ts';
import { formatBytes } from '../shared/text/quantity.ts';

export const fileHint = "split the input, or use 'mokv import', which reads exports of any size";
const treeHint =
  "select a narrower prefix, or use 'mokv export' as JSON and 'mokv import', which stream";

/** Returns a function that passes on each key of a tree that is held in memory, and throws once it is too large. */
export function limitTree(name = 'the tree', hint = treeHint) {
  let [keys, bytes] = [0, 0];
  return <Leaf extends { key: string; value: { length: number } }>(leaf: Leaf): Leaf => {
    bytes += Buffer.byteLength(leaf.key) + leaf.value.length;
    if (++keys <= limits.treeKeysMax && bytes <= limits.treeBytesMax) return leaf;
    const limit = `${limits.treeKeysMax} keys or ${formatBytes(limits.treeBytesMax)}`;
    throw new MokvError('USAGE', `${name} exceeds the limit of ${limit}`, { hint });
  };
}
