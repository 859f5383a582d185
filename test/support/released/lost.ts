import type { EventEmitter } from 'node:events';

/** 321f01d took a condition for these calls and ignored it, which gave a wrong result. */
export type Corrected =
  `KvClient.${'deleteRange' | 'txn' | 'grantLease' | 'revokeLease'}(1).condition`;

/** The compiler names the paths in its error. */
export type Nothing<Paths extends never> = Paths;

/**
 * The paths at which `New` has less than `Old`: a field, a member of a union, or a way to call a method. To be
 * assignable is not enough, because a type that has lost an optional field still is.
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
 * A method must take the arguments that it took, and its result must do for the old one. An optional function is a
 * callback of the program, and there it is the other way round.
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

type Leaf = string | number | bigint | boolean | null | undefined | Uint8Array | AbortSignal;
type Holder<Item> =
  | readonly Item[]
  | Promise<Item>
  | AsyncIterable<Item>
  | ReadonlyMap<unknown, Item>;
type Unless<From, To, Path> = [From] extends [To] ? never : Path;
type ItemOf<Type> = Type extends Holder<infer Item> ? Item : never;
type KeysOf<Type> = Type extends object ? keyof Type : never;
type ValueOf<Type, Key> = Type extends object ? Type[Key & keyof Type] : never;
/** Without the methods of Node, which return their own object. */
type FieldsOf<Type> = Exclude<
  keyof Type & string,
  Type extends EventEmitter ? keyof EventEmitter : never
>;
