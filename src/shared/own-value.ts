/** Looks up a name that comes from outside. `table[name]` would also find `constructor` and the rest of Object. */
export function ownValue<Value>(
  table: Readonly<Record<string, Value>>,
  name: string,
): Value | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}
