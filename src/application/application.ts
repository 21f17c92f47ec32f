/**
 * The Application layer: advances the virtual clock of one run of a scenario, and publishes its events
 * to listeners. `createApplication` builds its parts. It imports only the code that course scenarios
 * need, so that they start quickly.
 */

import type { SentCount } from '../analysis/measures/message-load';
import type { CourseTimeline } from '../course/timeline';
import { type RunRecord, RUN_VERSION } from '../history/run';
import { allNodes } from '../host/base/address';
import type { Catalog } from '../host/base/message';
import type { PluginSink } from '../plugins/running/property-monitor';
import type { Lan } from '../runtime/machine/lan';
import { type FaultStep, sparesOf } from '../scenario/model/fault-plan';
import type { Scenario } from '../scenario/model/scenario';
import type { OperationStep, ResolvedOperation } from '../scenario/sections/workload';
import type { UnfinishedService } from '../simulation/cpu';
import type { Kernel } from '../simulation/kernel';
import type { Apps } from './apps/apps';
import type { IdleStep } from './faults/idle-steps';
import type { ConnectionResets } from './connection-resets';
import type { FaultInjector } from './faults/injector';
import type { FaultLane } from './faults/step-scheduler';
import { LastHandled } from './last-handled';
import type { PluginMonitors } from './plugin-monitors';
import type { Deployment } from './simulated-server/deployment';
import { advanceUserCode, repeatUserCode } from './run-limits';
import type { ScheduleRunner } from './schedule/schedule-target';
import type { StoreObserver } from './store-observer';
import type { ScriptRunner } from './workload/script-runner';

/** Performance options. They do not affect the events of a run. */
export interface ApplicationOptions {
  /** Whether nodes share one in-memory copy of their common membership state; true by default. */
  readonly sharedViews?: boolean;
  /**
   * Whether to compute the run's fingerprint (a hash of all events); true by default. Skipping it
   * is faster.
   */
  readonly hasFingerprint?: boolean;
}

/** The run of a course scenario has none of the optional parts. */
export interface RunParts {
  readonly kernel: Kernel;
  readonly messages: Catalog;
  readonly timeline: CourseTimeline;
  readonly faults: FaultInjector;
  readonly script: ScriptRunner;
  /**
   * The flags, ports and data directories of the simulated servers; undefined unless the scenario
   * uses the production preset.
   */
  readonly deployment?: Deployment | undefined;
  /**
   * The modules that define the scenario's plug-ins, and a tracker of the latest handler call. Error
   * messages use both. Undefined if the scenario has no plug-ins.
   */
  readonly userCode?: { readonly origin: string; readonly handled: LastHandled } | undefined;
  readonly monitors?: PluginMonitors | undefined;
  /** Undefined unless the store is a transparent plug-in. */
  readonly observer?: StoreObserver | undefined;
  readonly resets?: ConnectionResets | undefined;
  readonly apps?: Apps | undefined;
  readonly schedule?: ScheduleRunner | undefined;
}

export class Application {
  readonly kernel: Kernel;
  readonly faults: FaultInjector;
  readonly deployment: Deployment | undefined;
  readonly userCode: RunParts['userCode'];
  readonly monitors: PluginMonitors | undefined;
  readonly observer: StoreObserver | undefined;
  readonly apps: Apps | undefined;
  readonly schedule: ScheduleRunner | undefined;
  private handled: LastHandled | undefined;

  constructor(
    readonly scenario: Scenario,
    private readonly seed: string,
    private readonly parts: RunParts,
  ) {
    this.kernel = parts.kernel;
    this.faults = parts.faults;
    this.deployment = parts.deployment;
    this.userCode = parts.userCode;
    this.monitors = parts.monitors;
    this.observer = parts.observer;
    this.apps = parts.apps;
    this.schedule = parts.schedule;
    this.handled = parts.userCode?.handled;
  }

  get now(): number {
    return this.kernel.now;
  }

  /** The operations and faults of the scenario, including those of a course test. */
  get timeline(): CourseTimeline {
    return this.parts.timeline;
  }

  /** The scripted operations that have started, in the order of their request numbers. */
  get startedOperations(): readonly ResolvedOperation[] {
    return this.parts.script.resolved;
  }

  /** The networks on which users' code makes system calls. */
  get lans(): Lan[] {
    return [this.apps, ...(this.monitors?.all ?? [])].flatMap((each) => each?.lan ?? []);
  }

