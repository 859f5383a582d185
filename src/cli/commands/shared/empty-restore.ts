import type { Risk } from '../../../shared/safety-checks.ts';
import { count } from '../../../shared/text/quantity.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { LocalRun } from '../../framework/command-context.ts';

export const allowEmptyFlag = flag(
  '--allow-empty',
  'erase the store if there are no keys to restore',
);

/** The risk of replacing `storedKeys` keys with none. `why` says that the source has none. */
export function checkEmptyRestore(
  run: LocalRun<typeof allowEmptyFlag>,
  why: string,
  storedKeys: number,
): Risk | undefined {
  if (storedKeys === 0 || run.options.allowEmpty) return undefined;
  const message = `${why}, so this erases the ${count(storedKeys, 'key')} in the cluster and their history`;
  return { check: 'empty-backup', message, hint: 'to erase them, add --allow-empty' };
}
