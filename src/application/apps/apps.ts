/** Starts the programs of `apps` on their machines, and restarts them as a supervisor would. */

import { APPS_EPOCH_MS } from '../../runtime/process-types';
import { type Address, allNodes } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Host, Reactor } from '../../host/host';
import { appMachines, clientMachines, hostNamesOf } from '../../scenario/model/machines';
import { hasClient, hasPrograms } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { type AppMachine, isServer, mustFinish } from '../../scenario/sections/apps';
import type { UnsupportedError } from '../../simulation/execution-context';
import type { Kernel } from '../../simulation/kernel';
import type { Deployment } from '../simulated-server/deployment';
import { AppProcess, type ProcessContext, type TimeObserver } from './app-process';
import { Assertions } from './assertions';
import { StoreRoutes } from './store-routes';
import type { Interrupts } from '../faults/interrupts';
import { FaultWindow } from '../faults/fault-window';
import { HalfOpenConnections } from './half-open';
import { appLanOf } from './app-network';
import type { Lan } from '../../runtime/machine/lan';
import { versionsOf } from '../../scenario/builder/programs';
import { InjectedSteps } from '../faults/injected-steps';
import { RecentTraffic } from '../faults/recent-traffic';
import { RollingUpgrade } from '../faults/rolling-upgrade';
import { RECOVERY_TICKS } from '../../scenario/model/app-events';

const READY_POLL_TICKS = 10;
/** A client may wait forever for a server that fails at every boot, and the run has failed anyway. */
const FAILURES_MAX = 10;
/** How long clients wait for a server to listen: at first, when it may never, and after faults. */
const PATIENCE_TICKS = { boot: 10_000, recovery: RECOVERY_TICKS };

export class Apps {
  readonly window: FaultWindow;
  readonly injected: InjectedSteps;
  readonly rolling: RollingUpgrade;
  readonly traffic = new RecentTraffic();
  readonly machines: readonly Address[];
  private readonly placed: readonly AppMachine[];
  private readonly context: ProcessContext;
  private readonly halfOpen: HalfOpenConnections;
  /** The machines that must finish, and have not. */
  private readonly unfinished: Set<Address>;
  /** The latest boot on each machine. */
  private readonly processes = new Map<Address, AppProcess>();
  /** The most ports that an earlier boot on each machine has listened on. */
  private readonly ports = new Map<Address, number>();
  private readonly upgraded = new Set<Address>();
  private failures = 0;

  constructor(
    private readonly kernel: Kernel,
    private readonly deployment: Deployment | undefined,
    private readonly scenario: Scenario,
    interrupts: Interrupts,
  ) {
    const { nodes } = scenario.cluster;
    this.placed = appMachines(scenario);
    this.machines = this.placed.map(({ address }) => address);
    this.unfinished = new Set(this.machines.filter((_, i) => mustFinish(this.placed[i]!.app)));
    interrupts.processOf = (machine) => this.processes.get(machine);
    this.window = new FaultWindow(kernel, this.recover.bind(this));
    this.injected = new InjectedSteps(
      kernel,
      scenario,
      () =>
        this.rolling.hasWaitingSteps ||
        this.servers().some(
          ({ address, app, version }) => this.upgraded.has(address) && version === app,
        ),
    );
    this.rolling = new RollingUpgrade(kernel, this.window, () =>
      this.servers().every((server) => !this.upgraded.has(server.address) || this.isReady(server)),
    );
    const store = deployment && new StoreRoutes(kernel, deployment, nodes);
    const send = kernel.send.bind(kernel);
    this.context = {
      kernel,
      store,
      taps: new WeakMap(),
      lan: appLanOf({ kernel, scenario, interrupts, send }, this.placed, store),
      interrupts,
      window: this.window,
      assertions: new Assertions(
        hostNamesOf(scenario),
        this.placed.filter(({ app }) => app.client === true).length,
      ),
      hasPrograms: hasPrograms(scenario),
      inject: this.injected.run.bind(this.injected),
      hasKnownFailures: (scenario.knownFailures ?? []).length > 0,
      calls: 0,
      connections: 0,
    };
    if (deployment)
      deployment.appNetwork = {
        lan: this.lan,
        draws: kernel.random.stream('connections of apps'),
        onReply: (client, bytes) => {
          this.context.taps.get(client)!.onServed(bytes);
        },
      };
    interrupts.lan = this.lan;
    this.halfOpen = new HalfOpenConnections(kernel, this.lan, (machine) =>
      this.placed.some(({ address, app }) => address === machine && isServer(app)),
    );
    for (const machine of [...allNodes(nodes), ...clientMachines(scenario)])
      kernel.machineOf(machine).clock.startAt(APPS_EPOCH_MS);
    kernel.subscribe({ kinds: ['clientCrashed', 'appExited'], on: this.onEnded.bind(this) });
    // A client can inject a fault at any time, so the steps of the scenario do not tell if this is needed.
    if (hasPrograms(scenario)) kernel.subscribe(this.traffic);
    for (const { address, app } of this.placed)
      if (app.at !== undefined) this.startAt(app.at, address, undefined);
    if (deployment === undefined) this.startAll();
    else this.when(this.isClusterReady.bind(this), this.startAll.bind(this));
    kernel.at(scenario.durationTicks - 1, 'application', () => {
      for (const process of this.processes.values()) process.recordWaits();
      this.context.assertions.onRunEnded();
    });
  }

