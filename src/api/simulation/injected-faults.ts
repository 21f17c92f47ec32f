/** Adds the fault steps that a test injects to the plan of its run. */

import { endingOf } from '../../application/faults/window-steps';
import { nodesIn } from '../../analysis/state/fault-steps';
import { InputError } from '../../common/input-error';
import { type Address, nodeName } from '../../host/base/address';
import type * as Reader from '../../scenario/formats/yaml/read-step';
import {
  type Action,
  actionOf,
  type FaultStep,
  type Target,
} from '../../scenario/model/fault-plan';
import { hasEffect, isHealable, kindOf, targetOf } from '../../scenario/model/fault-traits';
import { findRejectedOwnerChanges } from '../../scenario/validate/owner-changes';
import { CallSites } from './call-sites';
import type { RunState } from './run-state';

type NodeState = 'up' | 'down' | 'paused';

const RUNNING = ['up', 'paused'] as const;

/** The states in which a node can take a step, and its state afterward if the step changes that. */
const TRANSITIONS: Readonly<Record<string, { from: readonly NodeState[]; to?: NodeState }>> = {
  crash: { from: RUNNING, to: 'down' },
  leave: { from: ['up'], to: 'down' },
  stop: { from: RUNNING },
  start: { from: ['down'], to: 'up' },
  pause: { from: ['up'], to: 'paused' },
  resume: { from: ['paused'], to: 'up' },
  plant: { from: RUNNING },
  repair: { from: RUNNING },
};

export class InjectedFaults {
  readonly sites = new CallSites();
  /** By ID, in the order of injection. */
  readonly steps = new Map<string, FaultStep & { readonly at: number }>();
  /** The faults of links and loads that have not been healed, with the ticks at which they end by themselves. */
  private readonly healable = new Map<string, number>();
  /** What the steps of the current tick will do, once it runs. */
  private pending = { at: 0, states: new Map<Address, NodeState>(), planted: new Set<Address>() };

  constructor(private readonly run: RunState) {}

  /**
   * Runs a step, which has the syntax of a scenario file, in the current tick. Returns its ID.
   * @param call the method that the test called
   */
  inject(call: string, given: unknown): string {
    const { id, action } = this.read(call, given);
    this.run.requireFreeId(id);
    if ('heal' in action) return this.heal(action.heal, id).at(-1)!;
    return this.add(this.resolve(call, action), id);
  }

  /** Starts nodes, after crashing those that are running. */
  restart(value: object): void {
    const step = this.read('restart', { start: value }).action as Extract<
      Action,
      { start: Target }
    >;
    const nodes = this.select('restart', step.start, [...RUNNING, 'down']);
    const running = nodes.filter((node) => this.stateOf(node) !== 'down');
    if (running.length > 0) this.add(this.resolve('restart', { crash: { nodes: running } }));
    this.add(this.resolve('restart', { ...step, start: { nodes } }));
  }

  /** Ends a fault, or else all injected faults of links and loads. Returns the IDs of the new steps. */
  heal(named: string | undefined, chosenId?: string): string[] {
    const { run, healable } = this;
    run.requireRunning('heal');
    const own = [...healable].flatMap(([id, end]) => (end > run.now ? id : []));
    const listed = run.scenario.faults.filter((step) => isHealable(step)).map(({ id }) => id);
    const ids = named === undefined ? own : [...own, ...listed].filter((id) => id === named);
    for (const id of ids) healable.delete(id);
    if (ids.length > 0) return ids.map((heal) => this.add({ heal }, chosenId));
    const step = this.steps.get(named ?? '');
    if (step !== undefined && !isHealable(step))
      return [this.add(this.resolve('heal', this.endingOf(step)), chosenId)];
    throw new InputError('heal', `no such partition or other fault at tick ${run.now}`);
  }

  /** Returns the steps of the ticks from `first` to just before `end`. */
  stepsBetween(first: number, end: number) {
    return [...this.steps.values()].filter(({ at }) => at >= first && at < end);
  }

  /** Returns the state that a node has once the steps of the current tick have run. */
  stateOf(node: Address): NodeState {
    const { kernel } = this.run.application;
    const running = kernel.isPaused(node) ? 'paused' : 'up';
    return this.current.states.get(node) ?? (kernel.isUp(node) ? running : 'down');
  }

