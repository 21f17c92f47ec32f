/** Defaults and validation for the options of a membership protocol. */

import type { Address } from '../../host/base/address';
import type { MembershipOptions, Parameter } from '../../membership/core/parameters';
import {
  type AnyProtocol,
  PROTOCOLS,
  type Protocols,
  customProtocolOf,
  withProtocol,
} from '../../membership/protocols';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { formatDuration } from '../../common/time-format';
import { suggestName } from '../../common/nearest-word';
import { requireNodes } from '../validate/assertions';
import { storeBehind } from '../../plugins/running/attached-store';
import { optionsOf } from '../model/cluster-plugins';
import type { Scenario } from '../model/scenario';
import { parameterDefault, requireParameter } from '../../membership/core/parameter-values';

const DEFAULT_PROTOCOL = 'heartbeat';

/**
 * Membership protocol options in which fields may be omitted. The field names are those of
 * `Scenario`, not of scenario files.
 */
export type PartialMembershipOptions = {
  readonly protocol?: string;
  readonly introducers?: readonly Address[];
} & Readonly<Record<string, unknown>>;

/**
 * Fills in the defaults of a protocol's options.
 * @throws InputError if the protocol is unknown
 */
export function membershipOptions(
  given: PartialMembershipOptions = {},
  protocols: Protocols = PROTOCOLS,
  defaultProtocol = DEFAULT_PROTOCOL,
): MembershipOptions {
  const { protocol = defaultProtocol, introducers = [1] } = given;
  const { parameters } = customProtocolOf(given) ?? protocolNamed(protocol, protocols);
  const options = { protocol, ...parameterDefaults(parameters), ...given, introducers };
  return withProtocol(options, protocols);
}

export function parameterDefaults(parameters: Readonly<Record<string, Parameter>>) {
  return Object.fromEntries(
    Object.entries(parameters).map(([name, each]) => [name, parameterDefault(each)]),
  );
}

function protocolNamed(name: unknown, protocols: Protocols): AnyProtocol {
  const protocol = protocols.get(name as string);
  if (protocol !== undefined) return protocol;
  const hint = suggestName(String(name), [...protocols.keys()]);
  throw new InputError(
    fieldAt('membership', 'protocol'),
    `unknown protocol ${JSON.stringify(name)}, ${hint}`,
  );
}

/**
 * Validates the options of a membership protocol.
 * @param roundTripTicks the minimum network round-trip time
 * @param tickMicros the length of a tick, if times should be printed in real units
 * @throws InputError for the first invalid option
 */
export function requireMembership(
  options: MembershipOptions,
  nodes: number,
  roundTripTicks: number,
  tickMicros?: number,
): void {
  const { protocol: name, introducers, ...values } = options;
  const protocol = customProtocolOf(options) ?? protocolNamed(name, PROTOCOLS);
  if (introducers.length === 0)
    throw new InputError(fieldAt('membership', 'introducers'), 'needs at least one node');
  requireNodes(fieldAt('membership', 'introducers'), introducers, nodes);
  requireValues('membership', name, values, protocol.parameters);
  const roundTripText = formatDuration(roundTripTicks, tickMicros);
  const problem = protocol.problem(options, nodes, roundTripTicks, roundTripText);
  if (problem === undefined) return;
  throw new InputError(fieldAt('membership', problem.parameter), problem.text);
}

/** @throws InputError for the first invalid parameter of the cluster's custom store */
export function requireStoreParameters(cluster: Scenario['cluster']): void {
  const store = storeBehind(cluster.customStore);
  if (store === undefined) return;
  requireValues('parameters', store.name, cluster.customStore!.parameters ?? {}, store.parameters);
  const problem = store.problem(optionsOf(store, cluster), cluster.nodes);
  if (problem !== undefined)
    throw new InputError(fieldAt('parameters', problem.parameter), problem.text);
}

function requireValues(
  section: string,
  owner: string,
  values: Readonly<Record<string, unknown>>,
  parameters: Readonly<Record<string, Parameter>>,
): void {
  for (const given of Object.keys(values)) {
    if (given in parameters) continue;
    const hint = suggestName(given, Object.keys(parameters));
    throw new InputError(fieldAt(section, given), `${owner} has no such parameter, ${hint}`);
  }
  for (const [name, declared] of Object.entries(parameters))
    requireParameter(fieldAt(section, name), values[name], declared);
}
