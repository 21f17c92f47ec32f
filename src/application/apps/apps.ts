/** Starts the programs of `apps` on their machines, and restarts them as a supervisor would. */

import { APPS_EPOCH_MS } from '../../runtime/process-types';
import { type Address, allNodes } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Host, Reactor } from '../../host/host';
import { appMachines, clientMachines, type Scenario } from '../../scenario/model/scenario';
import type { AppOptions } from '../../scenario/parts/apps';
import type { UnsupportedError } from '../../simulation/execution-context';
import type { Kernel } from '../../simulation/kernel';
import type { Deployment } from '../production/deployment';
import { AppProcess, type ProcessContext } from './app-process';
import { Assertions } from './assertions';
import { ClusterAddresses } from './cluster-addresses';
import type { Interrupts } from '../faults/interrupts';
import { appLanOf } from './app-network';
import type { Lan } from '../../runtime/machine/lan';

const READY_POLL_TICKS = 10;

export class Apps {
  private readonly options: ReadonlyMap<Address, AppOptions>;
  private readonly context: ProcessContext;
  /** The latest boot on each machine. */
  private readonly processes = new Map<Address, AppProcess>();

  constructor(
    private readonly kernel: Kernel,
    private readonly deployment: Deployment,
    private readonly scenario: Scenario,
    interrupts: Interrupts,
  ) {
    const { nodes } = scenario.cluster;
    this.options = new Map(appMachines(scenario).map(({ address, app }) => [address, app]));
    interrupts.processOf = (machine) => this.processes.get(machine);
    this.context = {
      kernel,
      cluster: new ClusterAddresses(kernel, deployment, nodes),
      lan: appLanOf({ kernel, scenario, interrupts, send: kernel.send.bind(kernel) }, [
        ...this.options.keys(),
      ]),
      interrupts,
      assertions: new Assertions(),
      calls: 0,
    };
    for (const machine of [...allNodes(nodes), ...clientMachines(scenario)])
      kernel.machineOf(machine).clock.step(APPS_EPOCH_MS);
    kernel.subscribe({ kinds: ['clientCrashed', 'appExited'], on: this.onEnded.bind(this) });
    for (const [address, { at }] of this.options)
      if (at !== undefined) this.startAt(at, address, undefined);
    kernel.at(READY_POLL_TICKS, 'application', this.startIfReady);
    kernel.at(scenario.durationTicks - 1, 'application', () => {
      for (const process of this.processes.values()) process.recordWaits();
    });
  }

  /** Returns the next boot of a machine's program, or undefined if the machine runs no app. */
  createReactor(host: Host): Reactor | undefined {
    const app = this.options.get(host.self);
    if (app === undefined) return undefined;
    const process = new AppProcess(host, app, this.context);
    this.processes.set(host.self, process);
    return process;
  }

  get lan(): Lan {
    return this.context.lan;
  }

  /** Whether an `interrupt` has stopped a process in the middle of reading its replies. */
  isHeld(machine: Address): boolean {
    return this.processes.get(machine)?.isHeld === true;
  }

  /** Sends SIGTERM to a running process. */
  terminate(machine: Address): void {
    this.processes.get(machine)!.leave();
  }

  /** Blames a timeout on the program that was running, if any. */
  timeoutError(timeout: string): UnsupportedError | undefined {
    return this.context.running?.timeoutError(timeout);
  }

  private readonly startIfReady = (): void => {
    const { kernel, deployment } = this;
    const servers = kernel.upNodes().map((node) => deployment.server(node).reactor!);
    const needsAtomic = this.scenario.cluster.store!.atomic === true;
    const isReady =
      servers.length > 0 &&
      servers.every(
        ({ isServing, main }) => isServing && (!needsAtomic || main.node.queries!.isAtomic()),
      );
    if (!isReady) kernel.at(kernel.now + READY_POLL_TICKS, 'application', this.startIfReady);
    else
      for (const [address, { at }] of this.options)
        if (at === undefined) this.startAt(kernel.now, address, undefined);
  };

  private onEnded({ node, time }: EventView): void {
    const process = this.processes.get(node);
    if (process === undefined) return;
    process.kill();
    this.context.running = undefined;
    this.context.assertions.onEnded(node);
    if (process.restartAfter !== undefined)
      this.startAt(time + process.restartAfter, node, process);
  }

  /** Starts the boot that follows `previous`, unless a fault step has done so by then. */
  private startAt(tick: number, machine: Address, previous: AppProcess | undefined): void {
    this.kernel.at(tick, 'application', () => {
      if (this.processes.get(machine) === previous) this.kernel.start(machine);
    });
  }
}
