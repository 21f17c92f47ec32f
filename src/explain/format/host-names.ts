/** Events name an app's machine by its address, such as `c2`, and reports by its host name. */

import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../host/base/address';
import { hostNamesOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';

/** Returns a function for texts that name machines, and quote none of the programs' data. */
export function renamerOf(scenario: Scenario): (text: string) => string {
  const nameOf = hostNamesOf(scenario);
  return (text) => text.replace(/\bc[1-9]\d*\b/g, (name) => nameOf(parseAddress(name)!));
}

/** Returns an event that is only fit to be described. */
export function withHostNames(event: SimulationEvent, scenario: Scenario): SimulationEvent {
  if (scenario.apps === undefined) return event;
  const nameOf = hostNamesOf(scenario);
  const names = Object.entries(event).flatMap(([field, value]) => {
    const address = /^(node|from|to)$/.test(field) ? parseAddress(String(value)) : undefined;
    return address === undefined ? [] : [[field, nameOf(address)] as const];
  });
  return { ...event, ...Object.fromEntries(names) };
}