  /** Returns the next boot of a machine's program, or undefined if the machine runs no app. */
  createReactor(host: Host): Reactor | undefined {
    const machine = this.placed.find(({ address }) => address === host.self);
    if (machine === undefined) return undefined;
    const version = versionsOf(machine.app)[this.upgraded.has(host.self) ? 1 : 0]!;
    const process = new AppProcess(host, machine, this.context, version);
    this.processes.set(host.self, process);
    return process;
  }

  get lan(): Lan {
    return this.context.lan;
  }

  /** Watches the processes that start from now on. */
  observeTime(observer: TimeObserver): void {
    this.context.observer = observer;
  }

  /** Records the code that runs in the processes that start from now on. */
  recordHits(hitsOf: NonNullable<ProcessContext['hitsOf']>): void {
    this.context.hitsOf = hitsOf;
  }

  /** Sends SIGTERM to a running process. */
  terminate(machine: Address): void {
    this.processes.get(machine)!.leave();
  }

  /** Whether a server has a next version that it does not run yet. */
  canUpgrade(machine: Address): boolean {
    const { app } = this.placed.find(({ address }) => address === machine) ?? {};
    return app?.upgrade !== undefined && !this.upgraded.has(machine);
  }

  /** Makes a server's later boots run its next version, and asks the current one to exit. */
  upgrade(machine: Address, restartAfter: number): void {
    this.upgraded.add(machine);
    this.restart(machine, restartAfter);
  }

  /** Sends SIGTERM to a process, if it is running. The next starts `restartAfter` after it exits. */
  restart(machine: Address, restartAfter: number): void {
    const process = this.processes.get(machine);
    if (process === undefined || !this.kernel.isUp(machine)) return;
    process.restartAfter = restartAfter;
    process.replace();
  }

  /** Keeps a server from restarting by itself after the crash that a step is about to cause. */
  leaveRestartToStep(machine: Address): void {
    const process = this.processes.get(machine);
    if (process !== undefined && isServer(process.app)) process.restartAfter = undefined;
  }

  /** Whether a machine's process listens on as many ports as any earlier one did. */
  listensAgain(machine: Address): boolean {
    return this.isReady(this.processes.get(machine)!);
  }

  upServers(): Address[] {
    return this.servers().flatMap(({ address }) => (this.kernel.isUp(address) ? address : []));
  }

  /** Blames a timeout on the program that was running, if any. */
  timeoutError(timeout: string): UnsupportedError | undefined {
    return this.context.running?.timeoutError(timeout);
  }

  /** Returns the latest boot of each server that has started and has not finished its work. */
  private servers(): AppProcess[] {
    return [...this.processes.values()].filter(
      ({ app, ending }) => isServer(app) && ending !== 'finished',
    );
  }