  /** Processes about `maxEvents` events. Returns true when all events before `endTick` are done. */
  advance(maxEvents = Infinity, endTick = this.scenario.durationTicks): boolean {
    if (this.userCode === undefined && this.apps === undefined)
      return this.kernel.advance(endTick - 1, maxEvents);
    const lastEvent = this.kernel.log.count + maxEvents;
    for (let tick: number | undefined = endTick - 1; tick !== undefined;) {
      if (!advanceUserCode(this, tick, lastEvent - this.kernel.log.count)) return false;
      tick = endTick < this.scenario.durationTicks ? undefined : this.schedule?.nextTick;
    }
    const hasEnded = endTick >= this.scenario.durationTicks || this.kernel.isOver;
    if (hasEnded && this.observer?.isSampleDue === true)
      repeatUserCode(() => {
        this.observer!.sample();
        return true;
      });
    return true;
  }

  subscribe(sink: PluginSink): void {
    this.kernel.subscribe(sink);
    this.monitors?.showTo(sink);
  }

  /** Starts tracking the latest handler call, unless it is already tracked. */
  trackHandlers(): LastHandled {
    if (this.handled === undefined) {
      this.handled = new LastHandled(this.parts.messages);
      this.kernel.subscribe(this.handled);
    }
    return this.handled;
  }

  /** Processes all events before `tick`. */
  advanceTo(tick: number): void {
    this.advance(Infinity, tick);
  }

  /**
   * Processes the next tick in which anything is due, if that is before `endTick`. Returns the first
   * tick that has not been processed.
   */
  advanceOneTick(endTick: number): number {
    const { kernel } = this;
    const next = kernel.skipTo(endTick - 1) ? endTick : kernel.now + 1;
    if (this.userCode === undefined && this.apps === undefined) kernel.advanceUnguarded(next - 1);
    else this.advanceTo(next);
    return next;
  }

  /**
   * Schedules a fault step. Its tick must not have been processed yet.
   * @param lane `plan` runs the step exactly as if it were the scenario's last, as a replay will
   */
  addFault(step: FaultStep, lane: FaultLane = 'faults'): void {
    for (const node of sparesOf([step])) this.deployment?.spares.add(node);
    this.faults.add(step, lane);
  }

  /** Schedules an operation. Its tick must not have been processed yet. */
  addOperation(step: OperationStep): void {
    this.parts.script.add(step, 'script');
  }

  /** Returns the warnings about the plug-ins' code that no earlier call has returned. */
  takeWarnings(): Error[] {
    return (this.monitors?.all ?? []).flatMap(({ plugin }) => plugin.messages.warnings.splice(0));
  }

  /** Returns the fault steps that have had no effect so far. */
  idleSteps(): IdleStep[] {
    return [...(this.schedule?.idle ?? []), ...this.faults.idleSteps()];
  }

  /** Returns the number and encoded size of the messages sent so far, by message kind. */
  sentByKind(): SentCount[] {
    const { net } = this.kernel;
    return this.parts.messages.kinds().map(({ name, number }) => ({
      kind: name,
      ...net.sentOf(number),
      byClients: net.sentByClients(number),
    }));
  }

  /** Returns the number of messages that each node has sent, starting with n1. */
  sentByNode(): number[] {
    return [...this.kernel.net.sentByNode];
  }

  /** Returns the CPU time that the nodes spent on messages which they never handled. */
  unfinishedServices(): UnfinishedService[] {
    const { cluster, durationTicks } = this.scenario;
    const end = this.kernel.isOver ? this.now + 1 : durationTicks;
    return allNodes(cluster.nodes).flatMap(
      (node) => this.kernel.cpuOf(node)?.unfinished(end) ?? [],
    );
  }

  /** Returns the run so far as plain data, without its events. */
  run(): RunRecord {
    const { commandsDropped, log, net } = this.kernel;
    const skipped = [...(this.monitors?.skipped ?? [])];
    return {
      version: RUN_VERSION,
      scenario: this.scenario,
      seed: this.seed,
      plan: {
        announcements: this.parts.timeline.announcements,
        operations: [...this.parts.script.resolved],
        faults: [...this.faults.resolved],
      },
      counts: {
        events: log.count,
        ...(this.kernel.isOver && { ticks: this.now + 1 }),
        commandsDropped,
        ...(skipped.length > 0 && { faultsSkipped: Object.fromEntries(skipped) }),
        network: { ...net.counts, dropped: { ...net.counts.dropped } },
      },
      fingerprint: log.fingerprint.toString(),
      checkPoints: [...log.fingerprint.checkPoints()],
    };
  }
}
