/** The parts of a definition that custom protocols and stores share. */

import { type FaultKindName } from '../../common/fault-kinds';
import { siteSuffix } from '../../common/failure-site';
import { InputError } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import type { Field } from '../../host/base/fields';
import type { AnyKinded } from '../../host/base/message';
import type { DeclarationTable } from '../running/declarations';
import type { FieldsOf } from '../running/field-types';
import type { PluginTime } from '../running/plugin-time';
import { type Address, allNodes } from '../../host/base/address';
import type { Parameter } from '../../membership/core/parameters';
import type { ParameterProblem } from '../../membership/core/membership-protocol';
import type { Assumption, Property, RingPlace } from '../running/plugin-api';

/** Declares a kind of message, event or record. */
export interface CustomMessage {
  /**
   * The message's fields other than `kind`, in encoding order. Declare them with the `fields`
   * helpers.
   */
  readonly fields: Readonly<Record<string, Field<unknown>>>;
}

/** Message declarations by kind. `{}` allows any JSON fields. */
export type MessageDeclarations = Readonly<
  Record<string, CustomMessage | Readonly<Record<string, never>>>
>;

/**
 * The union of the message, event or record types that `Declarations` declares.
 *
 * ```ts
 * const messages = { ping: { fields: { round: fields.counter } } };
 * type Ping = MessageOf<typeof messages>; // { kind: 'ping'; round: number }
 * ```
 */
export type MessageOf<Declarations extends MessageDeclarations> = string extends keyof Declarations
  ? AnyKinded
  : {
      [K in keyof Declarations & string]: { readonly kind: K } & FieldsOf<Declarations[K]>;
    }[keyof Declarations & string];

/** Parameter declarations by name. Scenario files write each name without its `Ticks` suffix. */
export type ParameterDeclarations = Readonly<Record<string, Parameter>>;

/** The options of a plug-in that declares the given parameters. Times are in ticks. */
export type OptionsOf<Declared> = {
  readonly [K in keyof Declared]: Declared[K] extends { readonly words: readonly (infer Word)[] }
    ? Word
    : Declared[K] extends { readonly kind: 'flag' }
      ? boolean
      : number;
} & {
  /** Every node of the scenario in ascending order, whether it is up or not. */
  readonly nodes: readonly Address[];
  /** The nodes to contact when joining, which may include this node. */
  readonly introducers: readonly Address[];
};

/** Conditions by name, or a function that selects them according to the options. */
export type Conditions<Condition, Options> =
  | Readonly<Record<string, Condition>>
  | {
      /** Returns the conditions of a run. */
      select(options: Options): Readonly<Record<string, Condition>>;
    }['select'];

/** A time, or a function that computes it. */
export type ComputedTime<Options> =
  | PluginTime
  | {
      /** Returns the time for a run. */
      compute(options: Options, nodes: number): PluginTime;
    }['compute'];

/** The times that a plug-in states. Each has a second spelling, which means the same. */
export interface ProtocolTimes<Options> {
  /** The longest time that the cluster needs to recover. Required with `eventually`. */
  readonly settleTime?: ComputedTime<Options>;
  /** The same as `settleTime`. */
  settleTicks?(options: Options, nodes: number): number;
  /**
   * The longest time to detect a failure, which also sets the length of generated faults. Required
   * in a protocol with a complete view. With `ownsNode`, it defaults to `settleTime`, or else to
   * 1,000 ticks.
   */
  readonly noticeTime?: ComputedTime<Options>;
  /** The same as `noticeTime`. */
  noticeTicks?(options: Options, nodes: number): number;
  /**
   * The largest step of a wall clock that `clock` faults make. By default, the size follows the
   * timeouts of a store or of a `protocol`, or else the latency.
   */
  readonly maxClockStep?: PluginTime;
  /** The same as `maxClockStep`. */
  readonly maxClockStepTicks?: number;
  /** The longest time by which `slow-disk` faults delay a sync. It has the same default. */
  readonly maxDiskDelay?: PluginTime;
  /** The same as `maxDiskDelay`. */
  readonly maxDiskDelayTicks?: number;
}

/** The members that the definitions of protocols and stores have in common. */
export interface PluginDefinition<
  Messages,
  Events,
  Records,
  State,
  Declared,
  Memory,
  Options,
