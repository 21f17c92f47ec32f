/** Sorts the machines of a scenario by the faults that they can have. */

import { type Address, allNodes } from '../../../host/base/address';
import { appMachines } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { mustFinish } from '../../../scenario/sections/apps';
import type { ProgramProbe } from './probe';
import { mayHandleSigterm } from './redis-faults';

/** The programs that make the most calls come first, because a leader is usually among them. */
export interface ProgramTargets {
  /** The machines of all programs, and those of them that are not clients. */
  readonly hosts: readonly Address[];
  readonly servers: readonly Address[];
  /** All servers if any sends requests or datagrams, and otherwise none: no link between them matters. */
  readonly peers: readonly Address[];
  /** The servers that write files. */
  readonly writers: readonly Address[];
  /** The servers that handle SIGTERM. */
  readonly graceful: readonly Address[];
  /** The servers that have a next version. */
  readonly upgradable: readonly Address[];
  /** The nodes of the built-in store. */
  readonly nodes: readonly Address[];
}

export function targetsOf(scenario: Scenario, { lines }: ProgramProbe): ProgramTargets {
  const callsOf = (host: Address, some = lines) =>
    some.reduce(
      (sum, { counts, name }) => sum + (name === 'idle' ? 0 : (counts.get(host) ?? 0)),
      0,
    );
  const machines = appMachines(scenario).sort((a, b) => callsOf(b.address) - callsOf(a.address));
  const servers = machines.filter(({ app }) => !mustFinish(app));
  const addresses = (some: typeof machines) => some.map(({ address }) => address);
  const writes = lines.filter(({ name }) => name === 'write');
  const talks = lines.some(
    ({ name, example }) =>
      name === 'send' && example.isRequest !== false && addresses(servers).includes(example.host),
  );
  return {
    hosts: addresses(machines),
    servers: addresses(servers),
    peers: talks ? addresses(servers) : [],
    writers: addresses(servers).filter((server) => callsOf(server, writes) > 0),
    graceful: addresses(servers.filter(({ app }) => mayHandleSigterm(app))),
    upgradable: addresses(servers.filter(({ app }) => app.upgrade !== undefined)),
    nodes: allNodes(scenario.cluster.nodes),
  };
}
