/**
 * How a protocol declares what it says, once. A declaration gives each kind of message (and of
 * recorded event) its number and its typed fields; encoded size, digest, wire form and validation
 * all follow from it, and nothing else sizes or serialises.
 */

import type { Allocate, Field } from './fields';
import { ByteReader, ByteWriter, type Digest, plainValue } from './fields';
import { type FieldByField, fieldByField } from './field-by-field';

/** A message or event: an immutable plain object named by its kind. */
export interface Kinded {
  readonly kind: string;
}
/** What a node sends. */
export type Message = Kinded;
/** What a node adds to the run's history. */
export type RecordedEvent = Kinded;

type Fields<T> = { readonly [K in Exclude<keyof T, 'kind'>]: Field<T[K]> };

/** What is said of one kind: its number on the wire (1..255) and its fields in wire order. */
export interface Declaration<T extends Kinded> {
  readonly number: number;
  readonly fields: Fields<T>;
  /** Whether a network may cut it into parts where it is larger than the network's limit; it may not, unless given. */
  readonly isDivisible?: boolean;
}

type Declarations<U extends Kinded> = {
  readonly [K in U['kind']]: Declaration<Extract<U, { kind: K }>>;
};

interface AnyDeclaration {
  readonly number: number;
  readonly fields: Readonly<Record<string, Field<unknown>>>;
  readonly isDivisible?: boolean;
}

/** A declared kind. */
export interface Kind {
  readonly name: string;
  readonly number: number;
}

export interface DeclaredKind extends Kind, FieldByField<Kinded, Digest, ByteWriter, ByteReader> {
  readonly isDivisible: boolean;
  readonly fieldNames: readonly string[];
  readonly fieldTypes: readonly Field<unknown>[];
}

/** Bytes before the first field: the kind's number. */
const KIND_BYTES = 1;

export class Catalogue {
  private readonly byName = new Map<string, DeclaredKind>();
  private readonly byNumber = new Map<number, DeclaredKind>();
  /** By the length of its name, the kind that was asked for last: mostly it is again. */
  private readonly latest: (DeclaredKind | undefined)[] = [];

  private constructor(kinds: readonly DeclaredKind[]) {
    for (const kind of kinds) {
      if (!(Number.isInteger(kind.number) && kind.number >= 1 && kind.number <= 255)) {
        throw new RangeError(`kind ${kind.name} has number ${kind.number}, not one of 1..255`);
      }
      if (this.byName.has(kind.name) || this.byNumber.has(kind.number)) {
        throw new Error(`kind ${kind.name} (number ${kind.number}) is declared twice`);
      }
      this.byName.set(kind.name, kind);
      this.byNumber.set(kind.number, kind);
    }
  }

  /** Declares the kinds of the union U. Numbers are 1..255 and never reused for another meaning. */
  static of<U extends Kinded>(declarations: Declarations<U>): Catalogue {
    return new Catalogue(
      Object.entries(declarations as unknown as Record<string, AnyDeclaration>).map(
        ([name, { number, fields, isDivisible = false }]) => ({
          name,
          number,
          isDivisible,
          fieldNames: Object.keys(fields),
          fieldTypes: Object.values(fields),
          ...fieldByField<Kinded, Digest, ByteWriter, ByteReader>(fields, name),
        }),
      ),
    );
  }

  /** One catalogue of several; throws if two declare the same name or number. */
  static union(...catalogues: readonly Catalogue[]): Catalogue {
    return new Catalogue(catalogues.flatMap((catalogue) => [...catalogue.byName.values()]));
  }

  kinds(): readonly Kind[] {
    return [...this.byName.values()];
  }

  /** The number of a declared kind; throws for one that was never declared. */
  numberOf(name: string): number {
    return this.declared(name).number;
  }

  /** All that is declared of a kind, for whoever needs several things of it at a time. */
  kindOf({ kind }: Kinded): DeclaredKind {
    return this.declared(kind);
  }

  /** What a kind of this number is called. */
  nameOf(number: number): string {
    return this.byNumber.get(number)?.name ?? `#${number}`;
  }

  /** What a message says, as plain data: its fields by name, without its kind. */
  plain(value: Kinded): Readonly<Record<string, unknown>> {
    const { fieldNames, fieldTypes } = this.declared(value.kind);
    const content = value as unknown as Readonly<Record<string, unknown>>;
    const fields = fieldNames.map((name, i) => [name, plainValue(fieldTypes[i]!, content[name])]);
    return Object.fromEntries(fields) as Readonly<Record<string, unknown>>;
  }

  /** The encoded length in bytes. */
  size(value: Kinded, kind = this.declared(value.kind)): number {
    return KIND_BYTES + kind.size(value);
  }

  /** Adds kind and fields to a digest, in declared order. */
  digest(value: Kinded, digest: Digest, kind = this.declared(value.kind)): void {
    digest.add(kind.number);
    kind.digest(value, digest);
  }

  /**
   * The wire form. Throws if a field is out of its bounds.
   * @param allocate where there is a quicker way to get room than to ask for it each time
   */
  encode(value: Kinded, allocate?: Allocate): Uint8Array {
    const kind = this.declared(value.kind);
    const writer = new ByteWriter(KIND_BYTES + kind.size(value), allocate);
    writer.u8(kind.number);
    kind.write(value, writer);
    return writer.bytes();
  }

  /** Reads the wire form; undefined for an unknown kind or damaged bytes. */
  decode(bytes: Uint8Array): Kinded | undefined {
    const reader = new ByteReader(bytes);
    const kind = this.byNumber.get(reader.u8());
    if (kind === undefined) return undefined;
    const value = kind.read(reader);
    return reader.intact() ? value : undefined;
  }

  private declared(name: string): DeclaredKind {
    // A protocol in plain JavaScript may give no name.
    if (typeof name === 'string') {
      const latest = this.latest[name.length];
      if (latest?.name === name) return latest;
    }
    const kind = this.byName.get(name);
    if (kind === undefined) throw new Error(`kind ${name} is not in the catalogue`);
    this.latest[name.length] = kind;
    return kind;
  }
}