  /** Whether a step of the current tick has yet to plant a record on a node. */
  isPlanting(node: Address): boolean {
    return this.current.planted.has(node);
  }

  private get current() {
    const at = this.run.now;
    if (this.pending.at !== at) this.pending = { at, states: new Map(), planted: new Set() };
    return this.pending;
  }

  private read(call: string, given: unknown) {
    const { run } = this;
    run.requireRunning(call);
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- A static import would load zod for every scenario.
    const { readStep } = require('../../scenario/formats/yaml/read-step') as typeof Reader;
    const step = readStep(given, run.scenario, `${run.seed} ${run.nextStep}`, call);
    run.application.faults.targets.trackEvents(step.action, run.events);
    return step;
  }

  /** Selects the nodes of an action at once, so that later calls in this tick know their states. */
  private resolve(call: string, action: Action): Action {
    if (hasEffect(action, 'ring')) return this.resolveRingChange(action);
    if ('act' in action)
      return { ...action, to: { nodes: this.select(call, action.to ?? { random: 1 }, RUNNING) } };
    const kind = kindOf(action);
    const transition = TRANSITIONS[kind];
    if (transition === undefined) return action;
    const nodes = this.select(call, targetOf(action), transition.from);
    const { states, planted } = this.current;
    for (const node of nodes) {
      if (transition.to !== undefined) states.set(node, transition.to);
      if (kind === 'plant') planted.add(node);
    }
    return { ...action, [kind]: { nodes } };
  }

  /** @throws InputError if a scenario file with all steps so far would be rejected */
  private resolveRingChange(given: Action): Action {
    const { scenario, application, now } = this.run;
    // A production node that has already started did not wait for this step, so a replay must not.
    const hasStarted =
      'addOwner' in given &&
      [given.addOwner].flat().some((node) => application.kernel.bootOf(node) > 0);
    const action = hasStarted && application.deployment ? { ...given, spare: false } : given;
    const faults = [...scenario.faults, ...this.steps.values(), { id: '', at: now, ...action }];
    const rejected = findRejectedOwnerChanges({ ...scenario, faults }).find(
      ({ index, isAlways }) => isAlways && index === faults.length - 1,
    );
    if (rejected === undefined) return action;
    throw new InputError(rejected.action, rejected.problem);
  }

  /** Returns the nodes of a target whose state allows the call. */
  private select(call: string, target: Target, allowed: readonly NodeState[]): Address[] {
    const { run } = this;
    const isUp = (node: Address) => this.stateOf(node) !== 'down';
    const selected = run.application.faults.targets.select(target, run.nextStep, isUp);
    const nodes = selected.filter((node) => allowed.includes(this.stateOf(node)));
    if (nodes.length > 0) return nodes;
    const problems = selected.map((node) => {
      const state = this.stateOf(node);
      const isNotPaused = state === 'up' && allowed.includes('paused');
      return `${nodeName(node)} is ${isNotPaused ? 'not paused' : state}`;
    });
    const problem = problems.join(', ') || 'the target selects no node';
    const advice = run.now === 0 ? '; call settle() first, so that the nodes start' : '';
    throw new InputError(call, `${problem} at tick ${run.now}${advice}`);
  }

  private add(action: Action, chosenId?: string): string {
    const { run } = this;
    const step = { id: run.takeId(chosenId), at: run.now, ...action };
    run.application.addFault(step, 'plan');
    this.steps.set(step.id, step);
    this.sites.noteCaller(step.id);
    if (isHealable(step)) this.healable.set(step.id, run.now + (step.for ?? Infinity));
    return step.id;
  }

  /** Returns the action that undoes a fault of some nodes. */
  private endingOf(step: FaultStep): Action {
    const { faults, kernel } = this.run.application;
    const target = () => ({ nodes: nodesIn(targetOf(step)) });
    if ('pause' in step) return { resume: target() };
    if ('crash' in step || 'leave' in step || 'stop' in step) return { start: target() };
    const executed = faults.resolved.find(({ id }) => id === step.id) ?? step;
    const end = hasEffect(step, 'device') ? endingOf(step.id, executed, [], kernel) : undefined;
    if (end !== undefined) return actionOf(end);
    throw new InputError('heal', `this ${kindOf(step)} step has no lasting fault to end`);
  }
}
