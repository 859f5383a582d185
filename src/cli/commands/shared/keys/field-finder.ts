import type { Item } from '../../../../client/kv-api.ts';
import type { DocumentField } from '../../../../shared/formats/field-document.ts';
import { parseFieldPath } from '../../../../shared/formats/field-path.ts';
import { advice, sh } from '../../../../shared/text/hint.ts';
import { type FolderContext, relativeKeyPath } from '../../../framework/output/key-to-paste.ts';

export type FieldFinder = (item: Item) => DocumentField;

/** Checks the value of --field, and loads the parsers, which other calls of the command don't need. */
export async function loadFieldFinder(place: FolderContext, field: string): Promise<FieldFinder> {
  const path = parseFieldPath(field);
  const { DocumentField } = await import('../../../../shared/formats/field-document.ts');
  return ({ key, value }) => {
    const hint = advice`to open the whole value: ${sh`mokv edit ${relativeKeyPath(place, key)}`}`;
    return new DocumentField(key, value, path, hint);
  };
}
