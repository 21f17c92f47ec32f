/**
 * Applies a fault plan to a simulation, and records the tick and the target nodes of each step.
 *
 * A rolling restart, a list of ring changes and a fault that a test injects all become ordinary
 * steps, so checks, replays and the shrinker need no special case for them.
 */

import { omitUndefined } from '../../common/omit-undefined';
import {
  type Action,
  actionOf,
  type FaultStep,
  type ResolvedFault,
  type SeriesAction,
  type SingleAction,
  singleChangesOf,
} from '../../scenario/model/fault-plan';
import {
  type ActionWith,
  hasEffect,
  isSeries,
  kindOf,
  targetOf,
} from '../../scenario/model/fault-traits';
import type { Kernel } from '../../simulation/kernel';
import { AssumptionGuard } from './assumption-guard';
import { CommandSteps } from './command-steps';
import { HardwareSteps } from './hardware-steps';
import { idleReasonOf, type IdleStep, IdleSteps } from './idle-steps';
import { applyIncident } from './incidents';
import type { InjectorContext } from './injector-context';
import { ProcessSteps } from './process-steps';
import { RollingRestart } from './rolling-restart';
import type { SingleStep, StepOf } from './step-executor';
import { type FaultLane, type Occurrence, StepScheduler } from './step-scheduler';
import { TargetSelector } from './target-selector';
import { TrafficSteps } from './traffic-steps';
import { countedFrom } from './window-steps';

/** The kinds of step, except for series and the actions of an operator. */
type Kind = ReturnType<typeof kindOf<Exclude<SingleStep, ActionWith<'admin'>>>>;
type Handler<Step> = (step: Step, occurrence: Occurrence) => Action | undefined;
/** For each kind, the object with the method of that name. */
type Executors = { readonly [K in Kind]: Record<K, Handler<StepOf<K>>> };

export class FaultInjector {
  readonly resolved: ResolvedFault[] = [];
  readonly targets: TargetSelector;
  readonly commands: CommandSteps;
  readonly traffic: TrafficSteps;
  private readonly processes: ProcessSteps;
  private readonly executors: Executors;
  private readonly scheduler: StepScheduler;
  private readonly guard: AssumptionGuard;
  private readonly idle = new IdleSteps();
  private readonly rollingRestarts = new Map<FaultStep, RollingRestart>();

  constructor(
    private readonly kernel: Kernel,
    private readonly cluster: InjectorContext,
    plan: readonly FaultStep[],
  ) {
    this.scheduler = new StepScheduler(kernel, this.apply.bind(this));
    this.targets = new TargetSelector(kernel, cluster);
    this.guard = new AssumptionGuard(cluster.assumptions);
    const { scheduler, targets, guard, idle } = this;
    const tools = { kernel, cluster, scheduler, targets, guard, idle };
    this.commands = new CommandSteps(tools);
    this.traffic = new TrafficSteps(tools);
    this.processes = new ProcessSteps(tools);
    const { commands, traffic, processes } = this;
    const hardware = new HardwareSteps(tools, processes);
    this.executors = {
      crash: processes,
      start: processes,
      leave: processes,
      stop: processes,
      upgrade: processes,
      interrupt: processes,
      pause: processes,
      resume: processes,
      lose: traffic,
      partition: traffic,
      link: traffic,
      slow: traffic,
      surge: traffic,
      heal: traffic,
      clock: hardware,
      disk: hardware,
      addOwner: commands,
      removeOwner: commands,
      forceRemove: commands,
      plant: commands,
      repair: commands,
      burst: commands,
      act: commands,
    };
    for (const step of plan) this.add(step, 'plan');
  }

  /** Schedules an additional fault step, for the current tick or later. */
  add(step: FaultStep, lane: FaultLane): void {
    this.idle.add(step);
    this.targets.trackEvents(step);
    if (step.during === undefined) this.scheduler.queue(step, lane);
    else
      this.cluster.apps!.window.whenOpened((origin) => {
        const shifted = countedFrom(origin, step);
        this.idle.delete(step);
        this.idle.add(shifted);
        this.scheduler.queue(shifted, lane);
      });
  }

