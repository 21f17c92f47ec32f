/** The network on which apps reach each other. */

import { type Address, nodeName } from '../../host/base/address';
import { type Catalog, IS_REQUEST } from '../../host/base/message';
import { SEGMENT_KIND, UNNAMED_DATAGRAM } from '../../host/base/segment';
import { catalogOf } from '../../plugins/running/declarations';
import { DATAGRAM, SEGMENT } from '../../plugins/running/socket-fields';
import { ipOf } from '../../runtime/machine/addresses';
import { Lan, type LanDriver } from '../../runtime/machine/lan';
import { type LanContext, SimulatedLan } from '../simulated-lan';

const MESSAGES = {
  [SEGMENT_KIND]: { number: 177, fields: SEGMENT, [IS_REQUEST]: true },
  [UNNAMED_DATAGRAM]: { number: 178, fields: DATAGRAM, [IS_REQUEST]: true },
};

/** Adds the kinds of message for TCP and UDP, unless a plug-in has brought them. */
export function withSocketMessages(messages: Catalog): Catalog {
  const missing = Object.entries(MESSAGES).filter(([kind]) => !messages.has(kind));
  return messages.withPlugin(catalogOf(Object.fromEntries(missing)));
}

export function appLanOf(context: LanContext, machines: readonly Address[]): Lan {
  const addresses = new Map(
    machines.flatMap((each) => [nodeName(each), ipOf(each)].map((name) => [name, each] as const)),
  );
  const create = (driver: LanDriver) =>
    new Lan({
      addressOf: (name) => addresses.get(name),
      nameOf: nodeName,
      exists: (address) => machines.includes(address),
      all: () => machines,
      isLocalhostShared: context.scenario.network.localhost === 'shared',
      splitsReads: false,
      checksListenAddress: true,
      ...driver,
    });
  return new SimulatedLan(context, SEGMENT_KIND, create).lan;
}
