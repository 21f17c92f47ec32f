/**
 * Validates and applies event patterns. A pattern that no event could ever match is an error,
 * because an assertion that nothing matches it would always pass.
 */

import { InputError, quoteInput } from '../common/input-error';
import { nearestWord, suggestName } from '../common/nearest-word';
import { omitUndefined } from '../common/omit-undefined';
import { requireKnownOptions } from '../common/options';
import { nodeName, parseAddress } from '../host/base/address';
import { ByteReader, ByteWriter, type Field, plainValue } from '../host/base/fields';
import type { Catalog } from '../host/base/message';
import type { Scenario } from '../scenario/model/scenario';
import { ticksOf } from '../scenario/values/ticks';
import { describeMissingHost } from '../scenario/validate/hosts';
import { NODE_FIELDS } from './event';
import { eventFieldsOf } from '../scenario/model/event-fields';
import { pluginEventsOf, pluginsIn, propertiesOf } from '../scenario/model/cluster-plugins';

/** Some fields of an event. Values may be asymmetric matchers. */
export type Pattern = Readonly<Record<string, unknown>>;

/** A matcher of a test framework, such as `expect.any(Number)`. */
export interface AsymmetricMatcher {
  readonly asymmetricMatch: (actual: unknown) => boolean;
}

/** Matches an inclusive range of ticks. */
export class TimeWindow implements AsymmetricMatcher {
  constructor(
    readonly first: number,
    readonly last: number,
  ) {}

  asymmetricMatch(tick: unknown): boolean {
    return this.first <= Number(tick) && Number(tick) <= this.last;
  }
}

export interface PatternContext {
  /** The kinds of event that the pattern may match. */
  readonly kinds: readonly string[];
  /** Undefined accepts every node name. */
  readonly scenario: Scenario | undefined;
  /** Undefined accepts every message type. */
  readonly messages: Catalog | undefined;
}

const PLACE = 'events';
/** Decoding zeros gives a value of a field's type. */
const ZEROS = new Uint8Array(256);

/**
 * Returns the pattern with each node in the form that events use, such as `n3`.
 * @throws InputError for an unknown field, node or message type, or a value of the wrong type
 */
export function resolvePattern(pattern: Pattern, context: PatternContext): Pattern {
  const tables = context.kinds.map(eventFieldsOf);
  const entries = Object.entries(pattern).map(([name, value]) => {
    const types = tables.flatMap((table) => (Object.hasOwn(table, name) ? table[name]! : []));
    if (types.length === 0) {
      const known = [...new Set(tables.flatMap((table) => Object.keys(table)))];
      const which = context.kinds.length === 1 ? `${context.kinds[0]!} events` : 'the events';
      const problem = `${which} have no field ${quoteInput(name)}, ${suggestName(name, known)}`;
      throw new InputError(PLACE, problem);
    }
    if (value === undefined || isAsymmetric(value)) return [name, value];
    if (Object.prototype.toString.call(value) === '[object RegExp]')
      throw new InputError(PLACE, `${name}: to match a string, use expect.stringMatching`);
    if (name === 'time') return [name, resolveTime(value, context.scenario)];
    const isNode = isNodeField(name, value);
    const problems = types.map((type) => problemOf(value, type, isNode));
    if (!problems.includes(undefined)) throw new InputError(PLACE, `${name}: ${problems[0]!}`);
    return [name, isNode ? resolveNodes(name, value, context.scenario) : value];
  });
  const { kinds, messages, scenario } = context;
  if (messages !== undefined)
    requireDeclared('message', pattern['type'], pattern['message'], messages);
  const plugins = scenario === undefined ? [] : pluginsIn(scenario.cluster);
  // `name` is also a field of other events.
  const isOnly = (only: string) => plugins.length > 0 && kinds.every((kind) => kind === only);
  if (isOnly('storeEvent')) {
    const declaring = plugins.find(({ events }) =>
      events.names.includes(pattern['name'] as string),
    );
    const { catalog } = (declaring ?? plugins.at(-1)!).events;
    requireDeclared('store event', pattern['name'], pattern['fields'], catalog);
  }
  if (isOnly('invariantViolated'))
    requireInvariant(pattern['name'], propertiesOf(scenario!.cluster, 'invariants'));
  return Object.fromEntries(entries) as Pattern;
}

/**
 * Translates a filter such as `{ event: 'elected', term: 2 }` to a pattern for a plug-in's events.
 * @throws InputError if the event is not declared, or its declaration rules out a field or value
 */
export function pluginEventPattern(filter: Pattern, scenario: Scenario | undefined): Pattern {
  const { event, kind, node, time, fields, ...own } = filter;
  if (typeof event !== 'string' || kind !== undefined)
    throw new InputError(PLACE, "`event` takes one name and no `kind`, as in { event: 'elected' }");
  if (fields !== undefined && (!isObject(fields) || isAsymmetric(fields)))
    throw new InputError(PLACE, 'with `event`, give each of the `fields` its own value or matcher');
  const plugins = scenario === undefined ? [] : pluginsIn(scenario.cluster);
  const events = plugins.find((each) => each.events.names.includes(event))?.events;
  if (scenario !== undefined && events === undefined) {
    const known = pluginEventsOf(scenario.cluster);
    const hint = known.length > 0 ? suggestName(event, known) : 'select built-in events by `kind`';
    throw new InputError(PLACE, `no plug-in declares the event ${quoteInput(event)}, ${hint}`);
  }
  const { fieldNames = [], fieldTypes = [] } = events?.catalog.kindOf({ kind: event }) ?? {};
  const wanted = Object.entries({ ...own, ...fields }).map(([name, value]) => {
    const type = fieldTypes[fieldNames.indexOf(name)];
    // `resolvePattern` reports an undeclared field.
    if (type === undefined || isAsymmetric(value)) return [name, value];
    const sample = type.read(new ByteReader(ZEROS));
    const isNode = typeof sample === 'number' && typeof plainValue(type, sample) === 'string';
    const problem = problemOf(value, type, isNode);
    if (problem !== undefined) throw new InputError(PLACE, `${event}.${name}: ${problem}`);
    return [name, isNode ? resolveNodes(name, value, scenario) : value];
  });
  const place = omitUndefined({ node, time });
  return { kind: 'storeEvent', name: event, ...place, fields: Object.fromEntries(wanted) };
}

