/**
 * Runs an untimed schedule without the simulator: no event log, network or disk faults.
 * It checks invariants, exceptions and linearizability.
 */

import { impliedFaults } from '../../application/schedule/schedule-target';
import { type Pending, type SteppedCluster, Stepper } from '../../application/schedule/stepper';
import { mapDefined } from '../../common/omit-undefined';
import type { Address } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import { isSegment, type Segment } from '../../host/base/segment';
import type { RunContext } from '../../plugins/running/plugin-api';
import { nodeFault, PropertyMonitor } from '../../plugins/running/property-monitor';
import { nodeOfStep, type Schedule, type Step } from '../../scenario/sections/schedule';
import { lanOf } from '../../plugins/running/plugin-machines';
import type { Lan } from '../../runtime/machine/lan';
import { crashOf, type FailureIdentity } from '../../run/failure-identity';
import { noteProgress } from '../../simulation/time-limit';
import { BareHistory } from './bare-history';
import { BareNode } from './bare-node';
import type { BareSetup } from './bare-setup';

/** Ends a run whose handlers keep scheduling more work. */
const HANDLERS_MAX = 20_000;

export class BareCluster implements SteppedCluster {
  readonly stepper: Stepper;
  /** The latest boot of each node, indexed by address. */
  readonly nodes: (BareNode | undefined)[] = [];
  readonly faults: RunContext['faults'][number][] = [];
  failure: FailureIdentity | undefined;
  handlers = 0;
  boots = 0;
  readonly monitor: PropertyMonitor;
  private ownLan: Lan | undefined;
  private history: BareHistory | undefined;

  /** @param validates whether to check what the plug-in sends and records, which takes time */
  constructor(
    readonly setup: BareSetup,
    schedule: Schedule,
    readonly validates = true,
  ) {
    this.stepper = new Stepper(schedule, setup.settings, this);
    this.monitor = new PropertyMonitor(setup.plugin, setup.options, this);
    for (const { node, tick } of setup.starts) this.stepper.at(tick, this.start.bind(this, node));
    this.stepper.at(schedule.from, () => {
      for (const fault of impliedFaults(schedule, setup.settings.nodes))
        this.faults.push({ at: this.now, ...fault });
    });
    for (const view of setup.views?.toReversed() ?? [])
      if (!view.isAtBoot) this.stepper.at(view.tick, () => this.nodes[view.node]?.changeView(view));
  }

  get now(): number {
    return this.stepper.now;
  }

  get lan(): Lan {
    const { settings, plugin, scenario } = this.setup;
    const hasTcp = plugin.messages.hasSegments;
    const { seed = 0 } = this.stepper.schedule;
    return (this.ownLan ??= lanOf(settings.nodes, scenario.network, {
      hasTcp,
      seed,
      send: this.send.bind(this),
    }));
  }

  /** Runs until a check fails or no steps remain, and then through `lastTick`. */
  play(lastTick = -1): FailureIdentity | undefined {
    const { stepper } = this;
    try {
      while (!stepper.isDone || stepper.nextTick <= lastTick) {
        stepper.advance();
        if (this.failure !== undefined || this.handlers > HANDLERS_MAX) return this.failure;
      }
    } catch (error) {
      return (this.failure = crashOf(error));
    }
    return (this.failure = this.history?.failure());
  }

  send(from: Address, to: Address, message: Message): void {
    const segment = isSegment(message) ? message : undefined;
    this.stepper.send(from, to, this.setup.kindOf(message), message, segment);
  }

  run({ type, node: address, from, kind, ref, isSegment }: Pending): void {
    const node = this.nodes[address];
    if (type !== 'message') (ref as () => void)();
    else if (node?.code === undefined) {
      if (isSegment) this.lan.onUnclaimed(from, address, ref as Segment);
      return;
    } else {
      this.setup.arrived.add(kind);
      node.code.onMessage(from, ref as Message);
    }
    this.afterHandler(node!);
  }

  act(step: Step): void {
    const { stepper, monitor, now } = this;
    const address = nodeOfStep(step);
    const node = this.nodes[address]!;
    if (step.start !== undefined) this.start(address);
    else if (step.operation !== undefined) {
      (this.history ??= new BareHistory(this.setup, stepper)).invoke(node.code, step);
      this.afterHandler(node);
    } else if (step.act !== undefined) {
      if (node.code === undefined) return;
      const { name, value } = monitor.actions!.next(step.act, mapDefined(step.value, Number));
      this.setup.plugin.actions.get(name)!(node.code, value);
      this.afterHandler(node);
    } else {
      const fault = nodeFault('crash', address);
      if (monitor.brokenBy(fault) !== undefined) return;
      this.faults.push({ at: now, ...fault });
      node.crash(step.unsynced !== undefined);
      monitor.discardView(address);
      stepper.onCrashed(address);
      if (this.setup.plugin.messages.hasSegments)
        this.lan.onCrashed(address, step.unsynced !== undefined);
      if (step.restart !== undefined) stepper.at(now + 1, this.start.bind(this, address));
    }
  }

  afterHandler(node: BareNode): void {
    if (node.code === undefined) return;
    this.handlers++;
    noteProgress();
    node.hasRun = true;
    const violations = this.monitor.update(node.self, node.code);
    if (violations.length > 0 && this.setup.checksInvariants)
      this.failure = { check: 'invariants', code: 'violated', site: violations[0]!.name };
  }

  private start(address: Address): void {
    if (this.stepper.up.includes(address)) return;
    this.boots++;
    this.stepper.onStarted(address);
    const node = (this.nodes[address] = new BareNode(address, this, this.nodes[address]));
    node.start();
    this.afterHandler(node);
    this.ownLan?.onStarted(address);
  }
}
