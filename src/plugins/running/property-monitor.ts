/** Evaluates a plug-in's properties and assumptions. All nodes of a run share one monitor. */

import { type Address, nodeName, type NodeName } from '../../host/base/address';
import type { Tracer } from '../../runtime/machine/system-calls';
import type { EventSink } from '../../host/base/events';
import type { Host } from '../../host/host';
import type { ViewStore } from '../../membership/core/membership-protocol';
import type { SimulatedDisk } from '../../simulation/disk';
import { ActionRunner } from './action-runner';
import type { AdaptedPlugin } from './adapted-plugin';
import { BlindProperties } from './blind-properties';
import type { RecordedPropertyChange, RecordedViolation } from '../../node/custom-store-events';
import type { Assumption, PluginNode, Property, ProposedFault, RunContext } from './plugin-api';
import { SharedCalls } from './shared-calls';
import type { Lan } from '../../runtime/machine/lan';

export type NodeFault = Extract<ProposedFault, { readonly address: Address }>;

export function nodeFault(kind: NodeFault['kind'], address: Address): NodeFault {
  return { kind, node: nodeName(address), address };
}

/** A subscriber that also needs the plug-ins of a live run. It gets them before any node starts. */
export interface PluginSink extends EventSink {
  watch?(monitor: PropertyMonitor): void;
  /** Gets the system calls of plug-ins and apps. */
  readonly tracer?: Tracer;
}

/** A map would have to hash a new string after every handler. */
const NAMES: NodeName[] = [];

export class PropertyMonitor implements ViewStore {
  readonly calls = new SharedCalls();
  /** Hosts set this whenever the plug-in reads a clock. */
  hasReadClock = false;
  /** Whether the passing of time alone could change the results of the latest `sample`. */
  dependsOnTime = false;
  /** A node that has gone down since the invariants were last evaluated. */
  lostNode: Address | undefined;
  /** The `sometimes` properties that have not held yet. */
  readonly unreached: Map<string, Property>;
  onReached: ((name: string) => void) | undefined;
  onTimerSet: ((delayTicks: number) => void) | undefined;
  /** Called after each handler of a node, with its name. */
  onHandled: ((node: Address, handler: string) => void) | undefined;
  /** Called with each new state, after the invariants have seen it. */
  onUpdate: ((states: ReadonlyMap<NodeName, unknown>, run: RunContext) => void) | undefined;
  /** Undefined if the plug-in has no actions. */
  readonly actions: ActionRunner | undefined;
  /** The network of an async plug-in in the simulator. */
  lan: Lan | undefined;
  /** Replaces the plug-in's `create`, to observe its handlers. */
  create: AdaptedPlugin['create'] | undefined;
  /** Undefined unless `watchReads` was called. */
  blind: BlindProperties | undefined;
  private readonly states = new Map<NodeName, unknown>();
  /** The nodes whose latest `inspect` read a clock. Any other state changes only in a handler. */
  private readonly timed = new Map<Address, PluginNode>();
  private readonly byAddress = new Map<Address, unknown>();
  /** The invariants that have held so far. Only the first violation of each is reported. */
  private readonly holding: Map<string, Property>;
  /** The latest result of each eventual property. */
  private readonly sampled = new Map<string, true | string>();
  private readonly eventually: ReadonlyMap<string, Property>;
  private readonly assumptions: ReadonlyMap<string, Assumption>;
  private memory: unknown;
  private watched: RunContext | undefined;
  /** Whether the latest evaluation of an invariant without a memory read `run.now`. */
  private hasTimedInvariant = false;
  private hasReadMemory = false;
  /** An invariant with a memory may log each evaluation with its time, so it is not polled. */
  private readonly withMemory = new Set<string>();

  constructor(
    readonly plugin: AdaptedPlugin,
    readonly options: object,
    readonly run: Pick<RunContext, 'now' | 'faults'> & {
      readonly tickMicros?: number | undefined;
      readonly schedule?: { hostFor?(host: Host): Host } | undefined;
      diskOf?(node: Address): SimulatedDisk;
      afterUpdate?(monitor: PropertyMonitor, node: Address, state: unknown): void;
    },
  ) {
    this.holding = plugin.invariants(options);
    this.eventually = plugin.eventually(options);
    this.unreached = plugin.sometimes(options);
    this.assumptions = plugin.assumptions(options);
    this.actions = plugin.actions.size > 0 ? new ActionRunner() : undefined;
  }

  watchReads(): void {
    this.blind = new BlindProperties();
    this.blind.add('invariants', this.holding);
    this.blind.add('eventually', this.eventually);
    this.blind.add('sometimes', this.unreached);
  }

  /** A schedule can take over the plug-in's messages, timers and syncs. */
  hostFor(host: Host): Host {
    return this.run.schedule?.hostFor?.(host) ?? host;
  }

  discardView(node: Address): void {
    if (this.states.delete(nodeName(node))) this.lostNode = node;
    this.byAddress.delete(node);
    this.actions?.ready.delete(node);
    this.timed.delete(node);
  }

  /** Returns the invariants that a node's new state violates. */
  update(address: Address, node: PluginNode): RecordedViolation[] {
    const dueNow = this.holding.size + this.unreached.size;
    const isTraced = this.blind?.isDone === false;
    if (dueNow + this.eventually.size + this.assumptions.size === 0 && !isTraced) return [];
    this.inspect(address, node);
    if (dueNow > 0) this.refresh(address);
    const violations = this.check();
    const state = this.byAddress.get(address);
    if (isTraced) this.blind!.trace(this.states, this.context(), state);
    this.run.afterUpdate?.(this, address, state);
    return violations;
  }

