/**
 * Declarations of messages and events. A declaration gives each kind a number and typed fields. Its
 * encoded size, digest, wire format and validation are all derived from that declaration.
 *
 * Code must not modify a message after sending it. Tests verify this by comparing the digest of a
 * message when it is sent and when it is delivered.
 */

import {
  type Allocate,
  ByteReader,
  ByteWriter,
  type Digest,
  type Field,
  plainValue,
} from './fields';
import { type StructCodec, withCodec } from './struct-codec';

/** A message or event: an immutable plain object with a `kind` discriminator. */
export interface Kinded {
  readonly kind: string;
}
/** A message sent between nodes. */
export type Message = Kinded;
/** An event that a node records in the run's history. */
export type RecordedEvent = Kinded;

/** A message or event of any kind, with any fields. */
export type AnyKinded = Kinded | (Kinded & Readonly<Record<string, unknown>>);

type Fields<T> = { readonly [K in Exclude<keyof T, 'kind'>]: Field<T[K]> };

/** Declares one kind of message or event: its wire number (1 to 255) and its fields in order. */
export interface Declaration<T extends Kinded> {
  readonly number: number;
  readonly fields: Fields<T>;
  /** Whether the network may fragment a message that exceeds the size limit. Default: false. */
  readonly isDivisible?: boolean;
}

type Declarations<U extends Kinded> = {
  readonly [K in U['kind']]: Declaration<Extract<U, { kind: K }>>;
};

/** Marks a request, reply or datagram of a plug-in. Being a symbol, it is not a key for users. */
export const IS_REQUEST = Symbol.for('ringsim.isRequest');

/** Holds the type of one object with all fields, in a plug-in's kind that does not list them. */
export const ANY_FIELDS = Symbol.for('ringsim.anyFields');

interface AnyDeclaration {
  readonly [ANY_FIELDS]?: Field<object>;
  readonly [IS_REQUEST]?: boolean;
  readonly number: number;
  readonly fields: Readonly<Record<string, Field<unknown>>>;
  readonly isDivisible?: boolean;
}

/** The name and wire number of a declared message or event kind. */
export interface KindId {
  readonly name: string;
  readonly number: number;
}

export interface DeclaredKind extends KindId, StructCodec<Kinded, Digest, ByteWriter, ByteReader> {
  readonly isDivisible: boolean;
  readonly isRequest: boolean;
  readonly fieldNames: readonly string[];
  readonly fieldTypes: readonly Field<unknown>[];
  /** Defined if a value may have any fields. */
  readonly anyFields: Field<object> | undefined;
}

/** The size of a message's header, which holds the number that identifies the message kind. */
const KIND_BYTES = 1;

function declareKind(name: string, declaration: AnyDeclaration): DeclaredKind {
  const { number, fields, isDivisible = false, [IS_REQUEST]: isRequest = false } = declaration;
  const fieldNames = Object.keys(fields);
  const fieldTypes = Object.values(fields);
  const anyFields = declaration[ANY_FIELDS];
  const kind = { name, number, isDivisible, isRequest, fieldNames, fieldTypes, anyFields };
  if (anyFields === undefined) return withCodec(kind, fields, name);
  return {
    ...kind,
    size: (value) => anyFields.size(withoutKind(value)),
    digest: (value, digest) => {
      anyFields.digest(withoutKind(value), digest);
    },
    write: (value, writer) => {
      anyFields.write(withoutKind(value), writer);
    },
    read: (reader) => ({ kind: name, ...anyFields.read(reader) }),
  };
}

function withoutKind({ kind: _, ...fields }: Kinded): object {
  return fields;
}

export class Catalog {
  private readonly byName = new Map<string, DeclaredKind>();
  private readonly byNumber = new Map<number, DeclaredKind>();
  /**
   * Caches recently used message kinds, indexed by the length of their name, to avoid a map lookup.
   */
  private readonly latest: (DeclaredKind | undefined)[] = [];

  private constructor(kinds: readonly DeclaredKind[]) {
    for (const kind of kinds) {
      if (!(Number.isInteger(kind.number) && kind.number >= 1 && kind.number <= 255)) {
        throw new RangeError(
          `kind ${kind.name} has number ${kind.number}, but numbers must be integers from 1 to 255`,
        );
      }
      if (this.byName.has(kind.name) || this.byNumber.has(kind.number)) {
        throw new Error(`kind ${kind.name} (number ${kind.number}) is declared twice`);
      }
      this.byName.set(kind.name, kind);
      this.byNumber.set(kind.number, kind);
    }
  }

