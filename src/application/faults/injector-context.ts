/** The parts of a run that fault steps act on. */

import type { Address } from '../../host/base/address';
import type { RingPlan } from '../../hash-table/ring/observed-ring';
import type { ActionRunner } from '../../plugins/running/action-runner';
import type { ProposedFault } from '../../plugins/running/plugin-api';
import type { Deployment } from '../simulated-server/deployment';
import type { StoreObserver } from '../store-observer';
import type { FaultWindow } from './fault-window';
import type { Interrupts } from './interrupts';
import type { RecentTraffic } from './recent-traffic';
import type { RestartedHosts } from './rolling-restart';
import type { RollingUpgrade } from './rolling-upgrade';

/** What fault steps need of the code that starts and restarts `apps`. */
interface Supervisor {
  readonly window: FaultWindow;
  readonly rolling: RollingUpgrade;
  readonly traffic: RecentTraffic;
  readonly machines: readonly Address[];
  terminate(machine: Address): void;
  restart(machine: Address, restartAfter: number): void;
  canUpgrade(machine: Address): boolean;
  upgrade(machine: Address, restartAfter: number): void;
  leaveRestartToStep(machine: Address): void;
  upServers(): Address[];
}

export interface InjectorContext {
  readonly nodes: number;
  readonly introducers: readonly Address[];
  readonly ring: RingPlan;
  /**
   * The flags, ports and data directories of the simulated servers; undefined unless the scenario
   * uses the production preset.
   */
  readonly deployment?: Deployment | undefined;
  readonly apps?: Supervisor | undefined;
  readonly observer?: StoreObserver | undefined;
  readonly restarted?: RestartedHosts;
  readonly interrupts?: Interrupts | undefined;
  readonly actions?: ActionRunner | undefined;
  readonly assumptions?: { allows(fault: ProposedFault): boolean } | undefined;
}
