/** The network on which apps reach each other and the built-in store. */

import { type Address, nodeName } from '../../host/base/address';
import { type Catalog, IS_REQUEST } from '../../host/base/message';
import { SEGMENT_KIND, UNNAMED_DATAGRAM } from '../../host/base/segment';
import { catalogOf } from '../../plugins/running/declarations';
import { DATAGRAM, SEGMENT } from '../../plugins/running/socket-fields';
import { ipOf } from '../../runtime/machine/addresses';
import { Lan, type LanDriver, type StoreHosts } from '../../runtime/machine/lan';
import { type LanContext, SimulatedLan } from '../simulated-lan';
import type { AppMachine } from '../../scenario/sections/apps';

const MESSAGES = {
  [SEGMENT_KIND]: { number: 177, fields: SEGMENT, [IS_REQUEST]: true },
  [UNNAMED_DATAGRAM]: { number: 178, fields: DATAGRAM, [IS_REQUEST]: true },
};

/** Adds the kinds of message for TCP and UDP, unless a plug-in has brought them. */
export function withSocketMessages(messages: Catalog): Catalog {
  const missing = Object.entries(MESSAGES).filter(([kind]) => !messages.has(kind));
  return messages.withPlugin(catalogOf(Object.fromEntries(missing)));
}

export function appLanOf(
  context: LanContext,
  apps: readonly AppMachine[],
  store: StoreHosts | undefined,
): Lan {
  const machines = apps.map(({ address }) => address);
  const addresses = new Map<string, Address>();
  // A single copy also answers to `NAME-1`, so that a list of peers works for any number of copies.
  for (const { address, app } of apps)
    if (app.name !== undefined && app.copies === 1) addresses.set(`${app.name}-1`, address);
  for (const { address, name } of apps)
    for (const each of [name, nodeName(address), ipOf(address)]) addresses.set(each, address);
  const create = (driver: LanDriver) =>
    new Lan({
      addressOf: (name) => addresses.get(name.toLowerCase()),
      nameOf: (address) => apps[machines.indexOf(address)]?.name ?? nodeName(address),
      exists: (address) => machines.includes(address) || store?.has(address) === true,
      store,
      all: () => machines,
      isLocalhostShared: context.scenario.network.localhost === 'shared',
      splitsReads: false,
      checksListenAddress: true,
      ...driver,
    });
  return new SimulatedLan(context, SEGMENT_KIND, create).lan;
}