  /** Whether time or a crash could violate an invariant, or reach a `sometimes` property. */
  get needsRecheck(): boolean {
    const isTimed = this.timed.size > 0 || this.hasTimedInvariant;
    const mayChange = isTimed || this.lostNode !== undefined;
    return mayChange && this.states.size > 0 && this.holding.size + this.unreached.size > 0;
  }

  /** Returns the invariants that time or a crash has violated. */
  recheck(): RecordedViolation[] {
    this.refresh();
    return this.check(this.timed.size === 0 && this.lostNode === undefined);
  }

  /** Returns a running node's state, and calls `inspect` only if `update` has not kept its result. */
  stateOf(address: Address, node: PluginNode): unknown {
    return (this.timed.has(address) ? undefined : this.byAddress.get(address)) ?? node.inspect?.();
  }

  /** Returns the states that depend on a clock, as of their latest `inspect`, or else all. */
  timedStates(): ReadonlyMap<Address, unknown> {
    if (this.timed.size === 0) return this.byAddress;
    return new Map(Array.from(this.timed.keys(), (node) => [node, this.byAddress.get(node)]));
  }

  /**
   * Returns the eventual properties whose result differs from the one last returned.
   * @param ignoresDetail whether to omit a violation of which only the description has changed
   */
  sample(ignoresDetail: boolean): RecordedPropertyChange[] {
    if (this.states.size === 0 || this.eventually.size === 0) return [];
    this.refresh();
    this.hasReadClock = this.timed.size > 0;
    const changes: RecordedPropertyChange[] = [];
    const context = this.watchedContext();
    for (const [name, property] of this.eventually) {
      const result = this.evaluate('property', name, property, context);
      const previous = this.sampled.get(name);
      const holds = result === true;
      if (result === previous || (ignoresDetail && !holds && typeof previous === 'string'))
        continue;
      this.sampled.set(name, result);
      changes.push({ kind: 'propertyChanged', name, holds, detail: holds ? '' : result });
    }
    this.dependsOnTime = this.hasReadClock;
    return changes;
  }

  /** Returns the name of the first assumption that a fault would break. */
  brokenBy(fault: ProposedFault): string | undefined {
    if (this.assumptions.size > 0) this.refresh();
    for (const [name, assumption] of this.assumptions) {
      const result: unknown = assumption(fault, this.states, this.context());
      if (result === false) return name;
      if (result !== true) throw new TypeError(`the assumption ${name} must return true or false`);
    }
    return undefined;
  }

  private check(hasOnlyTimePassed = false): RecordedViolation[] {
    const violations: RecordedViolation[] = [];
    this.lostNode = undefined;
    this.hasTimedInvariant = false;
    for (const [name, invariant] of this.holding) {
      if (hasOnlyTimePassed && this.withMemory.has(name)) continue;
      this.hasReadClock = this.hasReadMemory = false;
      const detail = this.evaluate('invariant', name, invariant, this.watchedContext());
      this.noteReads(name);
      if (detail === true) continue;
      this.holding.delete(name);
      violations.push({ kind: 'invariantViolated', name, detail });
    }
    if (this.unreached.size > 0) this.reportReached();
    this.onUpdate?.(this.states, this.context());
    return violations;
  }

  private noteReads(invariant: string): void {
    if (this.hasReadMemory) this.withMemory.add(invariant);
    this.hasTimedInvariant ||= this.hasReadClock && !this.withMemory.has(invariant);
  }

  private reportReached(): void {
    for (const [name, property] of this.unreached) {
      if (this.evaluate('property', name, property) !== true) continue;
      this.unreached.delete(name);
      this.onReached?.(name);
    }
  }

  private inspect(address: Address, node: PluginNode): void {
    if (typeof node.inspect !== 'function')
      throw new TypeError(`a ${this.plugin.kind} with properties needs an inspect method`);
    this.hasReadClock = false;
    const state = node.inspect();
    if (this.hasReadClock as boolean) this.timed.set(address, node);
    else if (this.timed.size > 0) this.timed.delete(address);
    this.states.set((NAMES[address] ??= nodeName(address)), state);
    this.byAddress.set(address, state);
  }

  /** Brings the states that depend on a clock up to date. */
  private refresh(except?: Address): void {
    if (this.timed.size === 0) return;
    for (const [address, node] of this.timed) if (address !== except) this.inspect(address, node);
  }

  private evaluate(
    noun: string,
    name: string,
    property: Property,
    context = this.context(),
  ): true | string {
    const result: unknown = property(this.states, context);
    if (typeof result === 'boolean' || typeof result === 'string') return result || '';
    throw new TypeError(`the ${noun} ${name} must return true, false or a description`);
  }

  private context(): RunContext {
    const { run, options, byAddress } = this;
    this.memory ??= this.plugin.memory();
    return { now: run.now, faults: run.faults, options, byAddress, memory: this.memory };
  }

  /** Returns a context that notices reads of `memory`, and of `now`, which counts as a clock. */
  private watchedContext(): RunContext {
    if (this.watched !== undefined) return this.watched;
    const get = () => {
      this.hasReadClock = true;
      return this.run.now;
    };
    const getMemory = () => {
      this.hasReadMemory = true;
      return this.memory;
    };
    this.watched = Object.defineProperties(this.context(), {
      now: { get },
      memory: { get: getMemory },
    });
    return this.watched;
  }
}
