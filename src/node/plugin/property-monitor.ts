/** Evaluates a plug-in's properties and assumptions. All nodes of a run share one monitor. */

import { type Address, nodeName, type NodeName } from '../base/address';
import type { Host } from '../host/host';
import type { ViewStore } from '../membership/core/membership-protocol';
import type { AdaptedPlugin } from './adapted-plugin';
import type { RecordedPropertyChange, RecordedViolation } from './custom-store-events';
import type { Assumption, PluginNode, Property, ProposedFault, RunContext } from './plugin-api';

export type NodeFault = Extract<ProposedFault, { readonly address: Address }>;

export function nodeFault(kind: NodeFault['kind'], address: Address): NodeFault {
  return { kind, node: nodeName(address), address };
}

/** A map would have to hash a new string after every handler. */
const NAMES: NodeName[] = [];

export class PropertyMonitor implements ViewStore {
  /** A node's state changes only in its own handlers, so the other nodes need no new `inspect`. */
  private readonly states = new Map<NodeName, unknown>();
  private readonly byAddress = new Map<Address, unknown>();
  /** The invariants that have held so far. Only the first violation of each is reported. */
  private readonly holding: Map<string, Property>;
  /** The latest result of each eventual property. */
  private readonly sampled = new Map<string, true | string>();
  private readonly eventually: ReadonlyMap<string, Property>;
  private readonly assumptions: ReadonlyMap<string, Assumption>;
  private memory: unknown;

  constructor(
    readonly plugin: AdaptedPlugin,
    readonly options: object,
    readonly run: Pick<RunContext, 'now' | 'faults'> & {
      readonly tickMicros?: number | undefined;
      readonly schedule?: { hostFor?(host: Host): Host } | undefined;
    },
  ) {
    this.holding = plugin.invariants(options);
    this.eventually = plugin.eventually(options);
    this.assumptions = plugin.assumptions(options);
  }

  /** A schedule can take over the plug-in's messages, timers and syncs. */
  hostFor(host: Host): Host {
    return this.run.schedule?.hostFor?.(host) ?? host;
  }

  discardView(node: Address): void {
    this.states.delete(nodeName(node));
    this.byAddress.delete(node);
  }

  /** Returns the invariants that a node's new state violates. */
  update(address: Address, node: PluginNode): RecordedViolation[] {
    if (this.holding.size + this.eventually.size + this.assumptions.size === 0) return [];
    if (typeof node.inspect !== 'function')
      throw new TypeError(`a ${this.plugin.kind} with properties needs an inspect method`);
    const state = node.inspect();
    this.states.set((NAMES[address] ??= nodeName(address)), state);
    this.byAddress.set(address, state);
    const violations: RecordedViolation[] = [];
    for (const [name, invariant] of this.holding) {
      const detail = this.evaluate('invariant', name, invariant);
      if (detail === true) continue;
      this.holding.delete(name);
      violations.push({ kind: 'invariantViolated', name, detail });
    }
    return violations;
  }

  /** Returns the eventual properties whose result differs from that of the previous call. */
  sample(): RecordedPropertyChange[] {
    if (this.states.size === 0) return [];
    return [...this.eventually].flatMap(([name, property]) => {
      const result = this.evaluate('property', name, property);
      if (result === this.sampled.get(name)) return [];
      this.sampled.set(name, result);
      const holds = result === true;
      return { kind: 'propertyChanged', name, holds, detail: holds ? '' : result };
    });
  }

  /** Returns the name of the first assumption that a fault would break. */
  brokenBy(fault: ProposedFault): string | undefined {
    for (const [name, assumption] of this.assumptions) {
      const result: unknown = assumption(fault, this.states, this.context());
      if (result === false) return name;
      if (result !== true) throw new TypeError(`the assumption ${name} must return true or false`);
    }
    return undefined;
  }

  private evaluate(noun: string, name: string, property: Property): true | string {
    const result: unknown = property(this.states, this.context());
    if (typeof result === 'boolean' || typeof result === 'string') return result || '';
    throw new TypeError(`the ${noun} ${name} must return true, false or a description`);
  }

  private context(): RunContext {
    const { run, options, byAddress } = this;
    this.memory ??= this.plugin.memory();
    return { now: run.now, faults: run.faults, options, byAddress, memory: this.memory };
  }
}
