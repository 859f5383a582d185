import { MokvError } from '../../shared/errors.ts';
import type { RawValue } from './config-file.ts';
import { configKeys, flagNameOf } from './config-keys.ts';
import { invalidValueError, locate, type RawSetting } from './config-source.ts';
import { expandPath, type PathContext } from './expand-path.ts';
import type { ValueRule } from './value-rules.ts';

/** Parses and validates a setting's raw value. @throws USAGE or CONFIG if it is invalid. */
export function checkValue(written: RawSetting, context: PathContext): unknown {
  const { key, raw, source } = written;
  const rule: ValueRule<unknown> = configKeys[key].rule;
  const result = rule.schema.safeParse(rule.form === 'list' ? splitList(raw) : raw);
  if (!result.success) {
    const index = result.error.issues[0]?.path[0];
    const item = typeof index === 'number' ? `item ${index + 1}: ` : '';
    throw invalidValueError(
      source,
      `${locate(source, key)}: ${item}expected ${rule.expected}`,
      rule.hintFor?.(splitList(raw)),
    );
  }
  const { data } = result;
  const isPath = rule.form === 'path' && !rule.words?.includes(String(data));
  return isPath ? checkPath(written, String(data), context) : data;
}

export function splitList(raw: RawValue): readonly string[] {
  if (typeof raw !== 'string') return raw;
  return raw.trim() === '' ? [] : raw.split(',').map((item) => item.trim());
}

function checkPath({ key, source }: RawSetting, text: string, context: PathContext): string {
  const expanded = expandPath(text, context);
  if (expanded.type === 'path') return expanded.path;
  if (source.type !== 'default') {
    throw invalidValueError(source, `${locate(source, key)}: ${expanded.reason}`);
  }
  throw new MokvError('CONFIG', `${key}: cannot use the default ${text}: ${expanded.reason}`, {
    hint: `set HOME, or pass ${flagNameOf(key)}`,
  });
}