  private readonly isReady = ({ address, ports, isTerminating }: AppProcess): boolean =>
    this.kernel.isUp(address) && !isTerminating && ports >= (this.ports.get(address) ?? 0);

  private isClusterReady(): boolean {
    const { kernel, deployment } = this;
    if (deployment === undefined) return true;
    const servers = kernel.upNodes().map((node) => deployment.server(node).reactor!);
    const needsAtomic = this.scenario.cluster.store!.atomic === true;
    return (
      servers.length > 0 &&
      servers.every(
        ({ isServing, main }) => isServing && (!needsAtomic || main.node.queries!.isAtomic()),
      )
    );
  }

  private startAll(): void {
    const { kernel } = this;
    const start = (areClients: boolean) => {
      for (const { address, app } of this.placed)
        if (app.at === undefined && (app.client === true) === areClients)
          this.startAt(kernel.now, address, undefined);
    };
    start(false);
    if (!hasClient(this.scenario)) return;
    const lastTick = kernel.now + PATIENCE_TICKS.boot;
    const hasBooted = ({ address, ports, ending }: AppProcess) =>
      (ports > 0 && kernel.isUp(address)) || ending === 'failed';
    this.when(
      () => kernel.now >= lastTick || this.servers().every(hasBooted),
      start.bind(this, true),
    );
  }

  /** Starts the servers that are down, and calls `done` once they listen as they did before. */
  private recover(done: () => void): void {
    const { kernel } = this;
    let lastTick = kernel.now + PATIENCE_TICKS.recovery;
    // A busy server's disk may never be idle, so only the operations of this moment count.
    const diskTick = Math.max(0, ...this.machines.map((machine) => kernel.diskIdleTick(machine)));
    const hasRecovered = () => {
      // A server that is shutting down goes down only later. One that failed keeps its delay.
      for (const { address, ending } of this.servers())
        if (!kernel.isUp(address) && ending !== 'failed') kernel.start(address);
      // The programs need a moment to react to a connection that closes.
      if (this.halfOpen.close() && kernel.now < lastTick) return false;
      if (this.rolling.hasWaitingSteps && !this.window.isOpen) {
        lastTick = kernel.now + PATIENCE_TICKS.recovery;
        return false;
      }
      return (
        kernel.now >= lastTick || (this.isClusterReady() && this.servers().every(this.isReady))
      );
    };
    this.when(() => hasRecovered() && kernel.now > diskTick, done);
  }

  /** Polls a condition, starting one interval from now. */
  private when(holds: () => boolean, action: () => void): void {
    this.kernel.at(this.kernel.now + READY_POLL_TICKS, 'application', () => {
      if (holds()) action();
      else this.when(holds, action);
    });
  }

  private onEnded({ node, time, kind }: EventView): void {
    const { kernel, processes, window } = this;
    const process = processes.get(node);
    if (process === undefined) return;
    process.kill();
    this.context.running = undefined;
    this.context.assertions.onEnded(node);
    this.ports.set(node, Math.max(process.ports, this.ports.get(node) ?? 0));
    if (window.has(node)) window.leave(node, () => undefined);
    if (process.restartAfter !== undefined)
      this.startAt(time + process.restartAfter, node, process);
    if (kind !== 'appExited' || !hasClient(this.scenario)) return;
    this.unfinished.delete(node);
    // A known failure must not cut the run short, however often it recurs.
    if (process.ending === 'failed' && this.scenario.knownFailures === undefined) this.failures++;
    if (this.unfinished.size === 0 || this.failures >= FAILURES_MAX * this.machines.length)
      this.halfOpen.whenDecided(process.ending === 'failed', () => {
        this.context.assertions.onRunEnded();
        kernel.isOver = true;
      });
  }

  /** Starts the boot that follows `previous`, unless a fault step has done so by then. */
  private startAt(tick: number, machine: Address, previous: AppProcess | undefined): void {
    this.kernel.at(tick, 'application', () => {
      if (this.processes.get(machine) === previous) this.kernel.start(machine);
    });
  }
}
