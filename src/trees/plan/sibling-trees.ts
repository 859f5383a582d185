import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { treePrefix } from '../tree-prefix.ts';

export interface SiblingOptions {
  /** Whether the prefix `app` may also change keys such as `app-eu/port` and `appport`. */
  readonly includeSiblings?: boolean | undefined;
}

/** Checks whether a prefix that ends in a letter or digit, such as `app`, changes keys outside the folder `app/`. */
export function checkSiblings(
  prefix: string,
  changes: readonly { readonly key: string }[],
  { includeSiblings }: SiblingOptions,
): Risk[] {
  const folder = treePrefix(prefix);
  const keys = changes.flatMap(({ key }) => (key === prefix || key.startsWith(folder) ? [] : key));
  if (includeSiblings || folder === prefix || keys.length === 0) return [];
  const message = `the prefix ${quoted(prefix)} has no trailing separator, so this would change ${formatKeyCount(keys)} outside ${quoted(folder)}`;
  const hint = 'end the prefix with its separator; to change these keys, add --include-siblings';
  return [{ check: 'ambiguous-prefix', message, hint }];
}
