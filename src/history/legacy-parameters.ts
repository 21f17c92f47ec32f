/**
 * Keeps older saved runs loadable after a membership parameter is added. Each added parameter has a
 * legacy value that reproduces the earlier behavior, and is used if a saved run lacks the
 * parameter. Digests omit parameters that have their legacy value, so old digests still match.
 */

import type { MembershipOptions, Parameter, ParameterValue } from '../membership/core/parameters';
import { PROTOCOLS, type Protocols, customProtocolOf } from '../membership/protocols';
import type { Scenario } from '../scenario/model/scenario';

/**
 * Returns `[name, value]` pairs that give each newer membership parameter the value to assume in
 * saved runs that predate it.
 */
function legacyValues(
  membership: MembershipOptions,
  protocols: Protocols,
): [string, ParameterValue][] {
  const protocol = customProtocolOf(membership) ?? protocols.get(membership.protocol);
  const all = Object.entries<Parameter>(protocol?.parameters ?? {});
  return all.flatMap(([name, parameter]) => {
    return parameter.before === undefined ? [] : [[name, parameter.before]];
  });
}

/** These releases knew only the near callers of a call, so their steps must not match other calls. */
const NEAR_CALLERS_RELEASES = /^0\.[89]\./;

/** Returns the scenario of a saved run, with what its release took for granted. */
export function withLegacyDefaults(
  { scenario, ringsim }: { readonly scenario: Scenario; readonly ringsim: string },
  protocols: Protocols,
): Scenario {
  const { cluster } = scenario;
  const missing = Object.fromEntries(legacyValues(cluster.membership, protocols));
  const membership = { ...missing, ...cluster.membership };
  const matching = NEAR_CALLERS_RELEASES.test(ringsim) && { nearCallersOnly: true as const };
  return { ...scenario, ...matching, cluster: { ...cluster, membership } };
}

export function withoutLegacyDefaults({ nearCallersOnly: _, ...scenario }: Scenario): Scenario {
  const { cluster } = scenario;
  const old = new Map(legacyValues(cluster.membership, PROTOCOLS));
  const kept = Object.entries(cluster.membership).filter(
    ([name, value]) => old.get(name) !== value,
  );
  const membership = Object.fromEntries(kept) as unknown as MembershipOptions;
  return { ...scenario, cluster: { ...cluster, membership } };
}
