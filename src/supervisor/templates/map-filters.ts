import { type Liquid, Tokenizer, TypeGuards, toValue, type Value } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { emptyCollections, toMap } from './data-variable.ts';
import { folderViews } from './folder-variables.ts';
import { evaluate, wrapFilters, wrapOperators, wrapValue } from './wrap-liquid.ts';

const namesByMap = new WeakMap<object, string[]>();

/** Makes `size`, `first` and `contains` work on a map, for which LiquidJS returns 0, nothing and false. */
export function adaptEngineToMaps(liquid: Liquid): void {
  wrapFilters(liquid, ['size'], (run, [value]) => namesOf(value, 'size')?.length ?? run());
  wrapFilters(liquid, ['first'], (run, [value]) => {
    const name = namesOf(value, 'first')?.[0];
    return name === undefined ? run() : [name, Reflect.get(value as object, name)];
  });
  wrapOperators(liquid, ['contains'], (run, [map, name]) =>
    toMap(toValue(map)) ? hasEntry(map, `${name}`) : run(),
  );
}

/** Rejects `MAP.size` and `MAP.first` if there is no such key, because they could also mean an optional key. */
export function rejectAmbiguousProperties(value: Value): void {
  for (const token of value.initial.postfix.filter(TypeGuards.isPropertyAccessToken)) {
    for (const part of token.props.slice(1).filter(TypeGuards.isWordToken)) {
      const name = part.getText();
      if (name !== 'size' && name !== 'first') continue;
      const owner = new Tokenizer(token.input.slice(token.begin, part.begin - 1)).readValue();
      wrapValue(value, (run, context) => {
        const map = toMap(evaluate(owner, context));
        if (!map || hasEntry(map, name) || emptyCollections.has(map)) return run();
        // The objects of `parse_json` do have a size. Only `createMap` hides it.
        if (name === 'size' && !Object.hasOwn(map, name) && !folderViews.has(map)) return run();
        throw ambiguityError(map, name);
      });
    }
  }
}

function namesOf(value: unknown, filter: string): string[] | undefined {
  const map = toMap(toValue(value));
  if (map && folderViews.has(map)) throw ambiguityError(map, filter);
  return map && namesByMap.getOrInsertComputed(map, Object.keys);
}

function hasEntry(map: unknown, name: string): boolean {
  return Object.prototype.propertyIsEnumerable.call(map, name);
}

function ambiguityError(map: object, name: string): MokvError {
  const hint = folderViews.has(map)
    ? `use folder["NAME"].keys.${name} or folder["NAME"].folders.${name}`
    : `use {% assign x = MAP | ${name} %}, or MAP["${name}"] for an optional key with that name`;
  return new MokvError('CONFIG', `"${name}" is ambiguous on this map or folder`, { hint });
}
