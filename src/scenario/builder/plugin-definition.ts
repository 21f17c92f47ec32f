/** The parts of a definition that custom protocols and stores share: a name and messages. */

import { type FaultKindName, requireFaultKinds } from '../../common/fault-kinds';
import { InputError } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import type { Field } from '../../node/base/fields';
import type { AnyKinded } from '../../node/base/message';
import type { DeclarationTable } from '../../node/custom-store/declarations';
import type { WithOptional } from '../../node/custom-store/field-types';

/** Declares a message kind of a custom protocol. */
export interface CustomMessage {
  /** Type number on the wire: 224 to 255, unique within the protocol. */
  readonly number: number;
  /**
   * The message's fields other than `kind`, in encoding order. Declare them with the `fields`
   * helpers.
   */
  readonly fields: Readonly<Record<string, Field<unknown>>>;
}

/** The message declarations of a custom protocol, by kind. */
export type CustomMessages = Readonly<Record<string, CustomMessage>>;

/** Message declarations by kind, with or without wire numbers. */
export type MessageDeclarations = Readonly<Record<string, Pick<CustomMessage, 'fields'>>>;

/**
 * The union of the message, event or record types that `Declarations` declares.
 *
 * ```ts
 * const messages = { ping: { number: 224, fields: { round: fields.counter } } };
 * type Ping = MessageOf<typeof messages>; // { kind: 'ping'; round: number }
 * ```
 */
export type MessageOf<Declarations extends MessageDeclarations> = string extends keyof Declarations
  ? AnyKinded
  : {
      [K in keyof Declarations & string]: { readonly kind: K } & WithOptional<{
        readonly [F in keyof Declarations[K]['fields']]: ReturnType<
          Declarations[K]['fields'][F]['read']
        >;
      }>;
    }[keyof Declarations & string];

/** Throws an `InputError` about one part of a definition, or about all of it if `part` is empty. */
export type Reject = (part: string, problem: string) => never;

export function tableOf(
  value: unknown,
  part: string,
  reject: Reject,
): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  return reject(part, 'must be an object, which may be empty');
}

export function rejecter(origin: string): Reject {
  return (part, problem) => {
    throw new InputError(part === '' ? origin : `${origin}: ${part}`, problem);
  };
}

type Members = Readonly<Record<string, unknown>>;

/** Validates the name of a plug-in, and that it has a table of messages. */
export function requireDefinition(
  given: unknown,
  kind: string,
  reject: Reject,
): Members & { readonly name: string; readonly messages: Members } {
  if (typeof given !== 'object' || given === null) reject('', `a ${kind} must be an object`);
  const { name, messages, ...rest } = given as Members;
  if (name === undefined && messages === undefined)
    reject('', `must export a ${kind} as its default export`);
  if (typeof name !== 'string' || !/^[a-z][a-z0-9-]{0,30}$/i.test(name))
    reject('name', 'must start with a letter and have at most 31 letters, digits and dashes');
  return { ...rest, name, messages: tableOf(messages, 'messages', reject) };
}

/**
 * Returns a warning for each key that ringsim does not read. Such keys are not errors, because a
 * plug-in may keep its own helpers in its definition.
 * @param prefix the position of `given` in the definition, such as `messages.ping.`
 */
export function unknownKeys(given: unknown, known: readonly string[], prefix = ''): Error[] {
  return Object.keys(given as object)
    .filter((key) => !known.includes(key))
    .map((key) => new TypeError(`${prefix}${key} is an unknown key, ${suggestName(key, known)}`));
}

/** Applies `unknownKeys` to each declaration in a member of a valid definition. */
export function unknownKeysIn(given: unknown, member: string, known: readonly string[]): Error[] {
  return Object.entries((given as Members)[member] ?? {}).flatMap(([name, declared]) =>
    unknownKeys(declared, known, `${member}.${name}.`),
  );
}

/** Validates the `tolerates` member of a plug-in. Returns undefined if there is none. */
export function toleratedBy(given: unknown, origin: string): FaultKindName[] | undefined {
  const { tolerates } = given as Members;
  return tolerates === undefined ? undefined : requireFaultKinds(`${origin}: tolerates`, tolerates);
}

/**
 * Validates declarations, whose wire numbers must already be valid.
 * @param member the member of the definition that holds them, such as `messages`
 */
export function requireDeclarations(
  member: string,
  table: Members,
  reject: Reject,
): DeclarationTable {
  for (const [kind, declared] of Object.entries(table)) {
    const { fields } = (declared as Partial<CustomMessage> | null) ?? {};
    const part = `${member}.${kind}`;
    if (/^(store|protocol)\./.test(kind)) reject(part, 'this prefix is reserved; remove it');
    for (const [field, type] of Object.entries(tableOf(fields, `${part}.fields`, reject))) {
      const { size, digest, write, read } = (type as Partial<Field<unknown>> | null) ?? {};
      const isFieldType = [size, digest, write, read].every((each) => typeof each === 'function');
      if (!isFieldType) reject(`${part}.fields.${field}`, 'must be a field type from `fields`');
    }
  }
  return table as DeclarationTable;
}

const DEFINED_AT = Symbol.for('ringsim.definedAt');

/**
 * Notes where a plug-in was defined. A test passes it as an object, but a reproducer must name its
 * module. The property is not enumerable, so a modified copy does not inherit it.
 */
export function noteCallSite(definition: object): void {
  Reflect.defineProperty(definition, DEFINED_AT, { value: new Error() });
}

export function callSiteOf(definition: unknown): Error | undefined {
  return (definition as { readonly [DEFINED_AT]?: Error })[DEFINED_AT];
}