/** Whether `actual` equals `expected`, ignoring fields that `expected` lacks, at any depth. */
export function containsPattern(actual: unknown, expected: unknown): boolean {
  if (isAsymmetric(expected)) return expected.asymmetricMatch(actual);
  if (!isObject(expected) || !isObject(actual)) return actual === expected;
  if (Array.isArray(expected) && expected.length !== actual['length']) return false;
  return Object.entries(expected).every(([name, value]) => containsPattern(actual[name], value));
}

export function isAsymmetric(value: unknown): value is AsymmetricMatcher {
  return isObject(value) && typeof value['asymmetricMatch'] === 'function';
}

/**
 * Returns a node's or client's name in the form that events use.
 * @throws InputError if the run has no such node or client
 */
export function resolveNode(place: string, name: string, scenario: Scenario | undefined): string {
  const address = parseAddress(name);
  if (address === undefined)
    throw new InputError(place, `${quoteInput(name)} is not a node name such as n1 or c1`);
  const problem = scenario && describeMissingHost(address, scenario);
  if (problem !== undefined) throw new InputError(place, problem);
  return nodeName(address);
}

/** Converts a time to a tick, or a window to a matcher of ticks. */
function resolveTime(time: unknown, scenario: Scenario | undefined): number | AsymmetricMatcher {
  const place = `${PLACE}: time`;
  const tickOf = (given: unknown) => {
    const tick = ticksOf(place, given, scenario?.tickMicros);
    if (typeof tick === 'number' && !Number.isNaN(tick)) return tick;
    throw new InputError(place, "expected a tick, a time such as '10s', or { from, to }");
  };
  if (!isObject(time) || Array.isArray(time)) return tickOf(time);
  requireKnownOptions(place, time, ['from', 'to']);
  const { from = 0, to = Infinity } = time;
  const first = tickOf(from);
  const last = tickOf(to);
  if (first > last) throw new InputError(place, 'the window ends before it starts');
  return new TimeWindow(first, last);
}

function isNodeField(name: string, value: unknown): boolean {
  // `replaced` is a node in a ring command, and a list of values in the result of a put.
  if (name === 'replaced') return !Array.isArray(value);
  return name === 'node' || name === 'members' || NODE_FIELDS.includes(name);
}

function resolveNodes(field: string, value: unknown, scenario: Scenario | undefined): unknown {
  if (Array.isArray(value)) return value.map((each) => resolveNodes(field, each, scenario));
  return isObject(value) ? value : resolveNode(`${PLACE}: ${field}`, String(value), scenario);
}

/** Says why a field of this type can never have the value. */
function problemOf(value: unknown, type: Field<unknown>, isNode: boolean): string | undefined {
  const sample = type.read(new ByteReader(ZEROS));
  if (sample === undefined) return undefined;
  const expected = isNode && typeof sample === 'number' ? 'a string' : typeNameOf(sample);
  if (typeNameOf(value) !== expected) return `expected ${expected}, but got ${typeNameOf(value)}`;
  if (isObject(value) && isObject(sample) && !Array.isArray(value)) {
    // The sample may lack optional fields, so only a likely misspelling is an error.
    const known = Object.keys(sample);
    const typo = Object.keys(value).find((name) => (nearestWord(name, known) ?? name) !== name);
    return typo && `no field ${quoteInput(typo)}, ${suggestName(typo, known)}`;
  }
  if (typeof value !== 'string' || isNode) return undefined;
  try {
    type.write(value, new ByteWriter(type.size(value)));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Validates the name and the fields of a message, or of a custom store's event. */
function requireDeclared(noun: string, name: unknown, fields: unknown, catalog: Catalog): void {
  const all = catalog.kinds().map((kind) => kind.name);
  if (typeof name === 'string' && !all.includes(name))
    throw new InputError(
      PLACE,
      `unknown ${noun} type ${quoteInput(name)}, ${suggestName(name, all)}`,
    );
  if (!isObject(fields) || isAsymmetric(fields)) return;
  const kinds = (typeof name === 'string' ? [name] : all).map((kind) => catalog.kindOf({ kind }));
  if (kinds.some(({ anyFields }) => anyFields)) return;
  const known = kinds.flatMap(({ fieldNames }) => fieldNames);
  const unknown = Object.keys(fields).find((field) => !known.includes(field));
  if (unknown === undefined) return;
  const hint = suggestName(unknown, [...new Set(known)]);
  throw new InputError(PLACE, `${noun}: no field ${quoteInput(unknown)}, ${hint}`);
}

function requireInvariant(name: unknown, known: readonly string[]): void {
  if (typeof name !== 'string' || known.includes(name)) return;
  throw new InputError(PLACE, `unknown invariant ${quoteInput(name)}, ${suggestName(name, known)}`);
}

function typeNameOf(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  return value === null ? 'null' : isObject(value) ? 'an object' : `a ${typeof value}`;
}

export function isObject(value: unknown): value is Pattern {
  return typeof value === 'object' && value !== null;
}
