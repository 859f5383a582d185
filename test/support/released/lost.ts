import type { EventEmitter } from 'node:events';

/** Intentional removals: 321f01d accepted a condition for these calls but ignored it, producing wrong results. */
export type Corrected =
  `KvClient.${'deleteRange' | 'txn' | 'grantLease' | 'revokeLease'}(1).condition`;

/** Required members that 0.2.0 added, and that its programs rely on. */
export type Extended =
  | `${string}${'MokvError' | '.error'}.requestId`
  | `startNode()[].${'certificates' | 'connect' | 'metrics'}`;

/** Asserts that `Paths` is empty. Otherwise, the compiler error lists the paths. */
export type Nothing<Paths extends never> = Paths;

/**
 * The paths at which `New` is missing a field, union member or call signature that `Old` had. Checking assignability is
 * not enough, because a type stays assignable after losing an optional field.
 */
export type Lost<Old, New, Path extends string, Depth extends 0[] = []> = Depth['length'] extends 6
  ? never
  : Old extends Leaf
    ? Unless<Old, New, Path>
    : Old extends (...parameters: infer Parameters) => infer Result
      ? LostOfFunction<Parameters, Result, New, Path, [0, ...Depth]>
      : Old extends Holder<infer Item>
        ? Lost<Item, ItemOf<New>, `${Path}[]`, [0, ...Depth]>
        : {
            [Key in FieldsOf<Old>]: Key extends KeysOf<New>
              ? Lost<Old[Key], ValueOf<New, Key>, `${Path}.${Key}`, [0, ...Depth]>
              : `${Path}.${Key}`;
          }[FieldsOf<Old>];

/**
 * A method must still accept its old arguments and return a compatible result. An optional function is a user-supplied
 * callback, so the check is reversed.
 */
type LostOfFunction<Given extends unknown[], Result, New, Path extends string, Depth extends 0[]> =
  | (undefined extends New
      ? Unless<(...parameters: Given) => Result, New, `${Path}()`>
      : Unless<Extract<New, CallableFunction>, (...parameters: Given) => Result, `${Path}()`>)
  | (New extends (...parameters: infer Taken) => infer Returned
      ?
          | Lost<Given[0], Taken[0], `${Path}(0)`, Depth>
          | Lost<Given[1], Taken[1], `${Path}(1)`, Depth>
          | Lost<Result, Returned, `${Path}()`, Depth>
      : never);

/**
 * The paths at which a value of type `Old` is no longer accepted as `New`. A program supplies results as well as
 * arguments: in mocks, and in variables whose type is inferred from a call.
 */
export type Narrowed<
  Old,
  New,
  Path extends string,
  Depth extends 0[] = [],
> = Depth['length'] extends 8
  ? never
  : Old extends New
    ? never
    : Old extends Leaf
      ? Path
      : Old extends (...parameters: never) => infer Result
        ? Narrowed<Result, ResultOf<New>, `${Path}()`, [0, ...Depth]>
        : Old extends Holder<infer Item>
          ? Narrowed<Item, ItemOf<New>, `${Path}[]`, [0, ...Depth]>
          :
              | `${Path}.${Added<Old, NonNullable<New>>}`
              | {
                  [Key in FieldsOf<Old>]: Narrowed<
                    Old[Key],
                    ValueOf<New, Key>,
                    `${Path}.${Key}`,
                    [0, ...Depth]
                  >;
                }[FieldsOf<Old>];

type Leaf = string | number | bigint | boolean | null | undefined | Uint8Array | AbortSignal;
type Holder<Item> =
  readonly Item[] | Promise<Item> | AsyncIterable<Item> | ReadonlyMap<unknown, Item>;
type Unless<From, To, Path> = [From] extends [To] ? never : Path;
type ItemOf<Type> = Type extends Holder<infer Item> ? Item : never;
/** A class with private members cannot be written as a literal, so it may gain public ones. */
type Added<Old, New> =
  Pick<New, keyof New> extends New ? Exclude<RequiredOf<New>, keyof Old> : never;
type ResultOf<Type> = Type extends (...parameters: never) => infer Result ? Result : never;
type RequiredOf<Type> = {
  [Key in keyof Type]-?: object extends Pick<Type, Key> ? never : Key;
}[keyof Type] &
  string;
type KeysOf<Type> = Type extends object ? keyof Type : never;
type ValueOf<Type, Key> = Type extends object ? Type[Key & keyof Type] : never;
/** A type's fields, excluding the EventEmitter methods, which return `this`. */
type FieldsOf<Type> = Exclude<
  keyof Type & string,
  Type extends EventEmitter ? keyof EventEmitter : never
>;