  /**
   * Returns the fault steps that have had no effect so far, or have not finished. Omits steps that
   * the injector added itself, such as the heal at the end of a partition.
   */
  idleSteps(): IdleStep[] {
    const steps = this.idle.list().filter(([step]) => !this.isMessageLost(step));
    const unfinished = [...this.rollingRestarts].flatMap(([{ id }, { progress }]): IdleStep[] =>
      progress === undefined ? [] : [{ id, why: progress, isUnfinished: true }],
    );
    return [...steps.map(([{ id }, why]) => ({ id, why })), ...unfinished];
  }

  private isMessageLost(step: FaultStep): boolean {
    if (!('lose' in step) || !('at' in step)) return false;
    const { from, to, order } = step.lose;
    return this.kernel.net.isLost(from, to, step.at, order);
  }

  private apply(occurrence: Occurrence): void {
    const { step, drawn } = occurrence;
    if (step.during && !this.cluster.apps!.window.isOpen) return;
    if (isSeries(drawn)) this.applySeries(drawn, occurrence);
    else if ('upgrade' in drawn && drawn.rolling === true)
      this.cluster.apps!.rolling.add(drawn, () => {
        this.applyNow({ ...occurrence, at: this.kernel.now });
      });
    else this.applyNow(occurrence);
  }

  /** Runs a step that stands for several. The plan lists only its parts, as `ID #1`, `ID #2` and so on. */
  private applySeries(series: SeriesAction, { id, step }: Occurrence): void {
    const { kernel, cluster } = this;
    const { during } = step;
    // Saved runs and shrunk scenarios list each part as an ordinary step at a fixed time.
    const runPart = (action: Action, index: number, notes: readonly string[] = []) => {
      const announce = notes.length === 0 ? step.announce : [...(step.announce ?? []), ...notes];
      const name = { id: `${id} #${index + 1}`, at: kernel.now };
      const part = { ...name, ...omitUndefined({ during, announce }), ...action };
      this.idle.add(part);
      return this.applyNow({ ...name, step: part, drawn: part })!;
    };
    if (!('rollingRestart' in series)) {
      this.idle.delete(step);
      // The ring queues the changes, and makes one at a time. Each part is scheduled on its own, as
      // in a replay, because a node may handle other events between two steps of one tick.
      for (const [i, change] of singleChangesOf(series).entries())
        kernel.at(kernel.now, 'plan', runPart.bind(undefined, change, i));
      return;
    }
    const isAllowed = () => during === undefined || cluster.apps!.window.isOpen;
    const restart = this.rollingRestarts.getOrInsertComputed(
      step,
      () => new RollingRestart({ ...cluster.restarted!, kernel, isAllowed }),
    );
    const hosts = this.targets.nodesOf(series.rollingRestart, step.id);
    this.idle.update(step, hosts.length > 0 ? undefined : 'no node to act on');
    restart.add(series, hosts, (action, index, notes) =>
      this.targets.nodesOf(targetOf(runPart(action, index, notes)), step.id),
    );
  }

  private applyNow(occurrence: Occurrence): SingleAction | undefined {
    const { id, at, step, drawn } = occurrence;
    const window = step.during && this.cluster.apps!.window;
    this.guard.beginStep();
    const action = this.execute(drawn as SingleStep, occurrence);
    const why = idleReasonOf(action);
    this.idle.update(step, why && this.guard.wasRuledOut ? 'it would break an assumption' : why);
    // The step was skipped, or is a heal that found no active fault, so there is nothing to record.
    if (action === undefined) return undefined;
    const { announce } = step;
    const details = announce === undefined ? {} : { announce };
    this.resolved.push({ id, at, ...action, ...details, rule: actionOf(drawn) });
    window?.whenClosed(
      this.processes.end.bind(this.processes, id, { ...actionOf(drawn), ...action } as Action),
    );
    return action;
  }

  /** Executes a fault step, and returns its action with each target replaced by a list of nodes. */
  private execute(step: SingleStep, occurrence: Occurrence): SingleAction | undefined {
    const { kernel, cluster, targets, processes } = this;
    if (hasEffect(step, 'admin'))
      return applyIncident(step, occurrence.id, {
        kernel,
        deployment: cluster.deployment!,
        nodesOf: (target) => targets.nodesOf(target, step.id),
        crash: processes.crashNode.bind(processes, occurrence.id),
      });
    const kind = kindOf(step);
    const executor = this.executors[kind] as Record<Kind, Handler<SingleStep>>;
    return executor[kind](step, occurrence) as SingleAction | undefined;
  }
}
