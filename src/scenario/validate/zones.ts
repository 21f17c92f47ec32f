import { ZONE_NAME, ZONE_NAME_RULE } from '../../hash-table/ring/placement/zones';
import { type Address, nodeName } from '../../host/base/address';
import { fieldAt } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import type { ZoneLink } from '../../simulation/network/delay';
import type { Scenario } from '../model/scenario';
import { requireNodes } from './assertions';

/** @throws InputError if a zone is invalid, or the network has a latency between zones that do not exist */
export function requireZones({ cluster: { zones, nodes }, network }: Scenario): void {
  if (zones === undefined && network.zoneDelay !== undefined)
    throw new InputError(fieldAt('network', 'zoneDelay'), 'needs `zones` under `cluster`');
  const zoneOf = new Map<Address, string>();
  for (const [zone, members] of Object.entries(zones ?? {})) {
    if (!ZONE_NAME.test(zone))
      throw new InputError('zones', `cannot have ${quoteInput(zone)}: ${ZONE_NAME_RULE}`);
    if (members.length === 0)
      throw new InputError('zones', `zone ${zone} has no node; use fewer zones or more nodes`);
    requireNodes('zones', members, nodes);
    for (const node of members) {
      const other = zoneOf.get(node);
      if (other !== undefined)
        throw new InputError(
          'zones',
          `${nodeName(node)} is in zone ${other}, and again in zone ${zone}`,
        );
      zoneOf.set(node, zone);
    }
  }
  if (network.zoneDelay !== undefined && !('distribution' in network.zoneDelay))
    requireEveryPair(network.zoneDelay, Object.keys(zones!));
}

/** A file always gives such links, but a saved run may have been edited. */
function requireEveryPair(links: readonly ZoneLink[], zones: readonly string[]): void {
  const given = new Set(links.map(({ from, to }) => `${from} ${to}`));
  const pairs = zones.flatMap((from) =>
    zones.flatMap((to) => (to === from ? [] : `${from} ${to}`)),
  );
  if (links.length !== pairs.length || !pairs.every((pair) => given.has(pair)))
    throw new InputError(
      fieldAt('network', 'zoneDelay'),
      'needs one link from each zone to each other zone',
    );
}