> extends ProtocolTimes<Options> {
  /** Up to 31 letters, digits and dashes, starting with a letter. */
  readonly name: string;
  /** The fields of each message kind, for at most 32 kinds. */
  readonly messages: Messages;
  /** The fields of each kind of event that the plug-in passes to `host.record`. */
  readonly events?: Events;
  /** The fields of each kind of record that the plug-in appends to `host.disk`. */
  readonly records?: Records;
  /** The settings that a scenario can change. */
  readonly parameters?: Declared;
  /** Returns a conflict between the parameters or with the cluster's size, if there is one. */
  problem?(options: Options, nodes: number): ParameterProblem | undefined;
  /**
   * Whether the plug-in is the only code on a node. It then needs no complete view, and gets no
   * built-in membership, checks or clients. Default: false.
   */
  readonly ownsNode?: boolean;
  /**
   * The faults that a search injects. Default: all kinds for a protocol. A store gets `loss`, `delay`,
   * `duplicate`, `reorder`, `partition`, `pause`, `crash`, `restart` and `clock`, without `ownsNode`
   * also `membership`, and with a disk also `power-failure` and `slow-disk`.
   */
  readonly tolerates?: readonly FaultKindName[];
  /** What the network guarantees for the plug-in's messages. Default: nothing. */
  readonly links?: {
    /** Messages from one node to another arrive in the order in which they were sent. */
    readonly fifo?: boolean;
    /** A partition delays messages until it heals, and a search neither loses nor duplicates any. */
    readonly reliable?: boolean;
  };
  /** Creates the `memory` that the properties share during one run. Default: an empty object. */
  memory?(): Memory;
  /** Conditions by name that must hold after every handler. */
  readonly invariants?: Conditions<Property<State, Options, Memory>, Options>;
  /** Conditions by name that must hold from `settleTime` after the last fault or start. */
  readonly eventually?: Conditions<Property<State, Options, Memory>, Options>;
  /** Conditions by name that must hold after some handler, in at least one run of a search. */
  readonly sometimes?: Conditions<Property<State, Options, Memory>, Options>;
  /** Conditions on faults by name. A fault that would break one is skipped and counted. */
  readonly assumptions?: Conditions<Assumption<State, Options, Memory>, Options>;
  /** Returns a node's place on the ring from its `inspect()` result. Only the viewer calls it. */
  ringPlace?(state: State): RingPlace;
}

/** Throws an `InputError` about one part of a definition, or about all of it if `part` is empty. */
export type Reject = (part: string, problem: string) => never;

export function tableOf(
  value: unknown,
  part: string,
  reject: Reject,
): Readonly<Record<string, unknown>> {
  // A map would pass for an empty table. `instanceof` would miss that of another realm.
  if (Object.prototype.toString.call(value) === '[object Map]')
    return reject(part, 'must be an object, not a Map');
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  return reject(part, 'must be an object, which may be empty');
}

export function rejecter(origin: string): Reject {
  return (part, problem) => {
    throw new InputError(part === '' ? origin : `${origin}: ${part}`, problem);
  };
}

export type Members = Readonly<Record<string, unknown>>;

/** Calls a function of a definition during setup, and converts an exception to an `InputError`. */
export function callMember(
  given: unknown,
  origin: string,
  key: string,
  options: object,
  nodes: number,
) {
  const functions = given as Readonly<Record<string, (options: object, nodes: number) => unknown>>;
  try {
    return functions[key]?.({ nodes: allNodes(nodes), ...options }, nodes);
  } catch (error) {
    throw new InputError(`${origin}: ${key}`, `threw ${String(error)}${siteSuffix(error)}`);
  }
}

/** Whether a definition states the time in which it detects a failure, in either spelling. */
export function statesNoticeTime(definition: unknown): boolean {
  const { noticeTime, noticeTicks } = Object(definition) as Members;
  return (noticeTime ?? noticeTicks) !== undefined;
}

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

/** A misspelled key would silently disable what it declares. */
export function requireKnownKeys(
  given: unknown,
  known: readonly string[],
  part: string,
  reject: Reject,
): void {
  const key = Object.keys(Object(given) as object).find((each) => !known.includes(each));
  if (key !== undefined) reject(part, `${key} is an unknown key, ${suggestName(key, known)}`);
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
    if (fields === undefined)
      reject(`${part}.fields`, 'must be an object, as in { fields: { term: fields.counter } }');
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
export function noteCallSite(definition: object, value = new Error()): void {
  Reflect.defineProperty(definition, DEFINED_AT, { value });
}

export function callSiteOf(definition: unknown): Error | undefined {
  return (definition as { readonly [DEFINED_AT]?: Error })[DEFINED_AT];
}

const IS_STORE = Symbol.for('ringsim.isStore');

/** With `ownsNode`, a store may have the same keys as a protocol. A modified copy keeps the mark. */
export function markStore(definition: object): object {
  if (Reflect.get(Object(definition), 'ownsNode') === true)
    Reflect.defineProperty(definition, IS_STORE, { value: true, enumerable: true });
  return definition;
}

/** Tells a store from a protocol, before the definition has been validated. */
export function kindOf(definition: unknown): 'protocol' | 'store' {
  const has = (key: PropertyKey) => Boolean(Reflect.get(Object(definition), key));
  const isStore = [IS_STORE, 'atomic', 'transparent', 'operations'].some(has);
  return !isStore && (statesNoticeTime(definition) || has('ownsNode')) ? 'protocol' : 'store';
}
