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
 * Compiles a codec that processes the fields in declaration order.
 * @param kind if given, `read` sets it as the `kind` property of each decoded object
 */
export function compileCodec<T, D, W, R>(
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
