// Fallbacks for built-in methods that mokv and its dependencies use but Node 20 does not provide. The bundler
// substitutes them at each call site, so the library never patches the host application's globals.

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
