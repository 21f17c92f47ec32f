/**
 * Applies a fault plan to a simulation, and records the tick and the target nodes of each step.
 *
 * A rolling restart, a list of ring changes and a fault that a test injects all become ordinary
 * steps, so checks, replays and the shrinker need no special case for them. A plug-in's assumptions
 * are enforced only here, because the faults of generated, shrunk and replayed scenarios all pass
 * through the injector.
 */

import { type Address, allNodes, isClient, nodeName } from '../../host/base/address';
import { ObservedRing, type RingPlan } from '../../hash-table/ring/observed-ring';
import type { ForceCommand, RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import type { EventSink, EventView } from '../../host/base/events';
import type { History } from '../../history/history';
import { DISK_DELAYS } from '../../simulation/disk';
import { cutBetween, type LinkRule } from '../../simulation/network/links';
import { filterOf } from '../../simulation/network/message-filter';
import type { Stream } from '../../simulation/random';
import type { Kernel } from '../../simulation/kernel';
import { type FieldRange, isFraction, withNumbers } from '../../scenario/values/field-ranges';
import { type IdleReason, type IdleStep, idleReasonOf } from './idle-steps';
import type { Deployment } from '../simulated-server/deployment';
import type { FaultWindow } from './fault-window';
import type { StoreObserver } from '../store-observer';
import { BurstRunner } from '../workload/burst-runner';
import { DataSteps } from './data-steps';
import { MessageOperations } from './message-operations';
import { applyIncident } from './incidents';
import { countedFrom, endingOf } from './window-steps';
import { LinkChanges } from './link-changes';
import { LoadFactors, type Scalable } from './load-factors';
import { endOf, Pauses } from './pauses';
import { SHUTDOWN_TICKS } from '../../scenario/model/app-events';
import {
  type Action,
  actionOf,
  targetsOf,
  type FaultStep,
  type SeriesAction,
  type SingleAction,
  singleChangesOf,
  type ResolvedFault,
  type StepName,
  type StepWindow,
  type Target,
  type Trigger,
} from '../../scenario/model/fault-plan';
import { omitUndefined } from '../../common/omit-undefined';
import type { Faults } from '../../scenario/generated/validators';
import {
  type ActionWith,
  hasEffect,
  isSeries,
  kindOf,
  takesDown,
  targetOf,
} from '../../scenario/model/fault-traits';
import { nodesOf } from './targets';
import { kindsOfPattern, matchesPattern } from '../../scenario/model/event-pattern';
import type { ActionRunner } from '../../plugins/running/action-runner';
import type { ProposedFault } from '../../plugins/running/plugin-api';
import { type NodeFault, nodeFault } from '../../plugins/running/property-monitor';
import type { Interrupts } from './interrupts';
import type { RecentTraffic } from './recent-traffic';
import { type RestartedHosts, RollingRestart } from './rolling-restart';
import type { RollingUpgrade } from './rolling-upgrade';
import { isPreload } from '../../hash-table/messages/request-numbers';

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

const ALL_BYTES = [0, Number.MAX_SAFE_INTEGER] as const;

/**
 * Within a tick, the steps of the scenario (`plan`) precede those that arise during the run
 * (`faults`), such as the restart after a crash.
 */
export type FaultLane = 'plan' | 'faults';

type SingleStep = SingleAction & Trigger & StepName & StepWindow;
type StepOf<Kind extends keyof Faults> = Extract<SingleStep, Record<Kind, unknown>>;
type Handler = (step: FaultStep, occurrence: Occurrence) => SingleAction | undefined;

/** One execution of a fault step. A repeating step has several. */
interface Occurrence {
  /** The step's ID. For a repeating step, it includes the execution number, as in `cut #2`. */
  readonly id: string;
  readonly at: number;
  /** The step as written in the plan. */
  readonly step: FaultStep;
  /** The step with each range, such as `1ms..20ms`, replaced by a random value from that range. */
  readonly drawn: FaultStep;
}

/** A temporary fault, and whether it has affected any message, timer or disk operation. */
interface Change {
  readonly step: FaultStep;
  readonly wasEncountered: () => boolean;
}

/** Restarts after an injected disk failure. The nodes of a step share the count, which is in the ids. */
interface Restarts {
  /** Id of the step that made the disk fail. */
  readonly id: string;
  readonly restartAfter: number | undefined;
  count: number;
}

export class FaultInjector {
  readonly resolved: ResolvedFault[] = [];
  readonly data: DataSteps;
  /** The clients of the workload, if it has any. They are created after the injector. */
  clients: Scalable | undefined;
  /** Created by the first `burst` step. */
  bursts: BurstRunner | undefined;
  private readonly streams = new Map<string, Stream>();
  private readonly coordinators = new Map<string, Address>();
  /** For each event kind that a `nodeOf` target names, the node of its latest occurrence. */
  private readonly eventNodes = new Map<string, Address>();
  private readonly changes = new LinkChanges();
  private readonly loads = new LoadFactors();
  private readonly pauses = new Pauses((node) => {
    const steps = [...this.pauses.of(node)];
    this.kernel.net
      .waitsAt(node)
      ?.pauses.set(this.kernel.now, steps.length > 0 ? steps : undefined);
  });
  private readonly restarts = new Map<Address, Restarts>();
  private readonly rollingRestarts = new Map<FaultStep, RollingRestart>();
  private readonly ring: ObservedRing;
  private operations: MessageOperations | undefined;
  /** Fault steps that have had no effect so far, with the reasons. */
  private readonly idle = new Map<FaultStep, IdleReason>();
  /**
   * The pauses, link faults and disk faults that are not yet known to have affected any message,
   * timer or disk operation.
   */
  private readonly unencountered = new Map<string, Change>();
  /** Whether an assumption has ruled out any part of the step that is being executed. */
  private wasRuledOut = false;

  /**
   * Schedules the fault steps. Each step has its own random stream, so adding or removing one does
   * not change the random choices of the others.
   */
  constructor(
    private readonly kernel: Kernel,
    private readonly cluster: InjectorContext,
    plan: readonly FaultStep[],
  ) {
    kernel.subscribe({
      kinds: ['invoked'],
      on: ({ node, data }) => {
        if (!isPreload(data)) this.coordinators.set(data.key, node);
      },
    });
    this.data = new DataSteps(kernel, cluster.deployment, cluster.observer);
    this.ring = new ObservedRing(cluster.ring);
    kernel.subscribe({
      kinds: ['ringChanged'],
      on: ({ data }) => this.ring.onRingChanged(data),
    });
    kernel.subscribe({
      kinds: ['diskFailed'],
      on: ({ node, time }) => {
        this.onDiskFailed(node, time);
      },
    });
    for (const step of plan) this.add(step, 'plan');
  }

  /** Schedules an additional fault step, for the current tick or later. */
  add(step: FaultStep, lane: FaultLane): void {
    this.idle.set(step, 'it never came to it');
    this.trackEvents(step);
    if (step.during === undefined) this.queue(step, lane);
    else
      this.cluster.apps!.window.whenOpened((origin) => {
        const shifted = countedFrom(origin, step);
        this.idle.delete(step);
        this.idle.set(shifted, 'it never came to it');
        this.queue(shifted, lane);
      });
  }

  /**
   * Follows the events that the `nodeOf` targets of an action name.
   * @param past the events so far, if the run has begun
   */
  trackEvents(action: Action, past?: Pick<History, 'replayInto'>): void {
    const kinds = targetsOf(action).flatMap((target) => ('nodeOf' in target ? target.nodeOf : []));
    for (const kind of kinds) {
      if (this.eventNodes.has(kind)) continue;
      this.eventNodes.set(kind, 0);
      const pattern = { kind };
      const on = (event: EventView) => {
        if (matchesPattern(event, pattern)) this.eventNodes.set(kind, event.node);
      };
      const sink = { kinds: kindsOfPattern(pattern), on };
      past?.replayInto(sink);
      this.kernel.subscribe(sink);
    }
  }

  /** Returns the hosts that a target of the step `id` selects now, if `isUp` tells which ones run. */
  select(target: Target, id: string, isUp: (host: Address) => boolean): Address[] {
    const { nodes, apps } = this.cluster;
    const hosts = nodes === 0 || 'busiest' in target ? apps!.upServers() : allNodes(nodes);
    return this.nodesOf(target, id, hosts.filter(isUp));
  }

  /**
   * Returns the fault steps that have had no effect so far, or have not finished. Omits steps that
   * the injector added itself, such as the heal at the end of a partition.
   */
  idleSteps(): IdleStep[] {
    for (const id of [...this.unencountered.keys()]) this.pollChange(id);
    const steps = [...this.idle].filter(([step]) => !this.isMessageLost(step));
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

  private queue(step: FaultStep, lane: FaultLane = 'faults'): void {
    if ('at' in step) {
      this.schedule({ id: step.id, at: step.at, step, drawn: this.drawn(step) }, lane);
    } else if ('every' in step) {
      for (let at = step.first, n = 1; at <= step.last; n++) {
        const drawn = this.drawn(step);
        this.schedule({ id: `${step.id} #${n}`, at, step, drawn }, lane);
        at += drawn.every;
      }
    } else this.kernel.subscribe(this.trigger(step));
  }

  /** Returns the event listener that fires a fault step whenever its `when` pattern matches. */
  private trigger(step: Extract<FaultStep, { readonly when: unknown }>): EventSink {
    const { id, when, times, first = 0, last = Infinity } = step;
    let seen = 0;
    const on = (event: EventView) => {
      if (event.time < first || event.time > last) return;
      if (seen === times || !matchesPattern(event, when)) return;
      seen++;
      const drawn = this.drawn(step);
      this.schedule({ id: `${id} #${seen}`, at: event.time + drawn.after, step, drawn }, 'faults');
    };
    return { kinds: kindsOfPattern(when), on };
  }

  /** Replaces each range in the step, such as `1ms..20ms`, with a random value from that range. */
  private drawn<S extends FaultStep>(step: S): S {
    const { id, ranges } = step;
    return ranges === undefined ? step : withNumbers(step, ranges, (range) => this.draw(id, range));
  }

  private draw(id: string, range: FieldRange): number {
    const { field, low, high } = range;
    const stream = this.streamOf(`range ${field.join('.')} ${id}`);
    return isFraction(range) ? stream.between(low, high) : stream.integer(low, high);
  }

  private schedule(occurrence: Occurrence, lane: FaultLane): void {
    const { id, at, step } = occurrence;
    // Tell the network now which message to drop. Doing so at the step's tick would be too late,
    // because nodes send their messages before that tick's faults are applied.
    if ('lose' in step) this.kernel.net.lose(step.lose.from, step.lose.to, at, step.lose.order, id);
    this.kernel.at(at, lane, () => {
      this.apply(occurrence);
    });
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
      this.idle.set(part, 'it never came to it');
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
    const restart =
      this.rollingRestarts.get(step) ??
      new RollingRestart({ ...cluster.restarted!, kernel, isAllowed });
    this.rollingRestarts.set(step, restart);
    const hosts = this.nodesOf(series.rollingRestart, step.id);
    if (hosts.length > 0) this.idle.delete(step);
    else if (this.idle.has(step)) this.idle.set(step, 'no node to act on');
    restart.add(series, hosts, (action, index, notes) =>
      this.nodesOf(targetOf(runPart(action, index, notes)), step.id),
    );
  }

  private applyNow(occurrence: Occurrence): SingleAction | undefined {
    const { id, at, step, drawn } = occurrence;
    const window = step.during && this.cluster.apps!.window;
    this.wasRuledOut = false;
    const action = this.execute(drawn as SingleStep, occurrence);
    this.updateIdleSteps(step, action);
    // The step was skipped, or is a heal that found no active fault, so there is nothing to record.
    if (action === undefined) return undefined;
    const { announce } = step;
    const details = announce === undefined ? {} : { announce };
    this.resolved.push({ id, at, ...action, ...details, rule: actionOf(drawn) });
    window?.whenClosed(this.end.bind(this, id, { ...actionOf(drawn), ...action } as Action));
    return action;
  }

  /** Ends what is left of the fault of a step with `during: faults`. */
  private end(id: string, action: Action): void {
    const { kernel, pauses } = this;
    if ('interrupt' in action) this.cluster.interrupts!.deliver(id);
    const paused = [...kernel.upNodes(), ...this.cluster.apps!.machines].filter((node) =>
      pauses.holds(node, id),
    );
    const step = endingOf(id, action, paused, kernel);
    if (step !== undefined) this.apply({ id: step.id, at: step.at, step, drawn: step });
  }

  /**
   * Updates the list of fault steps that have had no effect. A repeating step is removed from the
   * list as soon as one of its executions has an effect.
   */
  private updateIdleSteps(step: FaultStep, action: Action | undefined): void {
    const why = idleReasonOf(action);
    if (why === undefined) this.idle.delete(step);
    else if (this.idle.has(step))
      this.idle.set(step, this.wasRuledOut ? 'it would break an assumption' : why);
  }

  private allows(fault: ProposedFault): boolean {
    const isAllowed = this.cluster.assumptions?.allows(fault) !== false;
    this.wasRuledOut ||= !isAllowed;
    return isAllowed;
  }

  /**
   * Returns the nodes on which the assumptions allow a fault. It is injected on each of them before
   * the next is considered, because two failures can break an assumption that neither breaks alone.
   */
  private allowed(kind: NodeFault['kind'], nodes: Address[], inject?: (node: Address) => void) {
    return nodes.filter((node) => {
      if (!isClient(node) && !this.allows(nodeFault(kind, node))) return false;
      inject?.(node);
      return true;
    });
  }

  /**
   * Watches a temporary fault, to find out whether it affects any message, timer or disk operation.
   */
  private watchChange(id: string, { step }: Occurrence, wasEncountered: () => boolean): void {
    if (this.idle.has(step)) this.unencountered.set(id, { step, wasEncountered });
  }

  private pollChange(id: string): void {
    const change = this.unencountered.get(id);
    if (change?.wasEncountered() !== true) return;
    this.idle.delete(change.step);
    this.unencountered.delete(id);
  }

  /** Executes a fault step, and returns its action with each target replaced by a list of nodes. */
  private execute(step: SingleStep, occurrence: Occurrence): SingleAction | undefined {
    // Each kind has a method with its name, except for the actions of an operator.
    if (!hasEffect(step, 'admin')) return (this[kindOf(step)] as Handler)(step, occurrence);
    return applyIncident(step, occurrence.id, {
      kernel: this.kernel,
      deployment: this.cluster.deployment!,
      nodesOf: (target) => this.nodesOf(target, step.id),
      crash: this.crashNode.bind(this, occurrence.id),
    });
  }

  /** The network has known of the loss since the step was scheduled. */
  private lose({ lose }: StepOf<'lose'>): Action {
    return { lose };
  }

  private addOwner(step: StepOf<'addOwner'>): Action {
    const { addOwner: member, replaces } = step;
    const command: RingCommand =
      replaces === undefined
        ? { kind: 'addOwner', member }
        : { kind: 'replaceOwner', member, replaced: replaces };
    const sent = this.sendRingCommand(step, command);
    return { addOwner: member, ...omitUndefined({ replaces, spare: step.spare }), ...sent };
  }

  private removeOwner(step: StepOf<'removeOwner'>): Action {
    const { removeOwner: member } = step;
    return { removeOwner: member, ...this.sendRingCommand(step, { kind: 'removeOwner', member }) };
  }

  private forceRemove(step: StepOf<'forceRemove'>): Action {
    const members = this.nodesOf(step.forceRemove, step.id);
    const sent =
      members.length === 0 ? {} : this.sendRingCommand(step, { kind: 'forceRemove', members });
    return { forceRemove: { nodes: members }, ...sent };
  }

  /** Records that a step ends a node's current boot. */
  private blameExit(id: string, node: Address): void {
    this.kernel.net.waitsAt(node)?.exits.set(this.kernel.bootOf(node), id);
  }

  private crashNode(id: string, node: Address, unsynced?: StepOf<'crash'>['unsynced']): void {
    this.blameExit(id, node);
    for (const pause of this.pauses.of(node)) this.pollChange(pause);
    this.kernel.crash(node, unsynced);
    this.pauses.forget(node);
  }

  private crash(step: StepOf<'crash'>, { id, at }: Occurrence): Action {
    const { restartAfter, wipe, unsynced } = step;
    const up = this.nodesOf(step.crash, step.id).filter((node) => this.kernel.isUp(node));
    const nodes = this.allowed('crash', up, (node) => {
      if (restartAfter !== undefined) this.cluster.apps?.leaveRestartToStep(node);
      this.crashNode(id, node, unsynced);
      this.announce(step);
    });
    const wiped = wipe === undefined ? {} : { wipe };
    const lost = unsynced === undefined ? {} : { unsynced };
    if (restartAfter !== undefined) {
      this.queue({ id: `${id} restart`, at: at + restartAfter, start: { nodes }, ...wiped });
      return { crash: { nodes }, ...lost };
    }
    // Wipe the disks now, so that a later `start` step finds them empty.
    if (wipe === true) for (const node of nodes) this.kernel.wipe(node);
    return { crash: { nodes }, ...wiped, ...lost };
  }

  private start({ start, wipe, id }: StepOf<'start'>): Action {
    const nodes = this.nodesOf(start, id).filter((node) => !this.kernel.isUp(node));
    for (const node of nodes) {
      if (wipe === true) this.kernel.wipe(node);
      this.kernel.start(node);
    }
    return { start: { nodes }, ...(wipe === undefined ? {} : { wipe }) };
  }

  private leave(step: StepOf<'leave'>, { id, at }: Occurrence): Action {
    const { kernel } = this;
    const { restartAfter } = step;
    const all = this.nodesOf(step.leave, step.id);
    const running = all.filter((node) => kernel.isUp(node) && !kernel.isPaused(node));
    const nodes = this.allowed('leave', running, (node) => {
      this.blameExit(id, node);
      if (isClient(node)) {
        kernel.changed(node, id, 'SIGTERM', { fault: 'stop' });
        if (restartAfter === undefined) this.cluster.apps!.terminate(node);
        else this.cluster.apps!.restart(node, restartAfter);
      } else kernel.leave(node);
      this.announce(step);
    });
    if (restartAfter === undefined || nodes.length === 0) return { leave: { nodes } };
    // An app takes its own time to exit, so its supervisor restarts it, and no step does.
    if (nodes.some(isClient)) return { leave: { nodes }, restartAfter };
    this.queue({ id: `${id} restart`, at: at + restartAfter, start: { nodes } });
    return { leave: { nodes } };
  }

  private stop(step: StepOf<'stop'>, { id }: Occurrence): Action {
    const { kernel } = this;
    const { restartAfter } = step;
    const nodes = this.nodesOf(step.stop, step.id).filter((node) => kernel.isUp(node));
    for (const node of nodes) {
      this.blameExit(id, node);
      kernel.changed(node, id, 'SIGTERM', { fault: 'stop' });
      this.announce(step);
      // Each node takes its own time to exit.
      const restart = `${id}${nodes.length === 1 ? '' : ` #${node}`} restart`;
      this.cluster.deployment!.stop(node, () => {
        if (restartAfter !== undefined)
          this.queue({ id: restart, at: kernel.now + restartAfter, start: { nodes: [node] } });
      });
    }
    return { stop: { nodes } };
  }

  private upgrade(step: StepOf<'upgrade'>, { id }: Occurrence): Action {
    const { kernel } = this;
    const apps = this.cluster.apps!;
    // A selector chooses among the servers that still run the old version.
    const old = apps.machines.filter((machine) => apps.canUpgrade(machine));
    const nodes = this.nodesOf(step.upgrade, step.id, old).filter((node) => old.includes(node));
    for (const node of nodes) {
      const boot = kernel.bootOf(node);
      if (kernel.isUp(node)) this.blameExit(id, node);
      kernel.changed(node, id, 'upgrade');
      apps.upgrade(node, step.restartAfter ?? 0);
      if (!kernel.isUp(node)) kernel.start(node);
      kernel.at(kernel.now + SHUTDOWN_TICKS, 'faults', () => {
        if (kernel.isUp(node) && kernel.bootOf(node) === boot) this.crashNode(id, node);
      });
    }
    return { upgrade: { nodes }, ...omitUndefined({ restartAfter: step.restartAfter }) };
  }

  private plant(step: StepOf<'plant'>, { id }: Occurrence): Action {
    const { key, value, tombstone } = step;
    const nodes = this.data.plant(id, step, this.nodesOf(step.plant, step.id));
    return { plant: { nodes }, ...omitUndefined({ key, value, tombstone }) };
  }

  private repair(step: StepOf<'repair'>, { id }: Occurrence): Action {
    return { repair: { nodes: this.data.repair(id, this.nodesOf(step.repair, step.id)) } };
  }

  private burst(step: StepOf<'burst'>): Action {
    this.bursts ??= new BurstRunner(this.kernel, this.cluster.deployment!);
    this.bursts.begin(step);
    return actionOf(step);
  }

  private act({ act, to = { random: 1 }, value, id }: StepOf<'act'>): Action {
    const actions = this.cluster.actions!;
    const nodes = this.nodesOf(to, id).filter((node) => actions.ready.has(node));
    const values = nodes.map((node) => {
      const action = actions.next(act, value);
      this.kernel.act(node, action, actions.ready.get(node)!.bind(undefined, action));
      return action.value;
    });
    // A recorded value stays the same when shrinking removes earlier actions.
    return {
      act,
      to: { nodes },
      ...omitUndefined({ value: values.length === 1 ? values[0] : value }),
    };
  }

  /** Arms the step. Its effects add no steps to the plan, because a replay arms it again. */
  private interrupt(step: StepOf<'interrupt'>, occurrence: Occurrence): Action {
    const { id } = occurrence;
    const { kernel, pauses } = this;
    const window = step.during && this.cluster.apps!.window;
    this.cluster.interrupts!.arm({
      id,
      step,
      isActive: () => window?.isOpen !== false,
      onHit: () => {
        this.idle.delete(occurrence.step);
        window?.whenClosed(this.end.bind(this, id, actionOf(step)));
      },
      pause: (machine) => {
        for (const node of pauses.begin(id, [machine])) kernel.pause(node);
        kernel.at(kernel.now + step.for!, 'application', () => {
          for (const node of pauses.end([machine], id)) kernel.resume(node);
        });
      },
    });
    return actionOf(step);
  }

  private pause(step: StepOf<'pause'>, occurrence: Occurrence): Action {
    const { id, at } = occurrence;
    const { kernel } = this;
    const up = this.nodesOf(step.pause, step.id).filter((node) => kernel.isUp(node));
    const nodes = this.allowed('pause', up);
    for (const node of this.pauses.begin(id, nodes)) kernel.pause(node);
    this.watchChange(id, occurrence, () => nodes.some((node) => kernel.hasDeferredEvents(node)));
    if (step.for !== undefined) {
      this.queue({ id: endOf(id), at: at + step.for, resume: { nodes } });
    }
    return { pause: { nodes } };
  }

  private resume({ resume, id }: StepOf<'resume'>, occurrence: Occurrence): Action {
    const pause = this.pauses.endedBy(occurrence.id);
    const nodes = this.nodesOf(resume, id).filter((node) => this.pauses.holds(node, pause));
    for (const node of nodes) for (const held of this.pauses.of(node)) this.pollChange(held);
    for (const node of this.pauses.end(nodes, pause)) this.kernel.resume(node);
    return { resume: { nodes } };
  }

  private partition(step: StepOf<'partition'>, occurrence: Occurrence): Action | undefined {
    const { oneWay = false } = step;
    const taken = new Set<Address>();
    // If several sides of the partition select the same node, assign the node to the first of them.
    const groups = step.partition.map((target) => {
      const group = this.nodesOf(target, step.id).filter((node) => !taken.has(node));
      for (const node of group) taken.add(node);
      return group;
    });
    const names = groups.map((group) => group.map(nodeName));
    if (!this.allows({ kind: 'partition', groups: names })) return undefined;
    const text = names.map((group) => group.join(' ')).join(' | ');
    this.changeLinks(
      cutBetween(groups, oneWay),
      step,
      occurrence,
      `${oneWay ? 'one way ' : ''}cut ${text}`,
    );
    const partition = groups.map((nodes) => ({ nodes }));
    return { partition, ...(step.oneWay === undefined ? {} : { oneWay }) };
  }

  private link(step: StepOf<'link'>, occurrence: Occurrence): Action | undefined {
    const { link, from, to, id } = step;
    const senders = from === undefined ? undefined : this.nodesOf(from, id);
    const receivers = to === undefined ? undefined : this.nodesOf(to, id);
    const ends = { from: senders?.map(nodeName), to: receivers?.map(nodeName) };
    if (!this.allows({ kind: 'link', ...ends })) return undefined;
    if (step.operations !== undefined) this.operations ??= MessageOperations.attachTo(this.kernel);
    const filter = filterOf(step);
    const rule: LinkRule = { ...link, from: senders ?? 'all', to: receivers ?? 'all', ...filter };
    this.changeLinks([rule], step, occurrence, `links ${JSON.stringify(rule)}`);
    return {
      link,
      ...(senders === undefined ? {} : { from: { nodes: senders } }),
      ...(receivers === undefined ? {} : { to: { nodes: receivers } }),
      ...filter,
    };
  }

  private changeLinks(
    rules: readonly LinkRule[],
    step: FaultStep & { readonly for?: number },
    occurrence: Occurrence,
    text: string,
  ): void {
    const names = rules.map((_, i) => `${occurrence.id} / ${i + 1}`);
    const { net } = this.kernel;
    for (const [i, rule] of rules.entries()) {
      const name = names[i]!;
      net.addRule(name, { ...rule, step: occurrence.id });
      this.watchChange(name, occurrence, () => net.hasMatched(name));
    }
    this.beginHealable(names, step.for, occurrence, text);
  }

  private slow(step: StepOf<'slow'>, occurrence: Occurrence): Action {
    const { factor } = step;
    const nodes = this.nodesOf(step.slow, step.id).filter((node) => !isClient(node));
    const cpus = nodes.map((node) => this.kernel.cpuOf(node)!);
    this.watchChange(occurrence.id, occurrence, this.loads.add(occurrence.id, factor, cpus));
    const text = `slow ${nodes.map(nodeName).join(' ')} by ${factor}`;
    this.beginHealable([occurrence.id], step.for, occurrence, text);
    return { slow: { nodes }, factor };
  }

  private surge(step: StepOf<'surge'>, occurrence: Occurrence): Action {
    const { id } = occurrence;
    const { surge } = step;
    this.watchChange(id, occurrence, this.loads.add(id, surge, [this.clients!]));
    this.beginHealable([id], step.for, occurrence, `surge by ${surge}`);
    return { surge };
  }

  /** Records a fault that lasts for `ticks`, or until a `heal` step removes its named rules. */
  private beginHealable(
    names: string[],
    ticks: number | undefined,
    { id, at }: Occurrence,
    text: string,
  ): void {
    this.changes.add(id, names);
    this.kernel.changed(0, id, text);
    if (ticks !== undefined) this.queue({ id: `${id} heal`, at: at + ticks, heal: id });
  }

  private heal({ heal }: StepOf<'heal'>, { id }: Occurrence): Action | undefined {
    const rules = this.changes.end(heal);
    if (rules.length === 0) return undefined;
    for (const rule of rules) {
      this.pollChange(rule);
      this.unencountered.delete(rule);
      if (!this.loads.remove(rule)) this.kernel.net.removeRule(rule);
    }
    this.kernel.changed(0, id, `heal ${heal}`);
    return { heal };
  }

  private clock(step: StepOf<'clock'>, { id }: Occurrence): Action {
    const { driftPpm, stepTicks } = step;
    const nodes = this.nodesOf(step.clock, step.id);
    const change = omitUndefined({ driftPpm, stepTicks });
    for (const node of nodes) {
      const { clock } = this.kernel.machineOf(node);
      if (driftPpm !== undefined) clock.drift(driftPpm, this.kernel.now);
      if (stepTicks !== undefined) clock.step(stepTicks);
      this.kernel.changed(node, id, `clock ${JSON.stringify(change)}`, {
        fault: 'clock',
        ...change,
      });
    }
    return { clock: { nodes }, ...change };
  }

  private disk(step: StepOf<'disk'>, occurrence: Occurrence): Action {
    const { id } = occurrence;
    const { slowTicks, slowSyncTicks, stallTicks, fails, full, rot, bytes, restartAfter } = step;
    const all = this.nodesOf(step.disk, step.id);
    const named = takesDown(step) || full === true ? this.allowed('disk-error', all) : all;
    const effect = omitUndefined({ slowTicks, slowSyncTicks, stallTicks, fails, full, rot });
    const change = { ...effect, ...omitUndefined({ bytes }) };
    // Flips a random bit in the byte range, unless the file is missing or ends before that range.
    const flipBit = (node: Address) => this.kernel.rot(node, rot!, bytes ?? ALL_BYTES);
    const offsets = new Map(rot === undefined ? [] : named.map((node) => [node, flipBit(node)]));
    const others = [slowTicks, slowSyncTicks, stallTicks, fails, full];
    const isChanged = rot === undefined || others.some((each) => each !== undefined);
    const nodes = named.filter((node) => isChanged || offsets.get(node) !== undefined);
    const restarts = { id, restartAfter, count: 0 };
    for (const node of nodes) {
      const { disk } = this.kernel.machineOf(node);
      disk.slowTicks = slowTicks ?? disk.slowTicks;
      disk.slowSyncTicks = slowSyncTicks ?? disk.slowSyncTicks;
      disk.stallTicks = stallTicks ?? disk.stallTicks;
      for (const delay of DISK_DELAYS)
        if (step[delay] !== undefined) this.kernel.net.waitsAt(node)?.diskSteps.set(delay, id);
      disk.errors = fails ?? disk.errors;
      disk.isFull = full ?? disk.isFull;
      if ((fails ?? restartAfter) !== undefined) this.restarts.set(node, restarts);
      const details = { ...change, offset: offsets.get(node) };
      this.kernel.changed(node, id, `disk ${JSON.stringify(details)}`, {
        fault: 'disk',
        ...effect,
      });
      const { performed } = disk;
      this.watchChange(`${id} of ${nodeName(node)}`, occurrence, () => disk.performed > performed);
    }
    return { disk: { nodes }, ...change };
  }

  private onDiskFailed(node: Address, time: number): void {
    const restarts = this.restarts.get(node);
    if (restarts !== undefined) this.blameExit(restarts.id, node);
    if (restarts?.restartAfter === undefined) return;
    const count = ++restarts.count;
    const id = `${restarts.id}${count === 1 ? '' : ` #${count}`} restart`;
    this.queue({ id, at: time + restarts.restartAfter, start: { nodes: [node] } });
  }

  /**
   * Sends a ring change command to the node that the step names, or else to the first live ring
   * owner. Returns the receiving node, if one is up.
   */
  private sendRingCommand(
    step: ActionWith<'ring'>,
    command: RingCommand | ForceCommand,
  ): { readonly by?: Address } {
    const { kernel, ring } = this;
    const owners = ring.current.owners.map(({ address }) => address).sort((a, b) => a - b);
    const by = [...(step.by === undefined ? owners : [step.by])].find((node) => kernel.isUp(node));
    if (by === undefined) return {};
    kernel.command(by, command);
    return { by };
  }

  private nodesOf(target: Target, id: string, candidates?: Address[]): Address[] {
    const { kernel, coordinators } = this;
    const { nodes, introducers, apps } = this.cluster;
    const up = candidates ?? (nodes === 0 ? apps!.upServers() : kernel.upNodes());
    return nodesOf(target, {
      nodes,
      introducers,
      up,
      coordinators,
      eventNodes: this.eventNodes,
      servers: () =>
        apps!.traffic.rank(
          apps!.upServers().filter((each) => candidates?.includes(each) !== false),
        ),
      ring: () => this.ringOf(up),
      ownReplicasOf: (key) => this.cluster.observer?.replicasOf(key),
      stream: () => this.streamOf(`fault ${id}`),
    });
  }

  private ringOf(up: readonly Address[]): TokenRing {
    this.ring.onUp(up);
    return this.ring.current;
  }

  private streamOf(name: string): Stream {
    const stream = this.streams.get(name) ?? this.kernel.random.stream(name);
    this.streams.set(name, stream);
    return stream;
  }

  private announce({ announce }: FaultStep): void {
    for (const line of announce ?? []) this.kernel.note(0, line);
  }
}
