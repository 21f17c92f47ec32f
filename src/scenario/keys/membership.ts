/** The `membership` key. Each protocol declares its own parameters. */

import type * as z from 'zod';
import { type Address, nodeName } from '../../node/address';
import {
  type MembershipOptions,
  type Parameter,
  parameterOf,
  type ParameterValue,
} from '../../node/membership/parameters';
import {
  type AnyProtocol,
  protocolOf,
  type Protocols,
  withProtocol,
} from '../../node/membership/protocols';
import { fileWord } from '../membership';
import type { Path } from '../yaml/tree';
import { described } from '../yaml/fields';
import { membershipSchema } from '../yaml/membership-schema';
import type { Time } from '../yaml/quantities';
import type { Placed, Ranged, Values } from '../yaml/values';
import type { InWords, Kind } from './kind';

const PATH: Path = ['cluster', 'membership'];
/** Keys that are not protocol parameters. */
const OTHERS = ['protocol', 'preset', 'introducers'];

/** Parsed values by file key. */
type Given = Readonly<Record<string, unknown>>;

type Found = z.output<ReturnType<typeof membershipSchema>>;

export function membership(protocols: Protocols): Kind<Found, MembershipOptions> {
  const is = 'Membership protocol and its parameters.';
  const usually = 'heartbeat';
  return {
    is,
    about: { usually },
    form: { type: 'keyof MembershipWordsOf | MembershipWords', shape: 'object' },
    schema: described(membershipSchema(protocols), is, usually),
    build: (found, { values, nodes }) => buildMembership(found, values, nodes, protocols),
    byDefault: ({ values, nodes }) => buildMembership(undefined, values, nodes, protocols),
    write: writeMembership,
  };
}

export function writeMembership(options: MembershipOptions, inWords: InWords): object {
  const { protocol, introducers } = options;
  const { parameters } = protocolOf(options);
  const written = Object.entries<Parameter>(parameters).map(([name, { kind }]) => {
    const value = parameterOf(options, name);
    return [fileWord(name), kind === 'time' ? inWords(Number(value)) : value] as const;
  });
  return { protocol, introducers: introducers.map(nodeName), ...Object.fromEntries(written) };
}

export function buildMembership(
  document: Found | undefined,
  values: Values,
  nodes: number,
  protocols: Protocols,
): MembershipOptions {
  const given: Given = typeof document === 'object' ? document : {};
  const named = typeof document === 'object' ? document.protocol : document;
  const name = named ?? 'heartbeat';
  const protocol = protocols.get(name)!;
  refuseOthers(given, name, protocol, values);
  const introducers = given['introducers'] as readonly Placed<Address>[] | undefined;
  const preset = presetOf(given, protocol);
  const parameters = Object.entries<Parameter>(protocol.parameters).map(([parameter, declared]) => {
    const word = fileWord(parameter);
    const byDefault = preset[parameter] ?? declared.default;
    return [parameter, valueOf(given[word], declared, byDefault, [...PATH, word], values)] as const;
  });
  const options = {
    protocol: name,
    ...Object.fromEntries(parameters),
    introducers: introducers?.map((each) => values.node(each, nodes)) ?? [1],
  };
  const problem = protocol.problem(options, nodes, 0);
  if (problem !== undefined) {
    const word = fileWord(problem.parameter);
    if (given[word] === undefined) values.report(PATH, `${word} ${problem.text}`);
    else values.report([...PATH, word], problem.text);
  }
  return withProtocol(options, protocols);
}

function refuseOthers(
  given: Given,
  name: string,
  { parameters, presets }: AnyProtocol,
  values: Values,
) {
  const words = Object.keys(parameters).map(fileWord);
  for (const word of Object.keys(given)) {
    if (given[word] === undefined) continue;
    const isKnown = word === 'preset' ? presets !== undefined : OTHERS.includes(word);
    if (isKnown || words.includes(word)) continue;
    const problem = `does not apply to ${name}, whose keys are ${words.join(', ')}`;
    values.report([...PATH, word], problem, [...PATH, 'protocol']);
  }
}

/** Returns the parameter values of the selected preset. Its times are in milliseconds. */
function presetOf(given: Given, { presets = {} }: AnyProtocol): Readonly<Record<string, unknown>> {
  const preset = given['preset'] as string | undefined;
  return preset === undefined ? {} : { ...presets[preset] };
}

function valueOf(
  found: unknown,
  declared: Parameter,
  byDefault: unknown,
  path: Path,
  values: Values,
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
      return (found ?? byDefault) as ParameterValue;
  }
}

/** Under `tick: course`, a parameter's `inCourse` value replaces its default. */
function defaultTicks(
  { inCourse }: Extract<Parameter, { kind: 'time' }>,
  byDefault: unknown,
  path: Path,
  values: Values,
): number {
  if (values.tickMicros === undefined && inCourse !== undefined) return inCourse;
  const text = typeof byDefault === 'number' ? `${byDefault}ms` : String(byDefault);
  return values.defaultTicks(path, text);
}
