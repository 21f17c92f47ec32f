/** The `membership` key. Each protocol declares its own parameters. */

import type * as z from 'zod';
import { type Address, nodeName } from '../../../host/base/address';
import {
  type MembershipOptions,
  type Parameter,
  type ParameterValue,
} from '../../../membership/core/parameters';
import {
  type AnyProtocol,
  protocolOf,
  type Protocols,
  withProtocol,
} from '../../../membership/protocols';
import { fileKeyOf } from '../../../membership/core/parameter-values';
import type { Path } from '../core/tree';
import { withDescription } from '../core/zod-containers';
import { membershipSchema } from './membership-schema';
import type { Time } from '../../../common/quantities';
import type { Located, Ranged, ValueResolver } from '../core/value-resolver';
import type { TickFormatter, ValueKind } from '../core/value-kind';
import type { Plugins } from '../../builder/plugins';
import type { ParameterDeclarations } from '../../../plugins/definition/plugin-definition';

const PATH: Path = ['cluster', 'membership'];
/** Keys that are not protocol parameters. */
const NON_PARAMETER_KEYS = ['protocol', 'preset', 'introducers'];

/** Parsed values, indexed by their key in the scenario file. */
type ParsedKeys = Readonly<Record<string, unknown>>;

type ParsedMembership = z.output<ReturnType<typeof membershipSchema>>;

export function membership(protocols: Protocols): ValueKind<ParsedMembership, MembershipOptions> {
  const description = 'Membership protocol and its parameters.';
  const builderDefault = 'heartbeat';
  return {
    description,
    about: { builderDefault },
    form: { type: 'keyof MembershipSpecOf | MembershipSpec', shape: 'object' },
    schema: withDescription(membershipSchema(protocols), description, builderDefault),
    build: (found, { values, nodes }) => buildMembership(found, values, nodes, { protocols }),
    byDefault: ({ values, nodes }) => buildMembership(undefined, values, nodes, { protocols }),
    write: writeMembership,
  };
}

export function writeMembership(options: MembershipOptions, inWords: TickFormatter): object {
  const { protocol, introducers } = options;
  const written = writeParameters(protocolOf(options).parameters, { ...options }, inWords);
  return { protocol, introducers: introducers.map(nodeName), ...written };
}

export function writeParameters(
  declared: ParameterDeclarations,
  values: ParsedKeys,
  inWords: TickFormatter,
): object {
  const written = Object.entries(declared).map(([name, { kind }]) => {
    return [
      fileKeyOf(name),
      kind === 'time' ? inWords(Number(values[name])) : values[name],
    ] as const;
  });
  return Object.fromEntries(written);
}

export function buildParameters(
  declared: ParameterDeclarations,
  given: ParsedKeys,
  path: Path,
  values: ValueResolver,
  preset: ParsedKeys = {},
) {
  const built = Object.entries(declared).map(([name, each]) => {
    const word = fileKeyOf(name);
    const byDefault = preset[name] ?? each.default;
    return [name, buildParameter(given[word], each, byDefault, [...path, word], values)] as const;
  });
  return Object.fromEntries(built);
}

export function buildMembership(
  document: ParsedMembership | undefined,
  values: ValueResolver,
  nodes: number,
  { protocols, protocol: defaultProtocol = 'heartbeat' }: Plugins,
): MembershipOptions {
  const given: ParsedKeys = typeof document === 'object' ? document : {};
  const named = typeof document === 'object' ? document.protocol : document;
  const name = named ?? defaultProtocol;
  const protocol = protocols.get(name)!;
  rejectForeignKeys(given, name, protocol, values);
  const introducers = given['introducers'] as readonly Located<Address>[] | undefined;
  const options = {
    protocol: name,
    ...buildParameters(protocol.parameters, given, PATH, values, presetOf(given, protocol)),
    introducers: introducers?.map((each) => values.node(each, nodes)) ?? [1],
  };
  const problem = protocol.problem(options, nodes, 0);
  if (problem !== undefined) {
    const word = fileKeyOf(problem.parameter);
    if (given[word] === undefined) values.report(PATH, `${word} ${problem.text}`, [...PATH, word]);
    else values.report([...PATH, word], problem.text);
  }
  return withProtocol(options, protocols);
}

function rejectForeignKeys(
  given: ParsedKeys,
  name: string,
  { parameters, presets }: AnyProtocol,
  values: ValueResolver,
) {
  const words = Object.keys(parameters).map(fileKeyOf);
  for (const word of Object.keys(given)) {
    if (given[word] === undefined) continue;
    const isKnown = word === 'preset' ? presets !== undefined : NON_PARAMETER_KEYS.includes(word);
    if (isKnown || words.includes(word)) continue;
    const problem = `does not apply to ${name}, whose keys are ${words.join(', ')}`;
    values.report([...PATH, word], problem, [...PATH, 'protocol']);
  }
}

/** Returns the parameter values of the selected preset, with times in milliseconds. */
function presetOf(
  given: ParsedKeys,
  { presets = {} }: AnyProtocol,
): Readonly<Record<string, unknown>> {
  const preset = given['preset'] as string | undefined;
  return preset === undefined ? {} : { ...presets[preset] };
}

function buildParameter(
  found: unknown,
  declared: Parameter,
  byDefault: unknown,
  path: Path,
  values: ValueResolver,
): ParameterValue {
  switch (declared.kind) {
    case 'time':
      if (found !== undefined) return values.ticks(found as Ranged<Time>);
      return defaultTicks(declared, byDefault, path, values);
    case 'count':
      return found === undefined ? (byDefault as number) : values.count(found as Ranged<number>);
    case 'number':
      return found === undefined ? (byDefault as number) : values.share(found as Ranged<number>);
    default:
      // A parameter that takes words may also take a count.
      if (typeof found === 'object') return values.count(found as Ranged<number>);
      return (found ?? byDefault) as ParameterValue;
  }
}

/**
 * Returns the default of a duration parameter in ticks. With `tick: course`, this is the
 * parameter's `inCourse` value if it has one.
 */
function defaultTicks(
  { inCourse }: Extract<Parameter, { kind: 'time' }>,
  byDefault: unknown,
  path: Path,
  values: ValueResolver,
): number {
  if (values.tickMicros === undefined && inCourse !== undefined) return inCourse;
  const text = typeof byDefault === 'number' ? `${byDefault}ms` : String(byDefault);
  return values.defaultTicks(path, text);
}
