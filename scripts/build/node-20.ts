// What the language has gained since Node 20, as far as mokv and its libraries use it. The bundler calls these in
// place of the methods of the same names, so that the library changes no global of the program that imports it.

export function withResolvers<Value>(): PromiseWithResolvers<Value> {
  const settlers = {} as PromiseWithResolvers<Value>;
  settlers.promise = new Promise((resolve, reject) => {
    settlers.resolve = resolve;
    settlers.reject = reject;
  });
  return settlers;
}

export function groupBy<Key, Item>(
  items: Iterable<Item>,
  keyOf: (item: Item, index: number) => Key,
): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  let index = 0;
  for (const item of items) {
    const key = keyOf(item, index++);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}