  /**
   * Creates a catalog that declares each message or event kind in the union U. Kind numbers range
   * from 1 to 255 and must never be reassigned.
   */
  static of<U extends Kinded>(declarations: Declarations<U>): Catalog {
    return new Catalog(
      Object.entries(declarations as unknown as Record<string, AnyDeclaration>).map(
        ([name, declaration]) => declareKind(name, declaration),
      ),
    );
  }

  /** Merges several catalogs. Throws if a name or number is declared twice. */
  static union(...catalogs: readonly Catalog[]): Catalog {
    return new Catalog(catalogs.flatMap((catalog) => [...catalog.byName.values()]));
  }

  /** Adds a plug-in's kinds. A kind whose number is taken gets the highest free number. */
  withPlugin(plugin: Catalog): Catalog {
    const taken = new Set([...this.byNumber.keys(), ...plugin.byNumber.keys()]);
    const added = [...plugin.byName.values()].map((kind) => {
      if (!this.byNumber.has(kind.number)) return kind;
      let number = 255;
      while (taken.has(number)) number--;
      taken.add(number);
      return { ...kind, number };
    });
    return new Catalog([...this.byName.values(), ...added]);
  }

  kinds(): readonly KindId[] {
    return [...this.byName.values()];
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  /** Returns the wire number of a message or event kind. Throws if the kind is not declared. */
  numberOf(name: string): number {
    return this.declared(name).number;
  }

  /** Returns the declaration of a message's kind. Callers can keep it to avoid repeated lookups. */
  kindOf({ kind }: Kinded): DeclaredKind {
    return this.declared(kind);
  }

  /** Returns the name of the message or event kind that has this wire number. */
  nameOf(number: number): string {
    return this.byNumber.get(number)?.name ?? `#${number}`;
  }

  /** Converts a message's fields to plain data, omitting its kind. */
  plain(value: Kinded): Readonly<Record<string, unknown>> {
    const { fieldNames, fieldTypes, anyFields } = this.declared(value.kind);
    if (anyFields) return plainValue(anyFields, withoutKind(value)) as Record<string, unknown>;
    const content = value as unknown as Readonly<Record<string, unknown>>;
    const fields = fieldNames.map((name, i) => [name, plainValue(fieldTypes[i]!, content[name])]);
    return Object.fromEntries(fields) as Readonly<Record<string, unknown>>;
  }

  /** The encoded length in bytes. */
  size(value: Kinded, kind = this.declared(value.kind)): number {
    return KIND_BYTES + kind.size(value);
  }

  /** Hashes a message's kind and fields into `digest`, in declaration order. */
  digest(value: Kinded, digest: Digest, kind = this.declared(value.kind)): void {
    digest.add(kind.number);
    kind.digest(value, digest);
  }

  /**
   * Encodes a message. Throws if a field is out of range.
   * @param allocate an optional faster allocator, such as a buffer pool
   */
  encode(value: Kinded, allocate?: Allocate): Uint8Array {
    const kind = this.declared(value.kind);
    const writer = new ByteWriter(KIND_BYTES + kind.size(value), allocate);
    writer.u8(kind.number);
    kind.write(value, writer);
    return writer.bytes();
  }

  /** Decodes a message. Returns undefined for an unknown kind or malformed input. */
  decode(bytes: Uint8Array): Kinded | undefined {
    const reader = new ByteReader(bytes);
    const kind = this.byNumber.get(reader.u8());
    if (kind === undefined) return undefined;
    const value = kind.read(reader);
    return reader.intact() ? value : undefined;
  }

  private declared(name: string): DeclaredKind {
    // `name` can be undefined if a user's JavaScript protocol sends a message without a `kind`.
    if (typeof name === 'string') {
      const latest = this.latest[name.length];
      if (latest?.name === name) return latest;
    }
    const kind = this.byName.get(name);
    if (kind === undefined) throw new Error(`message or event kind ${name} is not declared`);
    this.latest[name.length] = kind;
    return kind;
  }
}
