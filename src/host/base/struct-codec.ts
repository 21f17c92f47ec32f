/**
 * Generates the size, digest, write and read functions for an object with declared fields. Each
 * object type gets its own code that accesses fields by name. A generic loop over the fields would
 * be megamorphic and three times slower.
 */

interface Field<D, W, R> {
  size(value: unknown): number;
  digest(value: unknown, digest: D): void;
  write(value: unknown, writer: W): void;
  read(reader: R): unknown;
}

export interface StructCodec<T, D, W, R> {
  size(value: T): number;
  digest(value: T, digest: D): void;
  write(value: T, writer: W): void;
  read(reader: R): T;
}

/**
 * Adds a codec's methods to `target`. They process the fields in declaration order. A run uses few
 * of the declared types, so the first call compiles the codec and replaces the methods.
 * @param kind if given, `read` sets it as the `kind` property of each decoded object
 */
export function withCodec<T, D, W, R, Target extends object>(
  target: Target,
  fields: Readonly<Record<string, Field<D, W, R>>>,
  kind?: string,
): Target & StructCodec<T, D, W, R> {
  // Copies of `target` keep the lazy methods, which must not compile again.
  let compiled: StructCodec<T, D, W, R> | undefined;
  const compile = (): StructCodec<T, D, W, R> =>
    (compiled ??= Object.assign(target, compileCodec<T, D, W, R>(fields, kind)));
  return Object.assign<Target, StructCodec<T, D, W, R>>(target, {
    size: (value) => compile().size(value),
    digest: (value, digest) => {
      compile().digest(value, digest);
    },
    write: (value, writer) => {
      compile().write(value, writer);
    },
    read: (reader) => compile().read(reader),
  });
}

function compileCodec<T, D, W, R>(
  fields: Readonly<Record<string, Field<D, W, R>>>,
  kind?: string,
): StructCodec<T, D, W, R> {
  const names = Object.keys(fields).map((name) => JSON.stringify(name));
  const each = (of: (name: string, i: number) => string) => names.map(of);
  const kindOf = kind === undefined ? [] : [`kind: ${JSON.stringify(kind)}`];
  const body = `const [${each((_, i) => `field${i}`).join(', ')}] = fields;
  return {
    size: (value) => ${['0', ...each((name, i) => `field${i}.size(value[${name}])`)].join(' + ')},
    digest: (value, digest) => { ${each((name, i) => `field${i}.digest(value[${name}], digest);`).join(' ')} },
    write: (value, writer) => { ${each((name, i) => `field${i}.write(value[${name}], writer);`).join(' ')} },
    read: (reader) => ({ ${[...kindOf, ...each((name, i) => `${name}: field${i}.read(reader)`)].join(', ')} }),
  };`;
  // eslint-disable-next-line @typescript-eslint/no-implied-eval -- built only from quoted field names
  const make = new Function('fields', body) as (types: unknown) => StructCodec<T, D, W, R>;
  return make(Object.values(fields));
}
