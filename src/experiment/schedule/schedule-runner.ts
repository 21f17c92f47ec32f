/** Runs the steps of a schedule, whether a scenario lists them or a search chooses them. */

import { nodeName } from '../../node/base/address';
import type { ProposedFault } from '../../node/plugin/plugin-api';
import { nodeFault } from '../../node/plugin/property-monitor';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { allNodes, type Scenario } from '../../scenario/model/scenario';
import {
  nodeOfStep,
  type Schedule,
  type ScheduleStep,
  stepId,
  toOperation,
} from '../../scenario/parts/schedule';
import type { OperationStep } from '../../scenario/parts/workload';
import type { Kernel } from '../../simulation/kernel';
import type { IdleReason, IdleStep } from '../faults/idle-steps';
import { HeldEvents, type HeldMessage } from './held-events';

interface Target {
  readonly kernel: Kernel;
  readonly scenario: Scenario;
  addFault(step: FaultStep): void;
  addOperation(step: OperationStep): void;
  reportFault(fault: ProposedFault): void;
}

/** Yields the tick at which to resume. By then, all effects of its earlier steps have run. */
export type StepSource = Generator<number, void, void>;

export class ScheduleRunner {
  readonly held: HeldEvents;
  /** The steps so far. */
  readonly steps: ScheduleStep[] = [];
  /** Those that did not apply. The fault injector reports its own. */
  readonly idle: IdleStep[] = [];

  constructor(
    private readonly target: Target,
    schedule: Schedule,
  ) {
    this.held = new HeldEvents(target.kernel, target.scenario, schedule);
    target.kernel.at(schedule.from, 'faults', this.reportFaults.bind(this, schedule));
    this.follow(this.listedSteps(schedule));
  }

  follow(source: StepSource): void {
    const next = source.next();
    if (next.done !== true)
      this.target.kernel.at(next.value, 'application', this.follow.bind(this, source));
  }

  run(step: ScheduleStep): void {
    const id = stepId(this.steps.push(step) - 1);
    const why = this.apply(step, id);
    if (why !== undefined) this.idle.push({ id, why });
  }

  /** Returns the simplest step that delivers a waiting message now. */
  stepFor(message: HeldMessage): ScheduleStep {
    const { kind, from, to, sentAt } = message;
    const latest = { at: this.target.kernel.now, deliver: kind, from, to };
    const step =
      this.matches(latest)[0]!.sentAt === sentAt ? latest : { ...latest, sentBy: sentAt };
    const skip = this.matches(step).indexOf(message);
    return skip === 0 ? step : { ...step, skip };
  }

  /** An invariant may excuse runs with certain faults, so it must see those that a schedule implies. */
  private reportFaults({ maxDelayTicks, pause }: Schedule): void {
    const { target } = this;
    const nodes = allNodes(target.scenario.cluster.nodes);
    target.reportFault({ kind: 'link' });
    if (maxDelayTicks === undefined)
      target.reportFault({ kind: 'partition', groups: nodes.map((node) => [nodeName(node)]) });
    if (pause === true) for (const node of nodes) target.reportFault(nodeFault('pause', node));
  }

  private *listedSteps({ steps, until }: Schedule): StepSource {
    for (const step of steps) {
      yield step.at;
      this.run(step);
    }
    if (until === undefined) return;
    yield until;
    this.held.end();
  }

  private apply(step: ScheduleStep, id: string): IdleReason | undefined {
    const { target, held } = this;
    const node = nodeOfStep(step);
    const [fault, operation] = [toFault(step, id), toOperation(step, id)];
    if (fault) target.addFault(fault);
    else if (!target.kernel.isUp(node)) return 'no node to act on';
    else if (operation) target.addOperation(operation);
    else if ('stall' in step) held.stall(node);
    else if ('sync' in step) {
      if (!held.isStalled(node)) return 'the disk was not stalled';
      held.sync(node);
    } else if ('wake' in step) {
      if (!held.hasDueTimers(node)) return 'no timer was due';
      held.wake(node);
    } else {
      const message = this.matches(step)[step.skip ?? 0];
      if (message === undefined) return 'no such message';
      held.deliver(message, step.duplicate);
    }
    return undefined;
  }

  /** Latest first. */
  private matches({ deliver, from, to, sentBy = Infinity }: ScheduleStep): HeldMessage[] {
    return this.held.messages
      .filter((each) => each.to === to && each.from === from)
      .filter(({ kind, sentAt }) => kind === deliver && sentAt <= sentBy)
      .reverse();
  }
}

function toFault(step: ScheduleStep, id: string): FaultStep | undefined {
  const { at, unsynced } = step;
  const target = { nodes: [nodeOfStep(step)] };
  if ('start' in step) return { id, at, start: target };
  const crash = { id, at, crash: target, ...(unsynced && { unsynced }) };
  if ('restart' in step) return { ...crash, restartAfter: 1 };
  return 'crash' in step ? crash : undefined;
}
