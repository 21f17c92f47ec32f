/** A value that can be recorded: no functions, and therefore no maps, sets or class instances. */
export type PlainData<T> = T extends string | number | boolean | null | undefined | Uint8Array
  ? T
  : T extends bigint | symbol | ((...parameters: never) => unknown)
    ? never
    : { readonly [K in keyof T]: PlainData<T[K]> };

/** Intersect a parameter's type with this to reject the argument unless `T` is plain data. */
export type RequirePlain<T> = [T] extends [PlainData<T>] ? unknown : 'must be plain data';
