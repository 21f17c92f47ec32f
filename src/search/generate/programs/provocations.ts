/** The faults that make a server run its code for fail-over, recovery and errors. */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import type { Action } from '../../../scenario/model/fault-plan';
import { appMachines } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { busiestOf, copiesOf } from './copies';
import { Lengths } from './lengths';
import type { ProgramProbe } from './probe';
import type { ProgramTargets } from './targets';
import { isolation } from './timed-kinds';

export interface Provocation {
  readonly name: FaultKindName;
  /** Such as `a partition`. */
  readonly title: string;
  readonly at: number;
  /** The length of the fault, or undefined if it is momentary. */
  readonly ticks: number | undefined;
  readonly action: (ticks: number) => Action;
}

/** An outage starts early and is long, but the code that follows its end must still run in time. */
const SHARES = { start: 0.1, outage: 0.7, errors: 0.3 };

/** Returns a few faults for the busiest server of each app. */
export function provocationsOf(
  scenario: Scenario,
  probe: ProgramProbe,
  targets: ProgramTargets,
): Provocation[] {
  const appOf = new Map(appMachines(scenario).map(({ address, app }) => [address, app]));
  const victims = targets.servers.filter(
    (server, i, all) => all.findIndex((each) => appOf.get(each) === appOf.get(server)) === i,
  );
  const at = Math.floor(SHARES.start * probe.ticks);
  const middle = probe.ticks >> 1;
  const lengthOf = (share: number, start = at) => {
    const lengths = new Lengths(scenario, probe);
    return lengths.long(share * lengths.span, start);
  };
  const outage = lengthOf(SHARES.outage);
  const errors = lengthOf(SHARES.errors, probe.ticks - middle);
  return victims.flatMap((victim: Address) => {
    const apps = [victim];
    const target = busiestOf(copiesOf(scenario, victim));
    const crash = (restartAfter: number) => ({ crash: target, restartAfter });
    const hasSocket = probe.lines.some(
      ({ example, counts }) => counts.has(victim) && 'connection' in example,
    );
    const hasCommands = probe.commands.some(({ host }) => appOf.get(host) === appOf.get(victim));
    const failing = (title: string, call?: 'send'): Provocation => ({
      name: 'reset',
      title,
      at,
      ticks: errors,
      action: (lastsTicks) => ({
        interrupt: 'reset',
        before: 'send',
        apps,
        lastsTicks,
        ...(call && { call }),
      }),
    });
    const all: (Provocation | false)[] = [
      {
        name: 'partition',
        title: 'a partition',
        at,
        ticks: outage,
        action: (ticks) => isolation(target, ticks, targets),
      },
      { name: 'restart', title: 'a crash', at, ticks: outage, action: crash },
      // If the work is short, a server that stays down for a timeout returns only after it.
      outage > SHARES.outage * probe.ticks && {
        name: 'restart',
        title: 'a restart',
        at: middle,
        ticks: undefined,
        action: crash,
      },
      hasSocket && failing('resets', 'send'),
      hasCommands && failing('failed commands'),
      targets.writers.includes(victim) && {
        name: 'disk-error',
        title: 'a disk error',
        at: middle,
        ticks: undefined,
        action: () => ({ interrupt: 'disk-error', before: 'call', call: 'write', apps }),
      },
      targets.upgradable.includes(victim) && {
        name: 'upgrade',
        title: 'an upgrade',
        at,
        ticks: undefined,
        action: () => ({ upgrade: { nodes: apps } }),
      },
    ];
    return all.filter((each) => each !== false);
  });
}
